using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Collect;

/// <summary>Reads an <see cref="ExaminedHost"/>. Its queries join the round trip that inspects the host.</summary>
/// <param name="drift">Null unless the status is detailed.</param>
internal sealed class HostExaminer(EtcdTopology topology, StatusOptions options, DriftReader? drift, TimeProvider clock)
{
    /// <inheritdoc cref="HostReading"/>
    public async Task<HostFacts> ReadAsync(
        HostSession session, EtcdMember member, HostQuery<HostFacts> shared, CancellationToken cancellationToken)
    {
        HostQuery<ExaminedHost> query = Query(member, shared);
        HostCertificates files = new(new(clock.GetUtcNow(), TimeSpan.Zero), HostCertificates.TemplateFor(session, topology, member));
        (IReadOnlyList<EtcdCertificateStatus> certificates, HostAnswer answer) =
            await files.OfNextStartAsync(session, [query], reply => reply.Of(shared).Etcd.NextStart, cancellationToken);
        return answer.Of(query) with { CertificateFiles = certificates };
    }

    public HostQuery<ExaminedHost> Query(EtcdMember member, HostQuery<HostFacts> shared)
    {
        HostKind kind = HostKind.Of(topology);
        bool diagnoses = options.Depth >= StatusDepth.Diagnosis;
        bool isStatus = options.Depth >= StatusDepth.Status;
        bool hasForeignConfig = kind == HostKind.KubernetesNode || topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.KubeadmConfig);
        HostQuery<EtcdRunJournal?> holder = HostRuns.Holder.If(!options.IgnoresLocks);
        HostQuery<bool> isStopped = StoppedControlPlane.ForStackedRestore.IsStoppedQuery;
        HostQuery<IReadOnlyList<LostHost>?> lost = LostHost.Query.If(diagnoses);
        HostQuery<ManifestFolder?> folder = ManifestFolder.Query.If(diagnoses && kind.HasStaticPod);
        HostQuery<MovedManifest?> moved = MovedManifest.Query.If(diagnoses && kind.HasStaticPod);
        HostQuery<string?> dropIn = KubernetesNode.OverridingDropInQuery.If(diagnoses && kind.HasStaticPod);
        HostQuery<IReadOnlyList<KubeadmFile>?> configs = KubeadmFile.Query.If(diagnoses && hasForeignConfig);
        HostQuery<BackupTimerState?> timer = BackupTimerState.Query(topology, member).If(isStatus);
        HostQuery<RecentLog?> recent = RecentLog.Query(topology, member).If(isStatus);
        HostQuery extra = drift?.QueryOf(member) ?? new("");
        return new("", Read)
        {
            Needs = [shared, holder, HostRuns.HasInstallation, isStopped, lost, folder, moved, dropIn, configs, timer, recent, extra],
        };

        ExaminedHost Read(HostAnswer answer) => new(answer.Of(shared))
        {
            LockHolder = answer.Of(holder),
            HasInstallationRun = answer.Of(HostRuns.HasInstallation),
            IsControlPlaneStopped = answer.Of(isStopped),
            LostHosts = answer.Of(lost) ?? [],
            OtherEtcdManifests = answer.Of(folder)?.OtherEtcds ?? [],
            MovedManifest = answer.Of(moved),
            OverridingDropIn = answer.Of(dropIn),
            KubeadmFile = KubeadmFile.Choose(answer.Of(configs) ?? [], member.Name, member.Address),
            BackupTimer = answer.Of(timer),
            RecentLog = isStatus ? AsFact(answer.Of(recent)) : new NotRequested(),
            ReadFailures = [.. ReadFailure.In(ClusterRecord.Folder, answer), .. ReadFailure.In(BackupScript.Folder, answer)],
        };
    }

    /// <summary>Adds what follows from the health of the host's member.</summary>
    public ExaminedHost Judge(StatusFacts facts, ExaminedHost host) => host with
    {
        IsAwaitingFirstQuorum = options.Depth >= StatusDepth.Diagnosis && AwaitingFirstQuorum(facts).Contains(host.Member),
        HasExitedWithEditedManifest = !facts.IsForeign(host.Member) && !facts.IsUpToDate(host.Member) && HasExitedWithEditedManifest(host),
    };

    private static Fact<RecentLog> AsFact(RecentLog? log)
        => log is null ? new Failed("etcd's recent log was not found, or the host lacks awk") : log;

    // etcd completes no handshake before its first quorum. A handshake that hangs on the member's own host rules out the network, and a
    // prompt inspection rules out the load.
    private static EtcdMember[] AwaitingFirstQuorum(StatusFacts facts)
    {
        IEnumerable<EtcdMember> hanging = facts.Health.Where(row => row is { HasHandshakeTimedOut: true, From: not null })
            .Select(row => row.Member).OfType<EtcdMember>();
        return facts.AreHostsSkipped || facts.RespondingClusterId is not null ? [] : [.. hanging.Except(facts.SlowHosts)];
    }

    private bool HasExitedWithEditedManifest(ExaminedHost host)
        => host.Etcd.HasExited && topology.ManagedBy == EtcdManager.EtcdHa && host.HasOtherManifestThan(topology);
}
