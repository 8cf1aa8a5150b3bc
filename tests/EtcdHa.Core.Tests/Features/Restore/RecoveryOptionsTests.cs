using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host;
using EtcdHa.Core.Tests.Cluster.Diagnosis;

namespace EtcdHa.Core.Tests.Features.Restore;

public sealed class RecoveryOptionsTests
{
    private static readonly ModelHost Wiped = new(Role.Voter, Data.Empty, Pod.Exited);
    private static readonly ModelHost PoweredOff = new(Role.Voter, Data.Own, Pod.Exited, IsReachable: false);

    [Fact]
    public void Fault76_Survivors_and_snapshots_are_listed_with_the_newest_data_first()
    {
        ClusterFacts facts = ModelFacts.Of(new([ModelHost.Healthy, Wiped, Wiped]));
        EtcdSnapshot older = ModelFacts.Snapshot(facts.Topology, "older", 20), newer = ModelFacts.Snapshot(facts.Topology, "newer", 500);
        EtcdSnapshot foreign = newer with { Path = "foreign", Revision = 900, ClusterUid = ModelFacts.OtherUid };

        IReadOnlyList<EtcdRecoveryOption> found = Options(facts with { Snapshots = [new(foreign), new(older), new(newer)] });

        Assert.Equal(
            [(1, "newer"), (2, "infra0"), (3, "older"), (null, "infra1"), (null, "infra2"), (null, "foreign")],
            found.Select(o => (o.Number, o.Source)));
        Assert.Matches(@"\b20\b.*\b500\b", found[2].DataLoss);
        Assert.Equal((EtcdRecoveryMethod.None, ""), (found[^1].Method, found[^1].Command));
    }

    [Fact]
    public void A_survivor_with_an_unreadable_database_comes_last()
    {
        ClusterFacts facts = ModelFacts.Of(new([ModelHost.Healthy, Wiped, Wiped]));

        Assert.Equal(
            ["/prod/backup.db", "infra0"],
            Options(facts with { Hosts = [.. facts.Hosts.Select(h => h with { Position = null })] }).Take(2).Select(o => o.Source));
    }

    [Fact]
    public void A_restore_leaves_out_an_unreachable_host_only_after_the_option_to_start_it()
    {
        IReadOnlyList<EtcdRecoveryOption> found = Options(ModelFacts.Of(new([ModelHost.Healthy, Wiped, PoweredOff])));

        Assert.Equal(
            [(EtcdRecoveryMethod.Stop, "infra1"), (EtcdRecoveryMethod.Start, "infra2")], found.Take(2).Select(o => (o.Method, o.Source)));
        Assert.EndsWith("-FromMember infra0 -ClusterName prod -LostMember infra2", found[2].Command, StringComparison.Ordinal);
    }

    [Fact]
    public void A_restore_needs_Rollback_and_comes_after_the_start_while_a_majority_has_its_data()
    {
        IReadOnlyList<EtcdRecoveryOption> found =
            Options(ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy with { Pod = Pod.Stopped }, Wiped])));

        Assert.Equal(EtcdRecoveryMethod.Start, found[0].Method);
        Assert.All(
            found.Where(o => o.Command.StartsWith("Restore-", StringComparison.Ordinal)),
            o => Wording.Mentions($"{o.Description} {o.Command}", "cannot regain the quorum", "-Rollback"));
    }

    [Fact]
    public void Without_a_majority_of_hosts_the_only_restore_option_is_a_single_member()
    {
        IReadOnlyList<EtcdRecoveryOption> found = Options(ModelFacts.Of(new([ModelHost.Healthy, PoweredOff, PoweredOff])));

        Assert.Equal(EtcdRecoveryMethod.Start, found[0].Method);
        Assert.Contains(
            "-FromMember infra0 -SingleMember",
            Assert.Single(found, o => o.Command.StartsWith("Restore-", StringComparison.Ordinal)).Command,
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_option_that_stops_a_member_with_an_unmounted_disk_has_the_method_Stop()
    {
        ClusterFacts facts = ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, Wiped]));
        HostEtcd unmounted = facts.Hosts[2].Etcd with { MissingMount = new("/var/lib/etcd", "/etc/fstab") };
        facts = facts with { Hosts = [.. facts.Hosts.Take(2), facts.Hosts[2] with { Etcd = unmounted }] };

        IReadOnlyList<EtcdRecoveryOption> found =
            Options(facts.With(facts.View with { Hosts = facts.Hosts.ToDictionary(h => h.Member.Name, h => h.Etcd) }));

        Assert.Equal(
            EtcdRecoveryMethod.Stop, Assert.Single(found, o => o.Command.Contains("Stop-EtcdMember", StringComparison.Ordinal)).Method);
    }

    private static IReadOnlyList<EtcdRecoveryOption> Options(ClusterFacts facts) => RecoveryOptions.Of(facts);
}
