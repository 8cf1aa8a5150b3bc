using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using Etcdserverpb;
using Grpc.Core;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>A gRPC request to one member. The same request works over a direct connection and through SSH.</summary>
/// <param name="ErrorId">The ID of the <see cref="EtcdClusterException"/> for a failed request. Its message takes the endpoint and the
/// reason.</param>
/// <param name="Name">One or two words for the timeout message.</param>
internal sealed record EtcdCall<T>(
    EtcdError ErrorId, string Name, TimeSpan Timeout, Func<EtcdConnection, CancellationToken, Task<T>> QueryAsync);

/// <summary>etcd's maintenance requests, such as defragmentation, compaction and alarms.</summary>
internal static class EtcdMaintenance
{
    // Defragmentation and compaction process the whole database, which may be as large as 8 GiB, etcd's recommended maximum.
    private static readonly TimeSpan FullDatabaseTimeout = TimeSpan.FromMinutes(5);

    public static EtcdCall<IReadOnlyList<(string MemberId, EtcdAlarmKind Alarm)>> Alarms { get; } = new(
        EtcdError.AlarmListFailed, "alarm list", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            AlarmResponse answer = await connection.Maintenance.AlarmAsync(
                new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get }, cancellationToken: limit);
            return [.. answer.Alarms.Select(alarm => (EtcdIds.Hex(alarm.MemberID), (EtcdAlarmKind)alarm.Alarm))];
        });

    /// <summary>Rewrites the member's database without its free pages. The member serves no requests during defragmentation.</summary>
    public static EtcdCall<bool> Defragment { get; } = new(
        EtcdError.DefragmentationFailed, "defrag", FullDatabaseTimeout, async (connection, limit) =>
    {
        await connection.Maintenance.DefragmentAsync(new DefragmentRequest(), cancellationToken: limit);
        return true;
    });

    /// <summary>
    /// Verifies that etcd accepts writes, without storing a key: etcd refuses new leases whenever it refuses writes. Returns the member's
    /// current revision.
    /// </summary>
    public static EtcdCall<long> Write { get; } = new(
        EtcdError.ClusterNotWritable, "write", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            LeaseGrantResponse lease = await connection.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 5 }, cancellationToken: limit);
            await connection.Lease.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease.ID }, cancellationToken: limit);
            return lease.Header.Revision;
        });

    public static EtcdCall<bool> Disarm(string memberId, EtcdAlarmKind alarm) => new(
        EtcdError.AlarmDisarmFailed, "alarm disarm", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            var request = new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate,
                MemberID = ulong.Parse(memberId, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture),
                Alarm = (AlarmType)alarm,
            };
            await connection.Maintenance.AlarmAsync(request, cancellationToken: limit);
            return true;
        });

    /// <summary>Compacts old revisions and waits until they are removed from disk. Returns the oldest remaining revision.</summary>
    /// <param name="keep">The number of recent revisions to keep.</param>
    public static EtcdCall<long> Compact(long keep)
        => new(EtcdError.CompactionFailed, "compact", FullDatabaseTimeout, async (connection, limit) =>
    {
        StatusResponse status = await connection.Maintenance.StatusAsync(new StatusRequest(), cancellationToken: limit);
        long revision = Math.Max(0, status.Header.Revision - keep);
        try
        {
            await connection.Kv.CompactAsync(new CompactionRequest { Revision = revision, Physical = true }, cancellationToken: limit);
        }
        catch (RpcException e)
            when (e.StatusCode == StatusCode.OutOfRange && e.Status.Detail.Contains("compacted", StringComparison.Ordinal))
        {
            // The API server or an earlier command has already compacted up to this revision.
        }

        return revision;
    });
}
