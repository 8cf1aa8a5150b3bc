using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.BackupTimer;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Installs or removes the hosts' backup timers.</summary>
/// <param name="schedule">The schedule to install, or null to remove the timers.</param>
internal sealed class BackupScheduleProcedure(
    ClusterContext context, IReadOnlyList<EtcdMember> members, EtcdBackupScheduleSettings? schedule)
    : Procedure(context)
{
    public override bool WritesStagingFolder => false;

    public override Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
    {
        var backups = new BackupSchedule(Context);
        string files = string.Join(", ", BackupUnits.Paths);
        Phase change = schedule is null
            ? new("remove-timers", "Remove the backup timers. Existing backups are kept")
            {
                Pending = [.. Change.On(members, $"delete {files}"), .. Change.OnWorkstation("update the topology")],
                Apply = token => ReportAsync(backups.UnregisterAsync(members, token), token),
            }
            : new("install-timers", "Install the backup timers, and take a backup on each host whose timer is new, changed or failing")
            {
                Preconditions = [token => backups.CheckCopyAsync(members, schedule.Copy, token)],
                Pending = [.. Change.OnWorkstation("update the topology"), .. Change.On(members, $"create or update {files}")],
                Apply = token => ReportAsync(backups.RegisterAsync(members, schedule, token), token),
            };
        string summary = schedule is null ? $"Stop the scheduled backups of {Topology}" : Describe(schedule);

        // A minority of the hosts is enough, because changing the timers stops no member.
        return Task.FromResult(new ProcedurePlan(summary, [change]) { Lock = token => Context.LockReachableAsync(members, token) });
    }

    private string Describe(EtcdBackupScheduleSettings settings)
        => $"Back up {Topology} every {GoDuration.Format(settings.Interval)}"
            + (settings.TimeOfDay is { } time ? $" from {BackupScheduleFields.Format(time)} UTC" : "")
            + $" with a systemd timer, and keep the last {settings.KeepLast} backups"
            + (settings.KeepDaily + settings.KeepWeekly > 0 ? $", {settings.KeepDaily} daily and {settings.KeepWeekly} weekly backups" : "")
            + (settings is { KeepDaily: > 0, PruneDailyOnLowDisk: true } ? ". Daily backups are deleted if disk space is low" : "")
            + BackupCopy.Describe(settings.Copy);

    private async Task ReportAsync(Task<EtcdTopology> change, CancellationToken cancellationToken)
    {
        Topology = await change;
        EtcdBackupSchedule status = await BackupSchedule.ObserveAsync(Topology, Context.Hosts, Context.Clock, cancellationToken);
        foreach (EtcdBackupScheduleHost host in status.Hosts.Where(h => h.CopyError is not null))
        {
            Context.Events.Warning($"The host of {host.Member} cannot copy its backups to other storage: {host.CopyError}. "
                + "Fix the cause, and run the command again.");
        }

        Context.Events.Detail(status with { StagingPath = Context.StagingPath });
    }
}
