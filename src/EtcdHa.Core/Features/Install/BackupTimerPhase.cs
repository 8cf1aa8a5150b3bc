using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>Installs the backup timer, if the topology has a backup schedule.</summary>
internal sealed class BackupTimerPhase : HostPhase
{
    public override EtcdPlanPhase PlanPhase => EtcdPlanPhase.BackupTimer;
    public override string ProgressText => "Installing the backup timer";

    public override IEnumerable<HostQuery> Queries(MemberTarget target) => QueryOf(target) is { } query ? [query] : [];

    public override IReadOnlyList<StepChange> Decide(MemberFacts facts, StagedMemberPlan staged, PhaseFindings findings) => Changes(facts);

    public override Task ApplyAsync(HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken)
        => BackupTimerInstaller.InstallAsync(
            session, target.Topology, target.Member, target.Topology.BackupSchedule!, tools, cancellationToken);

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => Changes(host.Facts)
        .Where(c => c.Change != EtcdChange.Unchanged)
        .Select(c => host.Row(
            EtcdDifferenceKind.BackupSchedule,
            c.Path,
            "the backup schedule in the topology (install it with Register-EtcdBackupSchedule)",
            c.Reason));

    private static IReadOnlyList<StepChange> Changes(MemberFacts facts) => QueryOf(facts.Target) is { } query ? facts.Answer.Of(query) : [];

    private static HostQuery<IReadOnlyList<StepChange>>? QueryOf(MemberTarget target)
        => target.Topology.BackupSchedule is { } schedule ? BackupTimerInstaller.Query(target.Topology, target.Member, schedule) : null;
}
