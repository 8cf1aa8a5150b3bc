using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>A plan, and the state of the staging folder and the hosts from which it was made.</summary>
/// <param name="Request">The request, with the token and the CA key host that the plan has chosen.</param>
/// <param name="Plan">The plan for the hosts that have not failed.</param>
/// <param name="ObservedAt">The timestamp of the inspection.</param>
internal sealed record PlanningResult(
    PlanRequest Request, EtcdPlan Plan, StagedPlan Staged, IReadOnlyList<InstallFacts> Facts, long ObservedAt)
{
    /// <summary>The running cluster; null unless the plan restarts etcd.</summary>
    public ClusterView? View { get; init; }

    /// <summary>Null if a host could not be inspected, or has failed a check.</summary>
    public EtcdPlan? CompletePlan => Plan.Hosts.Count == Request.Members.Count ? Plan : null;

    public IReadOnlyList<EtcdMember> Members => [.. Plan.Hosts.Select(host => host.Member)];

    /// <summary>The members whose running etcd is disrupted. They are changed one at a time.</summary>
    public IReadOnlyList<EtcdMember> Rolling => [.. Members.Where(member => StepsOn(member).Any(step => step.IsDisruptive))];

    public InstallFacts FactsOf(EtcdMember member) => Facts.First(facts => facts.Member.Name == member.Name);

    public EtcdPlanStep[] StepsOn(EtcdMember member)
        => [.. Plan.Steps.Where(step => step.HostName is not null && step.Member!.Name == member.Name)];
}

/// <summary>Creates plans from the staging folder, the hosts and the running cluster. Changes nothing.</summary>
internal sealed class InstallPlanner(ClusterContext context)
{
    /// <summary>The one component to plan, with the staging folder as it is. Null to plan all components and the staging folder.</summary>
    public HostComponent? Only { get; init; }

    /// <summary>Hosts that have just been inspected. Only for a plan that is only shown, or made again under the locks.</summary>
    public IReadOnlyList<HostFacts> Inspected { get; init; } = [];

    /// <summary>Inspects the staging folder, the hosts and the running cluster, creates a plan, and reports its warnings.</summary>
    /// <exception cref="EtcdCertificateException">A certificate in the staging folder is invalid or expired. No host was
    /// contacted.</exception>
    /// <exception cref="EtcdStagingException">The staging folder cannot be read.</exception>
    public async Task<PlanningResult> PlanAsync(PlanRequest request, CancellationToken cancellationToken)
    {
        request = request with { IsRecovery = context.Guard?.Request.IsRecovery == true };
        if (context.Guard?.KeepsBackupTimers == true)
        {
            context.Events.Warning("The backup timers are not installed or changed, because the topology has another backup schedule "
                + "than the hosts. Afterwards, run Get-EtcdCluster.");
        }

        if (Only is null)
        {
            // The plan has the exact content of every generated file, and some of those files contain the token.
            request = request with { Topology = PendingToken.Generate(request.Topology, RandomNumberGenerator.GetBytes) };
        }

        DateTimeOffset now = context.Clock.GetUtcNow();
        StagedPlan staged = InspectStaging(request, now);
        IReadOnlyList<HostComponent> components = Only is null ? HostComponent.Of(request, context) : [Only];
        IReadOnlyList<InstallFacts> allFacts = await context.ObserveHostsAsync(
            request, (session, target, token) => HostComponent.ObserveAsync(session, target, components, AnswerOf(session), token),
            cancellationToken);
        long observedAt = context.Clock.GetTimestamp();
        if (Only is null && CaKeyPlacement.MayChoose(request.Topology))
        {
            // With -Member, only the guard has inspected the other hosts.
            EtcdTopology chosen = request.Members.Count < request.Topology.Members.Count && context.Guard is { } guard
                ? CaKeyPlacement.Choose(request.Topology, request.StagingPath, guard.Facts, context.Events.Warning)
                : CaKeyPlacement.Choose(request.Topology, request.StagingPath, allFacts);
            request = request with { Topology = chosen };
            if (request.Topology.CaKeyHost is not null)
            {
                staged = InspectStaging(request, now);
            }
        }

        List<string> warnings = [.. staged.Warnings];
        var changes = new Dictionary<InstallFacts, MemberChanges>(ReferenceEqualityComparer.Instance);
        foreach (InstallFacts facts in allFacts)
        {
            try
            {
                changes.Add(facts, Decide(facts, components, staged.Members.GetValueOrDefault(facts.Member.Name), warnings));
            }
            catch (EtcdHaException e)
            {
                context.Events.HostFailed(facts.Member, e);
            }
        }

        // For each member that the plan restarts, predict whether the running cluster would keep its quorum during that restart.
        Dictionary<string, EtcdQuorumDecision> decisions = [];
        InstallFacts[] restarted =
            [.. changes.Where(c => c.Value.Changes.Any(step => c.Value.RestartsEtcd(step.Change))).Select(c => c.Key)];
        ClusterView? view = restarted.Length == 0 ? null : await ViewAsync(request.Topology, warnings, cancellationToken);
        EtcdMember[] changed =
            [.. changes.Where(c => c.Value.Changes.Any(s => s.Change.Change != EtcdChange.Unchanged)).Select(c => c.Key.Member)];
        foreach (InstallFacts facts in restarted)
        {
            EtcdMember member = facts.Member;
            if (view is not null)
            {
                // The unhealthy members that the plan changes must recover before a healthy member is restarted, so they count as healthy
                // for its restart.
                ClusterView then = view.Find(member) is { ServingState: EtcdServingState.Serving } ? view.WithHealthy(changed) : view;
                decisions[member.Name] = QuorumRule.Decide(new Disruption(EtcdQuorumAction.Restart, member), then, TimeSpan.Zero);
            }

            // The member must be able to rejoin under its current identity with the new manifest.
            if (RestartRule.Refusal(facts.Target.HostName, member, facts.Target.Manifest, facts.Etcd, view) is { } refusal)
            {
                context.Events.HostFailed(member, refusal);
                changes.Remove(facts);
            }
        }

        if (Only is null or StaticPodComponent)
        {
            foreach (InstallFacts facts in allFacts.Where(changes.ContainsKey))
            {
                if (NextStartRule.WithNewManifest(facts.Target.HostName, request.Topology, facts.Member, facts.Etcd) is { } refusal)
                {
                    context.Events.HostFailed(facts.Member, refusal);
                    changes.Remove(facts);
                }
            }
        }

        EtcdPlan plan = Plan(request, staged, [.. allFacts.Where(changes.ContainsKey).Select(facts => changes[facts])], decisions, now);
        foreach (string warning in SameCause.MergeEqual(warnings))
        {
            context.Events.Warning(warning);
        }

        return new(request, plan with { Warnings = warnings }, staged, allFacts, observedAt) { View = view };
    }

    private HostAnswer? AnswerOf(HostSession session) => Inspected.FirstOrDefault(host => host.HostName == session.HostName)?.Answer;

    private StagedPlan InspectStaging(PlanRequest request, DateTimeOffset now) => Only is null && !request.OnlyManifests
        ? StagedPlan.Inspect(request.Topology, request.Members, request.StagingPath, now, request.Keys)
        : StagedPlan.Read(request.Topology, Only is FilesComponent ? request.Members : [], request.StagingPath);

    private static MemberChanges Decide(
        InstallFacts facts, IReadOnlyList<HostComponent> components, StagedMemberPlan? staged, List<string> warnings)
    {
        var notes = new PlanNotes(new EtcdPlanHost
        {
            Member = facts.Member,
            HostName = facts.Target.HostName,
            IsEtcdRunning = facts.Etcd.IsRunning,
        });

        // Several components need the same folders, such as /etc/kubernetes, and the plan must create each only once.
        (EtcdComponent, ItemChange)[] changes =
        [
            .. components.SelectMany(component => component.Decide(facts, staged, notes).Select(c => (component.Kind, Change: c)))
                .DistinctBy(c => c.Change.Path),
        ];
        warnings.AddRange(notes.Warnings);
        bool mayRun = facts.Etcd.MayRun && !facts.Etcd.HasNeverStarted(facts.Target.Topology);
        return new MemberChanges(notes.Host, facts.State, facts.Texts, changes, mayRun) { Diffs = notes.Diffs };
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

        // New files get no diff, because they are generated from the topology. Only a new topology file is shown in full.
        Diff = step is { After: { } after } and ({ Before: not null } or { Member: null })
            ? TextDiff.Unified(step.Before ?? "", after)
            : "",
        Reason = step.Reason,
    };

    private static string Sha256(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
