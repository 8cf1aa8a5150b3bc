using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Status;

/// <summary>Queries the status of a cluster. A slow or failing cluster does not affect the queries of other clusters.</summary>
/// <param name="connector">Connects to hosts. The connections are closed when the query ends.</param>
/// <param name="throughSsh">True to reach the members' ports through SSH.</param>
/// <param name="backups">The known backups. The returned status includes the newest of these backups that belongs to the cluster and has
/// been verified.</param>
/// <param name="time">The timeout for querying one cluster.</param>
internal sealed class ClusterStatusReader(
    ISshConnector connector, bool throughSsh, SshTargetResolver targets, IReadOnlyList<EtcdBackup> backups, TimeSpan time,
    TimeProvider clock)
{
    /// <summary>
    /// Queries the status of one cluster. If the query fails, this method returns a status with the state Unknown and the reason for the
    /// failure.
    /// </summary>
    public async Task<EtcdClusterStatus> ReadAsync(EtcdTopology topology, string stagingPath, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        try
        {
            // Use WaitAsync, so that the timeout applies even if the status query ignores its cancellation token.
            return await QueryAsync(topology, stagingPath, limit.Token).WaitAsync(limit.Token);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return Evaluate(stagingPath, ClusterStatus.Nothing(topology, e switch
            {
                OperationCanceledException => string.Create(CultureInfo.InvariantCulture, $"no answer within {time.TotalSeconds} s"),
                EtcdCertificateException { Id: EtcdError.ClientCertificateMissing } when !throughSsh
                    => $"{e.Message} Use -ThroughSsh to read the client certificate from a member's host",
                _ => e.Message.ReplaceLineEndings(" "),
            }));
        }
    }

    // Returns the cluster's quorum status, and adds each dangerous etcd setting to the status's list of problems. A setting is dangerous if
    // it would cause harm at the member's next start; an example is --force-new-cluster. The settings are read from each member's manifest.
    // If a member's host was not inspected, they are read from the command line of the running etcd instead.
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
        ISshConnector pooled = connections.CreateConnector(_ => connector);
        await using var allHosts = new ClusterHosts(pooled, member => targets.Resolve(member, topology));
        ClusterHosts? hosts = throughSsh ? allHosts : null;
        var probe = new HealthProbe(new EtcdHealthClient(), throughSsh ? pooled : null, targets);

        // The members are queried in two rounds: first the members of the topology, then any members that appear only in etcd's member
        // list. Both rounds can time out, so each round gets only 40% of the timeout for the whole status query.
        TimeSpan memberTime = time * 0.4;
        await using var health = new EtcdClusterClient(probe, hosts, stagingPath, memberTime);
        using var queryLimit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<ClusterView> observing =
            new ClusterObserver(topology, health, hosts, clock, memberTime).ObserveAsync(topology.Members, cancellationToken);
        Task<IReadOnlyList<EtcdMember>> forcing = health.ForcingNewClusterAsync(topology, queryLimit.Token);
        Task<DateTimeOffset?> ending = health.EarliestCertificateExpiryAsync(topology, queryLimit.Token);

        // Limit the checks of the backup schedule and the control plane to 80% of the status query's total timeout. If a host does not
        // respond within that limit, the cluster is reported as Degraded.
        TimeSpan hostTime = time * 0.8;
        using var hostLimit = new CancellationTokenSource(hostTime);
        Task<EtcdBackupSchedule?> saving = topology.BackupSchedule is null
            ? ScheduleAsync(topology, hosts, queryLimit.Token, cancellationToken)
            : ScheduleAsync(topology, allHosts, hostLimit.Token, cancellationToken);
        Task<IReadOnlyList<ControlPlaneCheck>> controlPlane =
            ControlPlaneCheck.RunAsync(topology, pooled, targets, hostTime, clock.GetUtcNow(), cancellationToken);

        // Wait until all members have responded or timed out. Two optional checks may still be running: one for expiring certificates and
        // one for --force-new-cluster. Give these checks only another 10% of the status query's total timeout, because they hang if a host
        // is down or a firewall drops traffic to the peer port.
        await Task.WhenAny(observing);
        queryLimit.CancelAfter(time * 0.1);
        await Task.WhenAll(observing, ending, saving, forcing, controlPlane);
        EtcdQuorum quorum = WithDangers(await observing, await forcing);
        EtcdQuorumMember[] serving = [.. quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving)];
        if (serving.Length > 0 && serving.All(m => m.Health?.Warning.Length > 0))
        {
            quorum = ClusterStatus.Nothing(
                topology,
                $"another cluster answers at the members' addresses; its ID is {quorum.ClusterId} (see Test-EtcdClusterHealth); "
                + $"if the cluster was restored from another workstation, run: {CommandText.Refresh(topology, stagingPath)}");
        }

        return Evaluate(stagingPath, quorum, await ending, await saving, await controlPlane);
    }

    // Reads the status of the backup timers on the hosts. The hosts are queried even if the topology has no backup schedule, because older
    // EtcdHa versions installed backup timers without recording them in the topology.
    private async Task<EtcdBackupSchedule?> ScheduleAsync(
        EtcdTopology topology, ClusterHosts? hosts, CancellationToken queryLimit, CancellationToken cancellationToken)
    {
        EtcdBackupSchedule? schedule =
            hosts is null ? null : await BackupSchedule.ObserveAsync(topology, hosts, clock, cancellationToken, queryLimit);
        return topology.BackupSchedule is not null || schedule?.Interval is not null ? schedule : null;
    }
}
