using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>Defragments the members' databases, one after the other, the leader last, and only while all others are well.</summary>
internal sealed class Defragmentation(ClusterContext context, QuorumGuard quorumGuard, DefragmentationPolicy policy)
{
    // systemd kills what does not end by itself after a minute and a half.
    private static readonly TimeSpan BackupEndTime = TimeSpan.FromMinutes(2);

    private double _bytesPerSecond = double.PositiveInfinity;

    /// <summary>How large the databases are.</summary>
    /// <param name="view">A view with the hosts of the members.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdSizeUnknown</c>: a member does not tell.</exception>
    public static EtcdDefragmentation Of(ClusterView view, EtcdMember member)
    {
        EtcdQuorumMember? found = view.Find(member);
        if (found?.Health?.DbSize is not { } size)
        {
            string why = found?.Reason ?? "it is no member of the cluster";
            throw new EtcdClusterException(EtcdError.EtcdSizeUnknown, member.Name, why) { Subject = member };
        }

        return new EtcdDefragmentation
        {
            Topology = view.Quorum.Topology,
            Member = member,
            Status = EtcdChange.Unchanged,
            SizeBefore = size,
            SizeAfter = size,
            InUse = found.Health.DbSizeInUse,
            Quota = QuotaOf(view.Hosts.GetValueOrDefault(member.Name)) ?? found.Health.DbSizeQuota,
        };
    }

    /// <summary>The phase that defragments these members.</summary>
    public Phase PhaseFor(IReadOnlyList<EtcdMember> members) => new("defragment", "Defragment one member at a time, the leader last")
    {
        Preconditions = [token => quorumGuard.RequirePossibleAsync(EtcdQuorumStep.Defragment, members, token)],
        Pending = Change.On(
            members, policy.IsOffline ? "stop etcd, defragment its database, and start it" : "defragment; it answers no request meanwhile"),
        Apply = token => RunAsync(members, token),
    };

    /// <summary>Reports each member that is done. After a member fails, no other is changed.</summary>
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
                    context.Events.Progress(member, "Waiting until the clients have caught up");
                    await Task.Delay(policy.Pause, context.Clock, token);
                }

                isFirst = false;
                context.Events.Detail(await RunAsync(member, token) with { StagingPath = context.StagingPath });
            },
            cancellationToken,
            step: EtcdQuorumStep.Defragment);
    }

    private async Task<EtcdDefragmentation> RunAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        EtcdDefragmentation before = Of(await quorumGuard.ObserveAsync([member], cancellationToken), member);
        long data = before.InUse ?? before.SizeBefore;
        HostSession? session = null;
        try
        {
            session = await context.Hosts.OpenAsync(member, cancellationToken);
            await RequireRoomAsync(session, member, data, cancellationToken);
        }
        catch (EtcdSshException e) when (!policy.IsOffline)
        {
            context.Events.Warning($"Whether the disk of {member} has room for it is not known: {e.Message}");
        }

        context.Events.Progress(member, "Defragmenting");
        TimeSpan took;
        if (policy.IsOffline)
        {
            long start = context.Clock.GetTimestamp();
            await MemberRestart.RunAsync(quorumGuard, session!, context.Topology, member, cancellationToken, isDefragmented: true);
            took = context.Clock.GetElapsedTime(start);
        }
        else if (data / _bytesPerSecond > policy.LongestSilence.TotalSeconds)
        {
            string time = (data / _bytesPerSecond).ToString("0", CultureInfo.InvariantCulture);
            throw new EtcdClusterException(EtcdError.EtcdDefragmentationSlow, member.Name, time) { Subject = member };
        }
        else
        {
            // While it sends a backup, etcd would wait for the end of that, and answer nobody.
            bool wasSaving = session is not null
                && (await session.RunAsync("end a backup", BackupUnits.End, BackupEndTime, cancellationToken, repeatable: true))
                    .ThrowIfFailed().Answer.Value("ended") is not null;
            try
            {
                took = await quorumGuard.DefragmentAsync(member, cancellationToken);
            }
            finally
            {
                if (wasSaving)
                {
                    await SaveAgainAsync(member, cancellationToken);
                }
            }

            _bytesPerSecond = data / took.TotalSeconds;
        }

        ClusterView after = await quorumGuard.ObserveAsync([], cancellationToken);
        return before with { Status = EtcdChange.Updated, SizeAfter = Of(after, member).SizeBefore, Duration = took };
    }

    // The host of who leads now saves the data, and this one's run says so, where its last one was ended.
    private async Task SaveAgainAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        EtcdMember leader = (await quorumGuard.ObserveAsync([], cancellationToken)).Endpoint ?? member;
        foreach (EtcdMember host in new[] { leader, member }.DistinctBy(m => m.Name))
        {
            HostSession session = await context.Hosts.OpenAsync(host, cancellationToken);
            await session.RunAsync("take the backup", BackupUnits.Start, BackupEndTime, cancellationToken, repeatable: true);
        }
    }

    // etcd writes what is in use to a new file beside the old one, and ends where the disk is full.
    private async Task RequireRoomAsync(HostSession session, EtcdMember member, long needed, CancellationToken cancellationToken)
    {
        string path = context.Topology.DataDirectory;
        var query = new HostQuery<long>($"stat -f -c 'free|%a|%S' -- {PosixShell.Quote(path)}\n", answer =>
            answer.Rows("free", 2).FirstOrDefault() is [{ } blocks, { } size]
                ? long.Parse(blocks, CultureInfo.InvariantCulture) * long.Parse(size, CultureInfo.InvariantCulture)
                : throw answer.Unreadable());
        long free = await session.QueryAsync(query, cancellationToken);
        if (free < needed)
        {
            (string has, string needs) = (EtcdHealthText.Size(free), EtcdHealthText.Size(needed));
            throw new EtcdClusterException(EtcdError.EtcdDefragmentationNoRoom, member.Name, path, has, needs) { Subject = member };
        }
    }

    private static long? QuotaOf(HostEtcd? host) => host is not { Own: [{ } etcd] } ? null
        : !long.TryParse(etcd.Settings["quota-backend-bytes"], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long quota)
            || quota == 0 ? EtcdQuota.Default
        : quota < 0 ? long.MaxValue
        : quota;
}
