using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

public sealed class ControllerFindingTests
{
    private static readonly ObjectRestoreRecord Record = new("/prod/night.db", "ada@laptop");

    private static StatusFacts Healthy => ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, ModelHost.Healthy]));

    [Fact]
    public void A_controller_manager_that_is_stopped_for_objects_is_critical_and_can_be_resumed_or_abandoned()
    {
        ControlPlaneCheck host = new("cp1", []) { Stopped = [StoppedControlPlane.ForObjectRestore], ObjectRestore = Record };

        EtcdClusterStatus status = ClusterStatus.Of(Healthy with { ControlPlane = [host] });

        Assert.Equal(EtcdClusterState.AtRisk, status.State);
        Assert.Equal(
            [EtcdActionCondition.RestoreIsWanted, EtcdActionCondition.ChangeIsUnwanted], status.NextSteps.Select(s => s.Condition));
        Assert.Equal(Record.SnapshotPath, status.NextSteps[0].Parameters["BackupPath"]);
    }

    [Fact]
    public void The_record_on_the_members_counts_only_if_the_control_plane_is_unknown()
    {
        StatusFacts imported = Healthy with { Hosts = [.. Healthy.Hosts.Select(host => host with { Operations = [Record] })] };
        StatusFacts known =
            imported with { Topology = imported.Topology with { ControlPlane = [new("cp1")] }, ControlPlane = [new("cp1", [])] };

        Assert.Contains(ClusterStatus.Of(imported).Findings, finding => finding.Id == EtcdFindingId.ObjectRestoreUnfinished);
        Assert.Equal(EtcdClusterState.Ok, ClusterStatus.Of(known).State);
    }

    [Fact]
    public void Controllers_that_a_restore_of_external_etcd_has_left_stopped_are_critical()
    {
        ControlPlaneCheck host = new("cp1", []) { Stopped = [StoppedControlPlane.ForExternalRestore] };

        EtcdClusterStatus status = ClusterStatus.Of(Healthy with { ControlPlane = [host] });

        Assert.Equal(EtcdClusterState.AtRisk, status.State);
        Wording.Mentions(Assert.Single(status.NextSteps).Description, "cp1", StoppedControlPlane.RestoreFolder);
    }
}
