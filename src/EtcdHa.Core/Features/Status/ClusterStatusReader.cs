using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Status;

/// <summary>Asks clusters how they are, each by itself: what one does, or does not do, is never another's.</summary>
/// <param name="connector">Connects to hosts. The connections end with their cluster's answer.</param>
/// <param name="throughSsh">True: the members' ports are reached through their hosts.</param>
/// <param name="backups">Where each cluster's newest verified backup is looked for.</param>
/// <param name="time">Allowed for a cluster.</param>
internal sealed class ClusterStatusReader(
    ISshConnector connector, bool throughSsh, SshTargetResolver targets, IReadOnlyList<EtcdBackup> backups, TimeSpan time,
    TimeProvider clock)
{
    /// <summary>Asks one; whatever goes wrong is a row that says so.</summary>
    public async Task<EtcdClusterStatus> ReadAsync(EtcdTopology topology, string stagingPath, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        try
        {
            // What does not heed the token is left behind.
            return await QueryAsync(topology, stagingPath, limit.Token).WaitAsync(limit.Token);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return Evaluate(stagingPath, ClusterStatus.Nothing(topology, e switch
            {
                OperationCanceledException => string.Create(CultureInfo.InvariantCulture, $"no answer within {time.TotalSeconds} s"),
                EtcdCertificateException { Id: EtcdError.ClientCertificateMissing } when !throughSsh
                    => $"{e.Message} With -ThroughSsh that of a member's host is used",
                _ => e.Message.ReplaceLineEndings(" "),
            }));
        }
    }

    // A host shows what the next start will be. Without the host, only the command line of the running member is known.
    private static EtcdQuorum WithDangers(ClusterView view, IReadOnlyList<EtcdMember> forcing) => view.Quorum with
    {
        Problems =
        [
            .. NextStartRule.Refusals(view, view.Quorum.Topology.Members, NextStartRule.Refusal).Select(r => r.Message.TrimEnd('.')),
            .. forcing.Where(m => !view.Hosts.ContainsKey(m.Name))
                .Select(m => $"{m.Name} runs with --force-new-cluster and will remove all other members at its next start"),
            .. view.Quorum.Problems,
        ],
    };

    private EtcdClusterStatus Evaluate(
        string stagingPath, EtcdQuorum quorum, DateTimeOffset? certificateNotAfter = null, EtcdBackupSchedule? schedule = null,
        IReadOnlyList<ControlPlaneCheck>? controlPlane = null)
        => ClusterStatus.Of(quorum, certificateNotAfter, backups, clock.GetUtcNow(), schedule, controlPlane) with
        {
            StagingPath = stagingPath,
        };

    private async Task<EtcdClusterStatus> QueryAsync(
        EtcdTopology topology, string stagingPath, CancellationToken cancellationToken)
    {
        topology = RecordedFields.Resolve(topology, stagingPath);
        using var connections = new SshConnectionPool();
        ISshConnector pooled = connections.Through(_ => connector);
        await using var allHosts = new ClusterHosts(pooled, member => targets.Resolve(member, topology));
        ClusterHosts? hosts = throughSsh ? allHosts : null;
        var probe = new HealthProbe(new EtcdHealthClient(), throughSsh ? pooled : null, targets);

        // One that hangs takes all of its time, and after it one that the topology does not have may, too.
        TimeSpan memberTime = time * 0.4;
        await using var health = new EtcdClusterClient(probe, hosts, stagingPath, memberTime);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<ClusterView> looking =
            new ClusterObserver(topology, health, hosts, clock, memberTime).ObserveAsync(topology.Members, cancellationToken);
        Task<IReadOnlyList<EtcdMember>> forcing = health.ForcingNewClusterAsync(topology, patience.Token);
        Task<DateTimeOffset?> ending = health.FirstCertificateEndAsync(topology, patience.Token);

        // What the topology declares gets most of the time, because a host that is not checked makes the cluster Degraded.
        TimeSpan hostTime = time * 0.8;
        using var hostLimit = new CancellationTokenSource(hostTime);
        Task<EtcdBackupSchedule?> saving = topology.BackupSchedule is null
            ? ScheduleAsync(topology, hosts, patience.Token, cancellationToken)
            : ScheduleAsync(topology, allHosts, hostLimit.Token, cancellationToken);
        Task<IReadOnlyList<ControlPlaneCheck>> controlPlane =
            ControlPlaneCheck.RunAsync(topology, pooled, targets, hostTime, clock.GetUtcNow(), cancellationToken);

        // The port between members is often closed to others, and what is sent there lost; a host may be down.
        await Task.WhenAny(looking);
        patience.CancelAfter(time * 0.1);
        await Task.WhenAll(looking, ending, saving, forcing, controlPlane);
        EtcdQuorum quorum = WithDangers(await looking, await forcing);
        EtcdQuorumMember[] serving = [.. quorum.Members.Where(m => m.Service == EtcdMemberService.Serving)];
        if (serving.Length > 0 && serving.All(m => m.Health?.Warning.Length > 0))
        {
            quorum = ClusterStatus.Nothing(
                topology,
                $"another cluster answers there, {quorum.ClusterId} (Test-EtcdClusterHealth tells more); "
                    + $"if it is yours, set clusterId: {quorum.ClusterId} in the topology");
        }

        return Evaluate(stagingPath, quorum, await ending, await saving, await controlPlane);
    }

    // Hosts may have timers that were registered before topologies had a schedule.
    private async Task<EtcdBackupSchedule?> ScheduleAsync(
        EtcdTopology topology, ClusterHosts? hosts, CancellationToken patience, CancellationToken cancellationToken)
    {
        EtcdBackupSchedule? schedule =
            hosts is null ? null : await BackupSchedule.ObserveAsync(topology, hosts, clock, cancellationToken, patience);
        return topology.BackupSchedule is not null || schedule?.Interval is not null ? schedule : null;
    }
}
