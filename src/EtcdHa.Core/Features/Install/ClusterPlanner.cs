using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// The result of planning an installation: the plan, and the state of the staging folder and hosts from which the plan was computed.
/// </summary>
/// <param name="Plan">The plan. Null if any host could not be inspected or failed a check, because a plan must cover every host.</param>
internal sealed record PlanningResult(EtcdPlan? Plan, StagedPlan Staged, IReadOnlyList<MemberFacts> Facts);

/// <summary>Creates plans from the staging folder, the hosts and the running cluster. Changes nothing.</summary>
internal sealed class ClusterPlanner(ClusterContext context)
{
    private static readonly Dictionary<string, EtcdQuorumDecision> NoDecisions = [];

    /// <summary>Inspects the staging folder, the hosts and the running cluster, and creates an installation plan.</summary>
    /// <exception cref="EtcdCertificateException">A certificate in the staging folder is invalid or expired. No host was
    /// contacted.</exception>
    /// <exception cref="EtcdStagingException">The staging folder cannot be read.</exception>
    public async Task<PlanningResult> PlanAsync(PlanRequest request, CancellationToken cancellationToken)
    {
        // Generate the initial-cluster-token now, and store it in the plan. The plan specifies the exact content of every generated file,
        // and some of those files contain the token.
        request = request with { Topology = StagedTopology.WithToken(request.Topology, RandomNumberGenerator.GetBytes) };
        DateTimeOffset now = context.Clock.GetUtcNow();
        StagedPlan staged = InspectStaging(request, now);
        IReadOnlyList<MemberFacts> allFacts = await context.ObserveHostsAsync(request, InstallProcedure.ObserveAsync, cancellationToken);
        if (CaKeyPlacement.MayChoose(request.Topology))
        {
            request = request with { Topology = CaKeyPlacement.Choose(request.Topology, request.StagingPath, allFacts) };
            staged = request.Topology.CaKeyHost is null ? staged : InspectStaging(request, now);
        }

        List<string> warnings = [.. staged.Warnings];
        var changes = new Dictionary<MemberFacts, MemberChanges>(ReferenceEqualityComparer.Instance);
        foreach (MemberFacts facts in allFacts)
        {
            try
            {
                changes.Add(facts, Decide(facts, staged.Members[facts.Member.Name], warnings));
            }
            catch (EtcdHaException e)
            {
                context.Events.HostFailed(facts.Member, e);
            }
        }

        // For each member that the plan restarts, predict whether the running cluster would keep its quorum during that restart.
        Dictionary<string, EtcdQuorumDecision> decisions = [];
        MemberFacts[] restarted =
            [.. changes.Where(c => c.Value.Changes.Any(step => c.Value.RestartsEtcd(step.Change))).Select(c => c.Key)];
        ClusterView? view = restarted.Length == 0 ? null : await ViewAsync(request.Topology, warnings, cancellationToken);
        EtcdMember[] changed =
            [.. changes.Where(c => c.Value.Changes.Any(s => s.Change.Change != EtcdChange.Unchanged)).Select(c => c.Key.Member)];
        foreach (MemberFacts facts in restarted)
        {
            EtcdMember member = facts.Member;
            if (view is not null)
            {
                // Predict whether the cluster keeps its quorum while this member restarts. The plan fixes the unhealthy members that it
                // changes, and waits for them to recover, before it restarts a healthy member. So if this member is healthy, count every
                // member that the plan changes as healthy.
                ClusterView then = view.Find(member) is { ServingState: EtcdServingState.Serving } ? view.WithHealthy(changed) : view;
                decisions[member.Name] = QuorumRule.Decide(new Disruption(EtcdQuorumAction.Restart, member), then, TimeSpan.Zero);
            }

            // Check that the member could rejoin the cluster under its current identity after a restart with the new manifest. If the check
            // fails, report the member's host as failed. No plan is created if any host has failed.
            if (RestartRule.Refusal(facts.Target.HostName, member, facts.Target.Manifest, facts.Etcd, view) is { } refusal)
            {
                context.Events.HostFailed(member, refusal);
                changes.Remove(facts);
            }
        }

        foreach (MemberFacts facts in allFacts.Where(changes.ContainsKey))
        {
            if (NextStartRule.WithNewManifest(facts.Target.HostName, request.Topology, facts.Member, facts.Etcd) is { } refusal)
            {
                context.Events.HostFailed(facts.Member, refusal);
                changes.Remove(facts);
            }
        }

        EtcdPlan? plan = changes.Count < request.Members.Count
            ? null
            : Plan(request, staged, [.. allFacts.Select(l => changes[l])], decisions, now);
        return new PlanningResult(plan is null ? null : plan with { Warnings = warnings }, staged, allFacts);
    }

    /// <summary>
    /// Checks that a saved plan still matches the staging folder. Throws if the folder now needs different changes than the plan lists.
    /// Does not connect to any host.
    /// </summary>
    /// <exception cref="EtcdPlanException"><c>PlanOutdated</c>: the plan no longer matches the staging folder.</exception>
    public static void RequireCurrentOnWorkstation(EtcdPlan plan, DateTimeOffset now)
    {
        PlanRequest request = RequestOf(plan);
        PlanDrift.ThrowIfDrifted(plan, Plan(request, InspectStaging(request, now), [], NoDecisions, now));
    }

    /// <summary>Returns the planning inputs of a saved plan, so that the plan can be computed again.</summary>
    public static PlanRequest RequestOf(EtcdPlan plan)
    {
        // A saved plan must be recomputed from its original inputs, so use the cluster ID that is stored in the plan. Do not use the
        // cluster ID in the staging folder, because an interrupted installation may have written that ID after the plan was saved.
        EtcdTopology topology = StagedTopology.Resolve(plan.Topology, plan.StagingPath);
        if (topology.InitialClusterToken == plan.Topology.InitialClusterToken)
        {
            topology = topology with { ClusterId = plan.Topology.ClusterId };
        }

        IEnumerable<EtcdMember> members = plan.Hosts.Select(h => topology.Members.First(m => m.Name == h.Member.Name));
        return new(topology, [.. members], plan.StagingPath, plan.Settings);
    }

    private static StagedPlan InspectStaging(PlanRequest request, DateTimeOffset now)
        => StagedPlan.Inspect(request.Topology, request.Members, request.StagingPath, now, request.Keys);

    private static MemberChanges Decide(MemberFacts facts, StagedMemberPlan staged, List<string> warnings)
    {
        var findings = new PlanNotes(new EtcdPlanHost
        {
            Member = facts.Member,
            HostName = facts.Target.HostName,
            StateSha256 = PlanBuilder.StateSha256(facts.State),
            IsEtcdRunning = facts.Etcd.Own.Count > 0,
        });

        // Keep only the first planned change for each path on the host. Several parts of the installation need the same folders, such as
        // /etc/kubernetes, and the plan must create each folder only once.
        (EtcdComponent, StepChange)[] changes =
        [
            .. InstallProcedure.OnHosts.SelectMany(
                phase => phase.Decide(facts, staged, findings).Select(change => (phase.Kind, Change: change)))
                .DistinctBy(c => c.Change.Path),
        ];
        warnings.AddRange(findings.Warnings);
        return new MemberChanges(findings.Host, facts.State, facts.Texts, changes, facts.Etcd.MayRun);
    }

    private async Task<ClusterView?> ViewAsync(EtcdTopology topology, List<string> warnings, CancellationToken cancellationToken)
    {
        try
        {
            return await context.With(topology).ObserveAsync([], cancellationToken);
        }
        catch (EtcdCertificateException e)
        {
            warnings.Add($"The state of the running cluster could not be queried: {e.Message}");
            return null;
        }
    }

    private static EtcdPlan Plan(
        PlanRequest request, StagedPlan staged, IReadOnlyList<MemberChanges> changes, Dictionary<string, EtcdQuorumDecision> decisions,
        DateTimeOffset now)
    {
        IReadOnlyList<EtcdPlanStep> steps = new PlanBuilder(request.Topology, changes, decisions).Steps(staged.Steps.Select(Step));
        return new EtcdPlan
        {
            Topology = request.Topology,
            StagingPath = request.StagingPath,
            CreatedAt = now,
            Settings = request.Settings,
            Hosts = [.. changes.Select(c => c.Host)],
            Steps = steps,
            Voters = decisions.Values.FirstOrDefault()?.Voters,
            KeepsQuorum = steps.Where(s => s.RestartsEtcd).All(s => decisions.GetValueOrDefault(s.Member!.Name)?.KeepsQuorum == true),
        };
    }

    private static EtcdPlanStep Step(WorkstationStep step) => new()
    {
        Number = 0,
        Component = EtcdComponent.StagingFolder,
        Member = step.Member,
        Action = step.Action,
        Target = step.Target,
        Change = step.Change,
        Before = step.Before is null ? null : new EtcdPlanState { Sha256 = Sha256(step.Before) },
        After = new EtcdPlanState { Sha256 = step.After is null ? null : Sha256(step.After) },

        // Show a diff for every existing file that the plan changes. Do not show the content of new files, because they are generated from
        // the topology. The exception is a new topology file, which is shown in full.
        Diff = step is { After: { } after } and ({ Before: not null } or { Member: null })
            ? TextDiff.Unified(step.Before ?? "", after)
            : "",
        Reason = step.Reason,
    };

    private static string Sha256(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text))).ToLowerInvariant();
}
