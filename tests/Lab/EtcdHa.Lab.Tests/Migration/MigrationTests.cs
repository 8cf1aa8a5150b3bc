using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Runbooks;

namespace EtcdHa.Lab.Tests;

/// <summary>Migrations with the stand-in API server. <see cref="MigrationRunbookTests"/> migrates a real Kubernetes cluster.</summary>
[Collection<OwnCluster>]
public sealed class MigrationTests(OwnClusters clusters)
{
    private const string Move = "T | " + StackedCluster.Move;

    [LabFact]
    public void A_migration_that_cannot_finish_is_refused_before_its_first_change()
    {
        using var cluster = new StackedCluster(clusters.Reset());
        OperatorFolder folder = cluster.Folder;
        string[] before = [.. cluster.Old.Concat(cluster.New).Select(host => host.Fingerprint())];

        folder.Succeed($"{Move} -WhatIf");
        Assert.Equal(EtcdRunOutcome.Unchanged, folder.Succeed($"{Move} -Undo").As<EtcdOperation>().Single().Outcome);
        Assert.Equal("MigrationRefused", folder.ErrorOf("T | Move-EtcdCluster -NewMember infra1=10.0.0.7 -Undo"));
        Assert.Equal("MigrationClientsUnknown", folder.ErrorOf($"{Move} -KnownClient {cluster.Old[1].Address}"));
        using (cluster.New[2].Plant(
            "systemd-run --collect --unit=other-client bash -c 'exec 3<>/dev/tcp/10.0.0.6/2379; sleep 900'; until grep -q ':094B 01 ' /proc/net/tcp; do sleep 0.1; done",
            "systemctl stop other-client"))
        {
            Assert.Equal("MigrationClientsUnknown", folder.ErrorOf(Move));
            folder.Succeed($"{Move} -KnownClient {cluster.New[2].Address} -WhatIf");
        }

        using (cluster.Old[1].Plant("nft add table inet test; nft add chain inet test out '{ type filter hook output priority 0; }'; "
            + "nft add rule inet test out ip daddr 10.0.0.9 tcp dport 2379 drop", "nft delete table inet test"))
        {
            Assert.Equal("PreflightFailed", folder.ErrorOf(Move));
        }

        Assert.Equal(before, cluster.Old.Concat(cluster.New).Select(host => host.Fingerprint()));
        Parallel.ForEach(cluster.Old, host => host.Root("rm /run/configmap.json"));
        Assert.Contains("could not be read", folder.Run(Move).Errors[0].ToString(), StringComparison.Ordinal);
        cluster.Old[0].Root($"sed -i 's|^    - --etcd-servers=.*|&\\n    - --etcd-servers-overrides=/events#https://localhost:2379|' {ApiServer.Manifest}");
        Assert.Contains("--etcd-servers-overrides", folder.Run(Move).Errors[0].ToString(), StringComparison.Ordinal);
    }

    [LabFact]
    [Soak]
    public void An_undo_restores_the_control_plane_even_if_an_old_member_was_already_stopped_and_a_new_one_is_lost()
    {
        using var cluster = new StackedCluster(clusters.Reset());
        OperatorFolder folder = cluster.Folder;
        string configuration = cluster.Configuration;
        string[] manifests = [.. cluster.Old.Select(host => host.Sha256(ApiServer.Manifest))];

        folder.Succeed($"{Move} -KeepOldMembers");
        cluster.RequireApiServersUse(StackedCluster.External);
        Assert.Contains("external:", cluster.Configuration, StringComparison.Ordinal);
        Assert.Equal(EtcdRunOutcome.Unchanged, folder.Succeed($"{Move} -KeepOldMembers").As<EtcdOperation>().Single().Outcome);
        Assert.Equal("MigrationRefused", folder.ErrorOf("T | Move-EtcdCluster -NewMember infra2=10.0.0.8"));
        EtcdFinding finding = Assert.Single(folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single().Findings, f => f.IsProblem);
        Assert.Equal(EtcdFindingId.MigrationUnfinished, finding.Id);

        cluster.Old[1].Root($"mv {MemberData.Manifest} /etc/kubernetes/etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.1; done");
        MemberData.LoseHost(cluster.New[2]);
        folder.Succeed(finding.Actions.Single(action => action.Condition == EtcdActionCondition.ChangeIsUnwanted).Command);

        cluster.RequireApiServersUse(StackedCluster.Local);
        Assert.Equal(manifests, cluster.Old.Select(host => host.Sha256(ApiServer.Manifest)));
        Assert.Equal(configuration, cluster.Configuration);
        RunbookTest.RequireCluster(cluster.Old, "yes");
        Assert.All(cluster.New, host => host.Root($"! pgrep -x etcd && test ! -e {MemberData.Manifest} && test ! -e /var/lib/etcd/member"));
        EtcdClusterStatus undone = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
        Assert.Equal([EtcdFindingId.NoFaultTolerance], undone.Findings.Where(f => f.IsProblem).Select(f => f.Id));

        // A second attempt, in which the operator has already removed an old member.
        folder.Succeed($"{Move} -KeepOldMembers");
        cluster.New[0].Ctl("for try in $(seq 30); do ctl member remove $(ctl member list | grep infra1, | cut -d, -f1) && exit 0; sleep 1; done; exit 1");
        Assert.Equal("MigrationNotUndoable", folder.ErrorOf($"{Move} -Undo"));
        folder.Succeed(finding.Actions[0].Command);

        RunbookTest.RequireCluster(cluster.New, "yes");
        Assert.All(cluster.Old, host => host.Root($"! pgrep -x etcd && test ! -e {MemberData.Manifest} && ls -d /var/lib/etcd.*/member"));
        Assert.All(cluster.New, host => Assert.Contains("--max-wals=7", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));
        Assert.Equal("MigrationNotNeeded", folder.ErrorOf(Move));
        folder.RequireNoDrift();
    }

    [LabFact]
    [Soak]
    public void A_cluster_under_systemd_moves_to_new_hosts_and_its_services_cannot_start_an_empty_cluster()
    {
        var cluster = new HandBuiltCluster(clusters);
        LabHost[] added = [.. LabEnvironment.Hosts(5).Skip(3)];
        using IDisposable units = cluster.RunAsService();
        using OperatorFolder folder = cluster.Import();

        folder.Succeed("T | Move-EtcdCluster -NewMember infra3=10.0.0.9, infra4=10.0.0.10");

        RunbookTest.RequireCluster(added, "yes");
        Assert.All(cluster.Hosts, host => Assert.Equal(
            "disabled\ninactive", host.Root("systemctl start etcd-member; systemctl is-enabled etcd-member || :; systemctl is-active etcd-member || :")));
        folder.RequireNoDrift();
        folder.Succeed("T | Update-EtcdCertificate");
    }
}
