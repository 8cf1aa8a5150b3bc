using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Records;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Tests.Cluster.Rules;

// Clusters that kubeadm or systemd manages.
public sealed partial class SafetyRulesTests
{
    [Theory]
    [InlineData(EtcdManager.EtcdHa, null, null)]
    [InlineData(EtcdManager.Kubeadm, null, "ManagedByOtherTool")]
    [InlineData(EtcdManager.Systemd, "ManagedByOtherTool", "ManagedByOtherTool")]
    public void What_an_operation_touches_decides_whether_it_is_left_to_the_other_tool(
        EtcdManager manager, string? ofPod, string? ofInstallation)
    {
        ClusterFacts facts = WithQuorum(Facts(Three with { ManagedBy = manager }));
        IReadOnlyList<EtcdMember> all = Three.Members;
        EtcdMember last = all[2];
        EtcdMember moved = last with { Address = "10.0.1.8" };
        ChangeRequest[] api =
        [
            new(Auxiliary, all), new(Operate, all), new(ScheduleBackups, all), new(Migrate, all), new RemoveMemberRequest(last),
            new RemoveUnknownMemberRequest(all, "9"), new DefragmentRequest(all, IsOffline: false), new KeepDataRequest(all, [], []),
        ];
        ChangeRequest[] pod =
        [
            new StartRequest([last]), new StopRequest([last]), new RestartRequest(all), new DefragmentRequest(all, IsOffline: true),
            new RepairMemberRequest(last, last), new RestoreRequest(all), new RestoreRequest(all) { RollsBack = true },
            new RestoreRequest([last]) { OnlyMember = last.Name, Survivor = last.Name },
        ];
        ChangeRequest[] installation =
        [
            new(Install, all), new(CopyFiles, all), new(ReplaceFiles, all), new(ConfigureKubelet, all), new(ConfigureClients, []),
            new(Upgrade, all), new(RenewCertificates, all), new(RotateCa, all), new AddMemberRequest(all, new("infra3", "10.0.0.9")),
            new ChangeMemberRequest(last, moved), new RepairMemberRequest(last, moved), new RestoreRequest(all) { Original = Three },
            new UninstallRequest([last], EndsCluster: false), new UninstallRequest(all, EndsCluster: true),
        ];

        Assert.All(api, request => Assert.Null(SafetyRules.Refusal(facts, request)));
        Assert.All(pod, request => Assert.Equal(ofPod, SafetyRules.Refusal(facts, request)?.ErrorId));
        Assert.All(installation, request => Assert.Equal(ofInstallation, SafetyRules.Refusal(facts, request)?.ErrorId));
        Assert.Empty(Enum.GetValues<ClusterOperation>().Except(api.Concat(pod).Concat(installation).Select(request => request.Operation)));
    }

    [Fact]
    public void An_unfinished_migration_refuses_everything_that_stops_starts_or_replaces_a_stacked_member()
    {
        EtcdTopology stacked = Three with { ManagedBy = EtcdManager.Kubeadm };
        HostFacts recorded = Host(stacked, 0) with { Operations = [new MigrationRecord(["new0=10.0.1.1"])] };
        ClusterFacts facts = WithQuorum(Facts(stacked, recorded, Host(stacked, 1), Host(stacked, 2)));

        Assert.All(
            [Stop, ClusterOperation.Restore, RepairMember, RemoveMember],
            operation => Assert.Equal("OperationUnfinished", Refusal(facts, operation, 2)));
        Assert.Equal("OperationUnfinished", SafetyRules.Refusal(facts, new RestartRequest(stacked.Members))?.ErrorId);
        Assert.Equal("OperationUnfinished", SafetyRules.CheckOtherTool(facts, new(Install, stacked.Members))?.ErrorId);
        Assert.All([Migrate, Auxiliary, Operate], operation => Assert.Null(Refusal(facts, operation)));
    }

    [Theory]
    [InlineData("", "BootstrapRefused")]
    [InlineData("    - --initial-cluster-state=new\n", "BootstrapRefused")]
    [InlineData("    - --initial-cluster-state=existing\n", null)]
    public void A_manifest_without_a_cluster_state_counts_as_new_and_does_not_block_the_other_nodes(string flag, string? expected)
    {
        EtcdTopology stacked = Three with { ManagedBy = EtcdManager.Kubeadm };
        HostFacts first = Host(stacked with { Members = [stacked.Members[0]] }, 0, clusterId: null);
        string manifest = first.Etcd.Manifest!.Replace("    - --initial-cluster-state=existing\n", flag, StringComparison.Ordinal);
        HostFacts wiped = first with { Etcd = first.Etcd with { All = [], Own = [], Manifest = manifest } };
        ClusterFacts facts = Facts(stacked, wiped, Host(stacked, 1), Host(stacked, 2));

        Assert.Equal(expected, Refusal(facts, Operate, 0));
        Assert.Equal(expected, SafetyRules.CheckOtherTool(facts, new(ConfigureKubelet, [stacked.Members[0]]))?.ErrorId);
        Assert.Null(Refusal(facts, Operate, 2));
    }
}
