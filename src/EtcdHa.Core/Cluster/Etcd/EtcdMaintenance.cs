using System.Globalization;
using EtcdHa.Core.Spec.Topology;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Something one member is asked to do; it passes through every way a member is reached by.</summary>
/// <param name="ErrorId">The <see cref="EtcdClusterException"/>'s, of the endpoint and why it failed.</param>
/// <param name="What">It, in a word or two, for "timed out (…)".</param>
internal sealed record EtcdCall<T>(
    EtcdError ErrorId, string What, TimeSpan Time, Func<EtcdConnection, CancellationToken, Task<T>> QueryAsync);

/// <summary>What etcd does to look after its data.</summary>
internal static class EtcdMaintenance
{
    // Both read or write the whole database: etcd advises 8 GiB at most.
    private static readonly TimeSpan WholeDatabase = TimeSpan.FromMinutes(5);

    /// <summary>The alarms with the IDs of the members they are about.</summary>
    public static EtcdCall<IReadOnlyList<(string MemberId, EtcdAlarmKind Alarm)>> Alarms { get; } = new(
        EtcdError.EtcdAlarmsUnknown, "alarm list", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            AlarmResponse answer = await connection.Maintenance.AlarmAsync(
                new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get }, cancellationToken: limit);
            return [.. answer.Alarms.Select(alarm => (EtcdIds.Hex(alarm.MemberID), (EtcdAlarmKind)alarm.Alarm))];
        });

    /// <summary>Rewrites the member's database without its free pages; it answers nobody meanwhile.</summary>
    public static EtcdCall<bool> Defragment { get; } = new(
        EtcdError.EtcdNotDefragmented, "defrag", WholeDatabase, async (connection, limit) =>
    {
        await connection.Maintenance.DefragmentAsync(new DefragmentRequest(), cancellationToken: limit);
        return true;
    });

    /// <summary>Proves that etcd takes writes, and leaves no key: a lease is refused as a write is.</summary>
    public static EtcdCall<bool> Write { get; } = new(
        EtcdError.EtcdNotWritable, "write", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            LeaseGrantResponse lease = await connection.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 5 }, cancellationToken: limit);
            await connection.Lease.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease.ID }, cancellationToken: limit);
            return true;
        });

    /// <summary>How many keys begin alike, by their first two parts, such as <c>/registry/events</c>; most first.</summary>
    public static EtcdCall<IReadOnlyList<(string Prefix, long Keys)>> Prefixes { get; } = new(
        EtcdError.EtcdSizeUnknown, "range", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            // A Kubernetes has about a hundred. Who has more kinds of keys has no such parts.
            const int Most = 1000;
            List<(string Prefix, long Keys)> found = [];
            ByteString all = ByteString.CopyFrom(0);
            ByteString from = all;
            while (found.Count < Most && await FirstAsync() is { } key)
            {
                string text = key.ToStringUtf8();
                int end = text.IndexOf('/', Math.Min(text.Length, text.IndexOf('/', Math.Min(text.Length, 1)) + 1));
                string prefix = end > 0 ? text[..end] : text;

                // Behind the slash comes the nought; behind a whole key, the same with a zero byte.
                from = end > 0 ? ByteString.CopyFromUtf8(prefix + "0") : ByteString.CopyFrom([.. key.Span, 0]);
                var count = new RangeRequest { Key = key, RangeEnd = from, CountOnly = true, Serializable = true };
                found.Add((prefix, (await connection.Kv.RangeAsync(count, cancellationToken: limit)).Count));
            }

            return [.. found.OrderByDescending(f => f.Keys)];

            async Task<ByteString?> FirstAsync()
            {
                var request = new RangeRequest { Key = from, RangeEnd = all, Limit = 1, KeysOnly = true, Serializable = true };
                return (await connection.Kv.RangeAsync(request, cancellationToken: limit)).Kvs is [var first, ..] ? first.Key : null;
            }
        });

    public static EtcdCall<bool> Disarm(string memberId, EtcdAlarmKind alarm) => new(
        EtcdError.EtcdAlarmNotCleared, "alarm disarm", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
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

    /// <summary>Forgets old revisions, and ends when they are gone from the member's disk. Gives the oldest that is left.</summary>
    /// <param name="keep">How many of the newest revisions stay.</param>
    public static EtcdCall<long> Compact(long keep)
        => new(EtcdError.EtcdNotCompacted, "compact", WholeDatabase, async (connection, limit) =>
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
            // By the API server, or an earlier run.
        }

        return revision;
    });
}
