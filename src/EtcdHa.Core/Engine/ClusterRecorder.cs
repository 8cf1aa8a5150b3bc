using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>Records a cluster's UID in etcd, and its UID and revision on the hosts and in the staging folder.</summary>
internal static class ClusterRecorder
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Updates etcd's key and the records of the locked hosts. Does nothing without a quorum, or if the cluster has lost data, because the
    /// records are the evidence of that loss. A failure is only a warning: the next command that changes the cluster tries again.
    /// </summary>
    public static async Task UpdateAsync(ClusterContext context, CancellationToken cancellationToken)
    {
        EtcdMember[] locked = [.. context.Topology.Members.Where(member => context.Hosts.LockedSession(member) is not null)];
        if (locked.Length == 0 || context.Topology.ClusterUid is null)
        {
            return;
        }

        try
        {
            HostAnswer[] answers = await Task.WhenAll(locked.Select(member => context.Hosts.LockedSession(member)!
                .QueryAsync([ClusterRecord.Query, ScheduledBackup.Query], cancellationToken)));
            ClusterHistory history = HistoryOf(context, ClusterIdentity.Of(context.Topology), locked.Zip(answers));
            EtcdQuorum quorum = (await context.ObserveAsync([], cancellationToken)).Quorum;
            IReadOnlyDictionary<EtcdMember, UidKey> keys =
                await UidKey.ReadAllAsync(context.Etcd, quorum, context.Events.Verbose, cancellationToken);
            bool hasQuorum = quorum.Serving > 0;
            bool isSameCluster = quorum.ClusterId == context.Topology.ClusterId;
            if (hasQuorum && isSameCluster && history.LossOf(quorum.ClusterId, keys) is null)
            {
                ClusterRecord record = await RecordInEtcdAsync(context, history, quorum.ClusterId!, keys, cancellationToken);
                await WriteAsync(context, locked, [record], cancellationToken);
            }
        }
        catch (EtcdHaException e)
        {
            context.Events.Warning($"The cluster's UID and revision were not recorded. {e.Message}");
        }
    }

    /// <param name="hosts">The answers to <see cref="ClusterRecord.Query"/> and <see cref="ScheduledBackup.Query"/>.</param>
    public static ClusterHistory HistoryOf(
        ClusterContext context, ClusterIdentity cluster, IEnumerable<(EtcdMember Member, HostAnswer Answer)> hosts)
    {
        return ClusterHistory.Of(
            cluster,
            context.Staging.Record,
            hosts.Select(host => (host.Member, host.Answer.Of(ClusterRecord.Query), host.Answer.Of(ScheduledBackup.Query))));
    }

    /// <summary>
    /// Writes the UID key to etcd if it is missing, and records the revision in the staging folder. The cluster must not have lost data.
    /// </summary>
    /// <returns>The cluster's record. Its revision is 0 if etcd refused the key, for example because the database is full.</returns>
    public static async Task<ClusterRecord> RecordInEtcdAsync(
        ClusterContext context, ClusterHistory history, string clusterId, IReadOnlyDictionary<EtcdMember, UidKey> keys,
        CancellationToken cancellationToken)
    {
        ClusterRecord record = new(clusterId, history.Cluster.Uid!, 0) { IsRevisionReset = history.IsRevisionReset(clusterId) };
        try
        {
            UidKey? key = keys.Values.Where(history.HasKey).MinBy(found => found.Revision);
            if (key is null && keys.Count > 0)
            {
                key = await context.Etcd.CallAsync(context.Topology, keys.Keys.First(), UidKey.Write(record.Uid), cancellationToken);
            }

            record = record with { Revision = key?.Revision ?? 0 };
            if (key is not null && TopologyStore.FindStaged(context.StagingPath)?.ClusterUid == record.Uid)
            {
                context.Staging.Files.WriteText(context.Staging.RecordPath, $"{record}\n");
            }
        }
        catch (EtcdHaException e)
        {
            // A backup job may have only read access to etcd or to the staging folder.
            context.Events.Verbose(e.Message);
        }

        return record;
    }

    public static Task WriteAsync(
        ClusterContext context, IEnumerable<EtcdMember> members, IReadOnlyList<ClusterRecord> records, CancellationToken cancellationToken)
        => Task.WhenAll(members.Select(async member =>
        {
            HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
            string script = string.Concat(records.Select(record => record.WriteScript));
            (await session.ChangeAsync("record the cluster's UID", script, WriteTimeout, cancellationToken)).ThrowIfNotWritten();
        }));
}
