using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Status.Collect;

/// <summary>
/// Compares the hosts with the topology. Its queries join the batch that inspects a host, so only an unusual image or runtime needs
/// another round trip. Private keys stay on the hosts.
/// </summary>
internal sealed class DriftReader(ClusterContext context)
{
    private readonly HostQuery _system = new(KubeletFacts.AnswerFunction
        + $"image={PosixShell.Quote(EtcdImage.For(context.Topology))}\n"
        + ShellScript.Load("about-host.sh"));

    private readonly PlanRequest _request =
        new(context.Topology, context.Topology.Members, context.StagingPath, new()) { FindsDrift = true };

    // The topology does not describe the files that another tool has written.
    private bool IsManaged => context.Topology.ManagedBy == EtcdManager.EtcdHa;

    /// <summary>Returns the query that joins the inspection of a host.</summary>
    public HostQuery QueryOf(EtcdMember member)
    {
        if (!IsManaged)
        {
            return _system;
        }

        // With these answers, the planner has nothing left to read from the host.
        MemberTarget target = _request.Target(member);
        IEnumerable<HostQuery> components = HostComponent.All.SelectMany(component => component.Queries(target));
        return _system with { Needs = [.. components, InstallFacts.TextsOf(HostComponent.TextPaths(target))] };
    }

    /// <summary>Adds the drift to facts whose hosts have answered <see cref="QueryOf"/>.</summary>
    public async Task<StatusFacts> CompleteAsync(StatusFacts facts, CancellationToken cancellationToken)
    {
        facts = facts with { Hosts = await Task.WhenAll(facts.Hosts.Select(host => CompleteAsync(host, facts.Now, cancellationToken))) };
        if (ObstacleToPlan(facts) is { } obstacle)
        {
            return facts with { Drift = new NotRequested(obstacle) };
        }

        var failures = new ConcurrentQueue<string>();
        RunEvents events = RunEvents.Silent with { HostFailed = (member, error) => failures.Enqueue($"{member}: {error.Message}") };
        try
        {
            var planner = new InstallPlanner(context.With(events)) { Inspected = facts.Hosts };
            EtcdPlan? plan = (await planner.PlanAsync(_request, cancellationToken)).CompletePlan;
            return facts with { Drift = plan is null ? new Failed(string.Join("; ", failures)) : plan };
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return facts with { Drift = new Failed(e is EtcdHaException ? e.Message : "the timeout has expired") };
        }
    }

    private string? ObstacleToPlan(StatusFacts facts)
    {
        if (!IsManaged)
        {
            return $"{ManagerRule.ManagerOf(context.Topology)} manages the members";
        }

        if (facts.StagingError is not null)
        {
            return "the staging folder does not match the topology";
        }

        // Without certificates, the plan would list every file on the hosts as changed.
        if (!new StagingFolder(context.StagingPath).HasCertificates)
        {
            return "the staging folder has no certificates to compare with";
        }

        return facts.Unreachable.Any() ? "not all hosts could be inspected" : null;
    }

    private async Task<ExaminedHost> CompleteAsync(ExaminedHost host, DateTimeOffset now, CancellationToken cancellationToken)
    {
        HostAnswer answer = host.Answer!;
        MemberTarget target = _request.Target(host.Member) with { HostName = host.HostName };
        return host with
        {
            OperatingSystem = answer.Value("about-system")?.Trim('"', '\''),
            Kernel = answer.Value("about-kernel"),
            CriVersion = answer.Value("about-runtime"),
            FileChecks = IsManaged ? FileChecks(target, answer, host.Etcd.Manifest, now) : [],
            ImageDigest = await FactLimits.OrAsync(DigestAsync(host, cancellationToken), _ => null),
        };
    }

    private async Task<(string Digest, string Tool)?> DigestAsync(ExaminedHost host, CancellationToken cancellationToken)
    {
        if (host is not { Image: { } image, Kubelet: { } kubelet })
        {
            return null;
        }

        // The batch has the digest of the topology's image, from the runtime that crictl uses by default.
        bool isUsual = EtcdImage.AreSame(image, EtcdImage.For(context.Topology)) && kubelet.Runtimes.Count <= 1;
        if (isUsual && ImageTool.DigestIn(host.Answer!.Value("about-digest") ?? "") is { } digest)
        {
            return (digest, "crictl");
        }

        HostSession session = await context.Hosts.OpenAsync(host.Member, cancellationToken);
        return await ImagePuller.DigestAsync(session, image, kubelet, cancellationToken);
    }

    private static List<EtcdFileCheck> FileChecks(MemberTarget target, HostAnswer answer, string? manifest, DateTimeOffset now)
    {
        List<EtcdFileCheck> rows = [.. answer.Of(MemberFilesChecker.Query(target, target.Expected(), now)).Select(file => file.Row)];

        // The --initial-cluster* flags keep their values from the member's first start, so they are not drift.
        string desired = BootstrapFlags.Keep(target.Topology, target.Manifest, manifest);
        IReadOnlyList<HostItem> pod = MemberItems.StaticPod(target.Topology, target.Member, desired, target.Access);
        Check(MemberItems.ManifestPath, () => ItemComparer.Compare(pod, answer.State));
        Check(MemberItems.KubeletUnit, () => answer.Of(KubeletInstaller.Query(target, target.Kubelet)).Changes);
        return rows;

        void Check(string path, Func<IEnumerable<ItemChange>> compare)
        {
            try
            {
                Add(compare());
            }
            catch (EtcdHostException e)
            {
                rows.Add(Row(target, path, [e.Message], PathState.Absent));
            }
        }

        // The static pod folder and the kubelet's drop-in folder are left out, because they need no particular owner or mode.
        void Add(IEnumerable<ItemChange> changes)
        {
            foreach (ItemChange change in changes)
            {
                string[] findings = change.Change == EtcdChange.Unchanged ? [] : [change.Reason];
                if (change.Item is FileItem or DirectoryItem { Enforce: true })
                {
                    rows.Add(Row(target, change.Path, findings, answer.State.Paths[change.Item.Target]));
                }
                else if (change.Item is UnitItem && findings.Length > 0)
                {
                    rows.Add(Row(target, change.Path, findings, PathState.Absent));
                }
            }
        }
    }

    private static EtcdFileCheck Row(MemberTarget target, string path, string[] findings, PathState found) => new()
    {
        Topology = target.Topology,
        Member = target.Member,
        StagingPath = target.StagingPath,
        HostName = target.HostName,
        Path = path,
        IsExpected = true,
        Passed = findings.Length == 0,
        Findings = findings,
        Owner = found.Kind == PathKind.Absent ? null : found.Owner,
        Mode = found.Kind == PathKind.Absent ? null : ItemChange.Octal(found.Mode),
        Sha256 = found.Kind == PathKind.File ? found.Sha256 : null,
    };
}
