using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>Defragments one member at a time, the leader last, and only while all other members are healthy.</summary>
internal sealed class Defragmentation(ClusterContext context, QuorumGuard quorumGuard, DefragmentationPolicy policy)
{
    // How long to wait for the backup service to stop. It exceeds the 90 seconds after which systemd kills a service.
    private static readonly TimeSpan BackupStopTimeout = TimeSpan.FromMinutes(2);

    private double _bytesPerSecond = double.PositiveInfinity;
    private long _lastSizeAfter = long.MaxValue;

    /// <summary>Returns the current size and quota of a member's database.</summary>
    /// <param name="view">Must include the inspection of the member's host.</param>
    /// <exception cref="EtcdClusterException"><c>DatabaseSizeUnknown</c>: the member does not report its database size.</exception>
    public static EtcdDefragmentation Of(ClusterView view, EtcdMember member)
    {
        EtcdQuorumMember? found = view.Find(member);
        if (found?.Health?.DbSize is not { } size)
        {
            string why = view.StatusRefusal ?? found?.Reason ?? "the member is not in the cluster's member list";
            throw new EtcdClusterException(EtcdError.DatabaseSizeUnknown, member.Name, why) { Subject = member };
        }

        return new EtcdDefragmentation
        {
            Topology = view.Quorum.Topology,
            Member = member,
            Status = EtcdChange.Unchanged,
            SizeBefore = size,
            SizeAfter = size,
            InUse = found.Health.DbSizeInUse,
            Quota = view.Hosts.GetValueOrDefault(member.Name)?.Quota ?? found.Health.DbSizeQuota,
        };
    }

    public Phase PhaseFor(IReadOnlyList<EtcdMember> members) => new("defragment", "Defragment one member at a time, the leader last")
    {
        Preconditions =
        [
            token => quorumGuard.RequirePossibleAsync(EtcdQuorumAction.Defragment, members, token),
            token => context.OnHostsAsync(policy.IsOffline ? members : [], RequireToolsAsync, token),
        ],
        Pending = Change.On(
            members,
            policy.IsOffline ? "stop etcd, defragment its database, and start etcd again"
                : "defragment the database; the member answers no requests during that time"),
        Apply = token => RunAsync(members, token),
    };

    /// <summary>Defragments the members and reports each result. Stops at the first failure.</summary>
    public Task RunAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        bool isFirst = true;
        return context.RollAsync(
            quorumGuard,
            members,
            async (member, token) =>
            {
                if (!isFirst && policy.Pause > TimeSpan.Zero)
                {
                    context.Events.Progress(member, "Waiting for clients to catch up");
                    await Task.Delay(policy.Pause, context.Clock, token);
                }

                isFirst = false;
                context.Events.Detail(await RunAsync(member, token) with { StagingPath = context.StagingPath });
            },
            cancellationToken,
            step: EtcdQuorumAction.Defragment);
    }

    private async Task<EtcdDefragmentation> RunAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        EtcdDefragmentation before = Of(await quorumGuard.ObserveAsync([member], cancellationToken), member);

        // After a compaction, etcd reports too many bytes in use until it has written again. All members have the same data, so the size
        // of the member that was defragmented before is a better figure.
        long bytesInUse = Math.Min(before.InUse ?? before.SizeBefore, _lastSizeAfter);
        HostSession? session = null;
        try
        {
            session = await context.Hosts.OpenAsync(member, cancellationToken);
            await RequireFreeSpaceAsync(session, member, bytesInUse, cancellationToken);
        }
        catch (EtcdSshException e) when (!policy.IsOffline)
        {
            context.Events.Warning($"The free disk space on {member} could not be checked: {e.Message}");
        }

        context.Events.Progress(member, "Defragmenting");
        TimeSpan took;
        if (policy.IsOffline)
        {
            long start = context.Clock.GetTimestamp();
            await MemberRestart.RunAsync(quorumGuard, session!, context.Topology, member, cancellationToken, defragment: true);
            took = context.Clock.GetElapsedTime(start);
        }
        else if (bytesInUse / _bytesPerSecond > policy.MaxUnresponsiveTime.TotalSeconds)
        {
            string time = (bytesInUse / _bytesPerSecond).ToString("0", CultureInfo.InvariantCulture);
            throw new EtcdClusterException(EtcdError.DefragmentationTooSlow, member.Name, time) { Subject = member };
        }
        else
        {
            // A defragmentation would wait for a running backup's snapshot transfer, and etcd would block all requests meanwhile.
            bool wasBackupStopped = session is not null && await StopBackupAsync(session, cancellationToken);
            try
            {
                took = await quorumGuard.DefragmentAsync(member, cancellationToken);
            }
            finally
            {
                if (wasBackupStopped)
                {
                    await RetryBackupAsync(member, cancellationToken);
                }
            }

            _bytesPerSecond = bytesInUse / took.TotalSeconds;
        }

        ClusterView after = await quorumGuard.ObserveAsync([], cancellationToken);
        long size = Of(after, member).SizeBefore;
        _lastSizeAfter = size;
        return before with
        {
            Status = EtcdChange.Updated,
            SizeAfter = size,
            InUse = before.InUse > size ? size : before.InUse,
            Duration = took,
        };
    }

    // Returns false if no backup was running.
    private static async Task<bool> StopBackupAsync(HostSession session, CancellationToken cancellationToken)
    {
        RemoteOutput output =
            await session.RunAsync("stop the running backup", BackupUnits.Stop, BackupStopTimeout, cancellationToken, repeatable: true);
        return output.ThrowIfFailed().Answer.Value("ended") is not null;
    }

    // Repeats the aborted backup on the leader's host. Also starts the service on the member's host, to clear the failed state that the
    // abort has left.
    private async Task RetryBackupAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        EtcdMember leader = (await quorumGuard.ObserveAsync([], cancellationToken)).Endpoint ?? member;
        foreach (EtcdMember host in new[] { leader, member }.DistinctBy(m => m.Name))
        {
            HostSession session = await context.Hosts.OpenAsync(host, cancellationToken);
            await session.RunAsync("take the backup", BackupUnits.Start, BackupStopTimeout, cancellationToken, repeatable: true);
        }
    }

    // etcd copies the live data to a new file next to the old one, and exits if the disk fills up.
    private async Task RequireFreeSpaceAsync(HostSession session, EtcdMember member, long needed, CancellationToken cancellationToken)
    {
        string path = context.Topology.DataDir;
        HostQuery<DiskSpace?> query = DiskSpace.Query(path);
        HostAnswer answer = await session.QueryAsync([query], cancellationToken);
        long free = answer.Of(query)?.FreeBytes ?? throw answer.Unreadable();
        if (free < needed)
        {
            string freeText = EtcdHealthText.Size(free);
            string neededText = EtcdHealthText.Size(needed);
            throw new EtcdClusterException(EtcdError.DefragmentationDiskSpaceInsufficient, member.Name, path, freeText, neededText)
            {
                Subject = member,
            };
        }
    }

    private async Task RequireToolsAsync(EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        if (await session.QueryAsync(HostEtcd.ManifestQuery, cancellationToken) is { } manifest)
        {
            await OfflineDefragmentation.FindToolsAsync(session, context.Topology, member, manifest, cancellationToken);
        }
    }
}
