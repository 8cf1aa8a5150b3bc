using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>Installs the backup timer, if the topology has a backup schedule.</summary>
internal sealed class BackupTimerPhase : HostPhase
{
    public override EtcdPlanPhase Part => EtcdPlanPhase.BackupTimer;
    public override string Doing => "Installing the backup timer";

    public override IEnumerable<HostQuery> Queries(MemberSite site) => QueryOf(site) is { } query ? [query] : [];

    public override IReadOnlyList<StepChange> Decide(MemberLook look, StagedMemberPlan staged, PhaseFindings findings) => Changes(look);

    public override Task ApplyAsync(HostSession session, MemberSite site, StepTools tools, CancellationToken cancellationToken)
        => BackupTimerInstaller.InstallAsync(session, site.Topology, site.Member, site.Topology.BackupSchedule!, tools, cancellationToken);

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => Changes(host.Look)
        .Where(c => c.Change != EtcdChange.Unchanged)
        .Select(c => host.Row(
            EtcdDifferenceKind.BackupSchedule, c.Path, "the topology's schedule (Register-EtcdBackupSchedule installs it)", c.Reason));

    private static IReadOnlyList<StepChange> Changes(MemberLook look) => QueryOf(look.Site) is { } query ? look.Answer.Of(query) : [];

    private static HostQuery<IReadOnlyList<StepChange>>? QueryOf(MemberSite site)
        => site.Topology.BackupSchedule is { } schedule ? BackupTimerInstaller.Query(site.Topology, site.Member, schedule) : null;
}
