using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Installs the topology's backup schedule on one host: writes the script and the systemd units, and starts the timer.</summary>
internal static class BackupTimerInstaller
{
    private static readonly TimeSpan EnableTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Queries the changes that the host needs: one entry per item, with the timer last.</summary>
    /// <param name="findsDrift">Whether to accept the script that another version of EtcdHa has written for the same schedule.</param>
    public static HostQuery<IReadOnlyList<ItemChange>> Query(
        EtcdTopology topology, EtcdMember member, EtcdBackupScheduleSettings schedule, bool findsDrift = false)
    {
        IReadOnlyList<HostItem> items = BackupUnits.Items(topology, member, schedule);
        HostQuery<BackupTimerState> backups = BackupTimerState.Query(topology, member);
        return new("", Read) { Items = items, Needs = [backups] };

        IReadOnlyList<ItemChange> Read(HostAnswer answer)
        {
            BackupTimerState found = answer.Of(backups);
            IReadOnlyList<ItemChange> files = ItemComparer.Compare(items, answer.State);
            if (findsDrift && found.IsOtherVersionOf(schedule))
            {
                files = [.. files.Where(file => file is not { Path: BackupUnits.ScriptPath, Difference: ItemDifference.Content })];
            }

            return Decide(files, found);
        }
    }

    /// <summary>Writes the missing or outdated files, and starts the timer. Takes no backup.</summary>
    /// <returns>False if the host was already up to date.</returns>
    public static async Task<bool> InstallAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, EtcdBackupScheduleSettings schedule, ChangeTools tools,
        CancellationToken cancellationToken)
    {
        HostQuery<IReadOnlyList<ItemChange>> query = Query(topology, member, schedule);
        HostAnswer answer = await session.QueryAsync([query], cancellationToken);
        IReadOnlyList<ItemChange> changes = answer.Of(query);
        ItemChange timer = changes[^1];
        if (timer.Change == EtcdChange.Unchanged)
        {
            return false;
        }

        await FilePlacement.PlaceAsync(session, [.. changes.SkipLast(1)], answer.State, tools, cancellationToken);
        await tools.ApplyAsync([timer], EnableAsync, cancellationToken);
        return true;

        async Task EnableAsync()
            => (await session.ChangeAsync("start the timer", BackupUnits.Enable, EnableTimeout, cancellationToken)).ThrowIfFailed();
    }

    private static IReadOnlyList<ItemChange> Decide(IReadOnlyList<ItemChange> files, BackupTimerState found)
    {
        bool areFilesOutdated = files.Any(c => c.Change != EtcdChange.Unchanged);
        string reason = found switch
        {
            { IsEnabled: false } => "the systemd backup timer is not running or not enabled",
            _ when areFilesOutdated => "the backup script or its systemd unit files are out of date",
            { IsLoaded: false } => "systemd has not loaded the unit files of the backup timer",
            _ => "",
        };
        EtcdChange change = reason.Length == 0 ? EtcdChange.Unchanged : EtcdChange.Restarted;
        var timer = new UnitItem(BackupUnits.Timer, [], "") { Effect = ItemEffect.None };
        return [.. files, new(timer, BackupUnits.Timer, null, change, reason)];
    }
}
