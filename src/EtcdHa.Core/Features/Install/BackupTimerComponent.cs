using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Installs the backup timer, if the topology has a backup schedule.</summary>
internal sealed class BackupTimerComponent : HostComponent
{
    public override EtcdComponent Kind => EtcdComponent.BackupTimer;
    public override string ProgressText => "Installing the backup timer";
    public override string Summary => "Install the backup timer";
    public override bool MayDisrupt => false;

    public override IEnumerable<string> Describe(MemberTarget target, IEnumerable<EtcdPlanStep>? steps)
        => target.Topology.BackupSchedule is { } schedule ? [$"install {BackupUnits.TimerPath}{BackupCopy.Describe(schedule.Copy)}"] : [];

    public override IEnumerable<HostQuery> Queries(MemberTarget target)
        => new HostQuery?[] { QueryOf(target), CopyProblemOf(target) }.OfType<HostQuery>();

    public override IReadOnlyList<ItemChange> Decide(InstallFacts facts, StagedMemberPlan? staged, PlanNotes notes)
    {
        // This is only a warning, because a restore or a repair must not fail for a missing copy program or missing credentials.
        if (CopyProblemOf(facts.Target) is { } query && facts.Answer.Of(query) is { } problem)
        {
            notes.Warnings.Add($"{facts.Target.HostName} cannot copy scheduled backups to other storage: {problem.Reason}.");
        }

        // The backup script contains the topology, so the plan must use the CA key host that was chosen for a new cluster.
        MemberTarget target = facts.Target with { Topology = facts.Target.Topology with { CaKeyHost = staged!.CaKeyHost } };
        IReadOnlyList<ItemChange> changes = QueryOf(target) is { } timer ? facts.Answer.Of(timer) : [];
        if (facts.Etcd.IsRunning && changes.FirstOrDefault(change => change.Change != EtcdChange.Unchanged) is { } first)
        {
            string[] before = Settings(StagedTopology.Find(target.StagingPath)?.BackupSchedule);
            notes.Diffs[first.Path] = TextDiff.CompareSettings(before, Settings(target.Topology.BackupSchedule));
        }

        return changes;
    }

    public override async Task<object?> ApplyAsync(
        HostSession session, MemberTarget target, ChangeTools tools, CancellationToken cancellationToken)
    {
        await BackupTimerInstaller.InstallAsync(
            session, target.Topology, target.Member, target.Topology.BackupSchedule!, tools, cancellationToken);
        return null;
    }

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => Changes(host.Facts)
        .Where(c => c.Change != EtcdChange.Unchanged)
        .Select(c => host.Row(
            EtcdDifferenceKind.BackupSchedule,
            c.Path,
            "the backup schedule in the topology (install it with Register-EtcdBackupSchedule)",
            c.Reason));

    private static IReadOnlyList<ItemChange> Changes(InstallFacts facts)
        => QueryOf(facts.Target with { FindsDrift = true }) is { } query ? facts.Answer.Of(query) : [];

    private static HostQuery<BackupCopyProblem?>? CopyProblemOf(MemberTarget target)
        => target.Topology.BackupSchedule?.Copy is { } copy ? BackupCopy.Problem(copy) : null;

    private static HostQuery<IReadOnlyList<ItemChange>>? QueryOf(MemberTarget target)
        => target.Topology.BackupSchedule is { } schedule
            ? BackupTimerInstaller.Query(target.Topology, target.Member, schedule, target.FindsDrift)
            : null;

    private static string[] Settings(EtcdBackupScheduleSettings? schedule)
    {
        if (schedule is null)
        {
            return [];
        }

        EtcdBackupCopySettings? copy = schedule.Copy;
        (string Name, object? Value)[] all =
        [
            ("interval", GoDuration.Format(schedule.Interval)),
            ("timeOfDay", schedule.TimeOfDay),
            ("keepLast", schedule.KeepLast),
            ("keepDaily", schedule.KeepDaily),
            ("pruneDailyOnLowDisk", schedule.PruneDailyOnLowDisk ? "true" : null),
            ("keepWeekly", schedule.KeepWeekly),
            ("copy.command", copy?.Command),
            ("copy.credentialsFile", copy?.CredentialsFile),
            ("copy.timeout", copy is null ? null : GoDuration.Format(copy.Timeout)),
            ("copy.encryptionCertificate", copy?.EncryptionCertificate is null ? null : "set"),
            ("copy.allowUnencrypted", copy is { AllowUnencrypted: true } ? "true" : null),
        ];
        return [.. all.Where(s => s.Value is not (null or 0)).Select(s => $"backupSchedule.{s.Name}: {s.Value}")];
    }
}
