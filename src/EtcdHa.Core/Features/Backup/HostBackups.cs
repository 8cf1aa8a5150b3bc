using System.Collections.Concurrent;
using System.Security.Cryptography;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Backup;

/// <summary>The scheduled backups that the hosts have.</summary>
internal sealed class HostBackups(
    EtcdTopology topology, IReadOnlyList<(EtcdMember Member, BackupTimerState Host, ILookup<string, long> Sizes)> found)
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

    /// <summary>Splits an <see cref="EtcdScheduledBackup.BackupPath"/>; null for any other path.</summary>
    public static (string Member, string Source)? Locate(string path)
    {
        int colon = path.IndexOf($":{BackupScript.Folder}/", StringComparison.Ordinal);
        return colon > 0 ? (path[..colon], path[(colon + 1)..]) : null;
    }

    public static async Task<HostBackups> ReadAsync(
        ClusterContext context, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        var found = new ConcurrentBag<(EtcdMember Member, BackupTimerState Host, ILookup<string, long> Sizes)>();
        await context.ForEachHostAsync(members, async (member, token) =>
        {
            HostSession session = await context.Hosts.OpenUnlessSilentAsync(member, token);
            HostQuery<BackupTimerState> timer = BackupTimerState.Query(context.Topology, member);
            HostAnswer answer = await session.QueryAsync([timer, ScheduledBackup.SizeQuery], token);
            found.Add((member, answer.Of(timer), answer.Of(ScheduledBackup.SizeQuery)));
        }, cancellationToken);
        return new(context.Topology, [.. found.OrderBy(host => host.Member.Name, StringComparer.Ordinal)]);
    }

    /// <summary>Returns <see cref="Newest"/> for the pipeline.</summary>
    public IEnumerable<EtcdScheduledBackup> Describe(string stagingPath)
    {
        foreach ((EtcdMember member, ScheduledBackup backup) in Newest)
        {
            long? length = found.First(host => host.Member == member).Sizes[backup.Path].Max(size => (long?)size);

            // The timer writes the description only after it has verified the checksum, which follows the database's whole pages.
            bool isVerified = backup.HasUidKey is not null && length % 512 == SHA256.HashSizeInBytes;
            bool isOwn = ClusterOf(backup) == _own.Name;
            yield return new()
            {
                Topology = topology,
                StagingPath = stagingPath,
                Cluster = isOwn ? $"{topology}" : $"not known to be {topology} (cluster ID {backup.ClusterId})",
                Time = backup.Time,
                Revision = backup.Revision,
                Member = member,
                Source = TerminalText.Line(backup.Path, TerminalText.MaxSentence),
                Length = length,
                IsVerified = isVerified,
                HasLeader = backup.HasLeader,
                ClusterId = backup.ClusterId,
                ClusterUid = backup.Uid,
                Timeline = backup.Timeline.ToString(),
            };
        }
    }

    public string ClusterOf(ScheduledBackup backup)
        => (_own.Owns(ClusterIdentity.Of(backup)) == Ownership.Ours ? _own : ClusterIdentity.Of(backup)).Name;
}
