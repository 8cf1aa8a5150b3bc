using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Backup;

/// <summary>The scheduled backups that the hosts have.</summary>
internal sealed class HostBackups(EtcdTopology topology, IReadOnlyList<(EtcdMember Member, BackupTimerState Host)> found)
{
    private readonly ClusterIdentity _own = ClusterIdentity.Of(topology);

    /// <summary>The cluster ID in the data of most hosts; null if no host has data.</summary>
    public string? CurrentClusterId { get; }
        = found.Select(f => f.Host.ClusterId).OfType<string>().GroupBy(id => id).MaxBy(g => g.Count())?.Key;

    /// <summary>
    /// The latest backup does not always have the newest data: a clock may have been wrong, the member may have had no leader, or the
    /// cluster may have lost its data. Several hosts may share one backup folder.
    /// </summary>
    public IEnumerable<(EtcdMember Member, ScheduledBackup Backup)> Newest => found
        .SelectMany(f => f.Host.Backups, (f, backup) => (f.Member, Backup: backup))
        .GroupBy(f => ClusterOf(f.Backup))
        .OrderByDescending(g => g.Key == _own.Name)
        .ThenByDescending(g => g.Any(f => f.Backup.ClusterId == CurrentClusterId)).ThenByDescending(g => g.Max(f => f.Backup.Time))
        .SelectMany(g => ClusterHistory.BestFirst(g, f => KnownRevision.Of(f.Backup, f.Member), f => f.Backup.Time));

    /// <summary>The errors of the hosts that could not list all their backups.</summary>
    public EtcdHostException[] Unread =>
    [
        .. from host in found
           where host.Host.ReadFailure is not null
           select new EtcdHostException(EtcdError.HostFileUnreadable, host.Member, host.Host.ReadFailure) { Subject = host.Member },
    ];

    public static async Task<HostBackups> ReadAsync(
        ClusterContext context, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        var found = new ConcurrentBag<(EtcdMember Member, BackupTimerState Host)>();
        await context.ForEachHostAsync(members, async (member, token) =>
        {
            HostSession session = await context.Hosts.OpenUnlessSilentAsync(member, token);
            found.Add((member, await session.QueryAsync(BackupTimerState.Query(context.Topology, member), token)));
        }, cancellationToken);
        return new(context.Topology, [.. found]);
    }

    public string ClusterOf(ScheduledBackup backup)
        => (_own.Owns(ClusterIdentity.Of(backup)) == Ownership.Ours ? _own : ClusterIdentity.Of(backup)).Name;
}
