using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>A backup that the timer has taken on a host. The facts come from its file name and from the file NAME.info beside it.</summary>
/// <param name="ClusterId">The cluster's ID in lower-case hex.</param>
/// <param name="Time">When the backup was taken, according to the host's clock. That clock may have been wrong.</param>
/// <param name="Revision">The revision just before the snapshot. The snapshot's own revision can be higher.</param>
internal sealed partial record ScheduledBackup(string Path, string ClusterId, DateTimeOffset Time, long Revision)
{
    /// <summary>A backup that is dated further ahead was taken with a wrong clock, so its age is unknown.</summary>
    public static readonly TimeSpan ClockTolerance = TimeSpan.FromHours(1);

    public static HostQuery<IReadOnlyList<ScheduledBackup>> Query { get; } = new(
        $$"""
        for file in {{BackupScript.Folder}}/*.db; do
            [ -f "$file" ] || { report_unreadable "$file"; continue; }
            info=
            { [ -f "${file%.db}.info" ] && read -r info < "${file%.db}.info"; } || report_unreadable "${file%.db}.info"
            printf 'backup-file|%s|%s\n' "$file" "$info"
        done

        """.ReplaceLineEndings("\n"),
        answer => [.. answer.Rows("backup-file", 2).Select(row => Parse(row[0], row[1].Split(' '))).OfType<ScheduledBackup>()]);

    /// <inheritdoc cref="EtcdBackup.ClusterUid"/>
    public string? Uid { get; init; }

    /// <inheritdoc cref="EtcdBackup.HasLeader"/>
    public bool HasLeader { get; init; } = true;

    /// <summary>Whether the snapshot has <see cref="ClusterUid.Key"/>; null if unknown.</summary>
    public bool? HasUidKey { get; init; }

    public Timeline Timeline { get; init; } = new(ClusterId);

    /// <summary>The sizes of the backups in bytes, by path. This query starts a program, which the status avoids.</summary>
    public static HostQuery<ILookup<string, long>> SizeQuery { get; } = new(
        $"stat -L -c 'backup-size|%s|%n' -- {BackupScript.Folder}/*.db 2>/dev/null || :\n",
        answer => answer.Rows("backup-size", 2).ToLookup(row => row[1], row => long.TryParse(row[0], out long size) ? size : 0));

    private static ScheduledBackup? Parse(string path, string[] info)
    {
        GroupCollection name = Name().Match(path).Groups;
        if (BackupNameTime.Parse(name["time"].Value) is not { } time)
        {
            return null;
        }

        var backup = new ScheduledBackup(path, name["id"].Value, time, long.Parse(name["revision"].Value, CultureInfo.InvariantCulture));
        return info is not [var uid, var hasLeader, var hasKey, var timeline] ? backup : backup with
        {
            Uid = ClusterUid.Parse(uid),
            HasLeader = hasLeader == "true",
            HasUidKey = hasKey == "true",
            Timeline = Timeline.Parse(timeline, backup.ClusterId),
        };
    }

    [GeneratedRegex(@"/(?<id>[0-9a-f]+)-(?<time>[0-9TZ-]+)-r(?<revision>[0-9]{1,18})\.db\z")]
    private static partial Regex Name();
}
