using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Files;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Installs the topology's backup schedule on one host: writes the script and the systemd units, and starts the timer.</summary>
internal static class BackupTimerInstaller
{
    private static readonly TimeSpan EnableTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Queries the changes that the host needs: one entry per step, with the timer last.</summary>
    public static HostQuery<IReadOnlyList<StepChange>> Query(EtcdTopology topology, EtcdMember member, EtcdBackupScheduleSettings schedule)
    {
        IReadOnlyList<HostStep> steps = BackupUnits.Steps(topology, member, schedule);
        HostQuery<BackupTimerState> backups = BackupTimerState.Query(topology, member);
        return new("", answer => Decide(StepComparer.Compare(steps, answer.State), answer.Of(backups)))
        {
            Steps = steps,
            Needs = [backups],
        };
    }

    /// <summary>Writes the missing or outdated files, and starts the timer. Takes no backup.</summary>
    /// <returns>False if the host was already up to date.</returns>
    public static async Task<bool> InstallAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, EtcdBackupScheduleSettings schedule, StepTools tools,
        CancellationToken cancellationToken)
    {
        HostQuery<IReadOnlyList<StepChange>> query = Query(topology, member, schedule);
        HostAnswer answer = await session.QueryAsync([query], cancellationToken);
        IReadOnlyList<StepChange> changes = answer.Of(query);
        StepChange timer = changes[^1];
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

    private static IReadOnlyList<StepChange> Decide(IReadOnlyList<StepChange> files, BackupTimerState found)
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
        var timer = new UnitStep(BackupUnits.Timer, [], "") { Effect = StepEffect.None };
        return [.. files, new(timer, BackupUnits.Timer, null, change, reason)];
    }
}
