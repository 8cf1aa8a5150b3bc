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
        Assert.Equal("MigrationRefused", folder.ErrorOf($"{Move}, infra1=10.0.0.7 -WhatIf"));
        Assert.Equal("MigrationClientsUnknown", folder.ErrorOf($"{Move} -KnownClient {cluster.Old[1].Address}"));
        using (cluster.New[2].Inject(
            "systemd-run --collect --unit=other-client bash -c 'exec 3<>/dev/tcp/10.0.0.6/2379; sleep 900'; "
                + "until grep -q ':094B 01 ' /proc/net/tcp; do sleep 0.1; done",
            "systemctl stop other-client"))
        {
            Assert.Equal("MigrationClientsUnknown", folder.ErrorOf(Move));
            folder.Succeed($"{Move} -KnownClient {cluster.New[2].Address} -WhatIf");
        }

        using (cluster.Old[1].Inject("nft add table inet test; nft add chain inet test out '{ type filter hook output priority 0; }'; "
            + "nft add rule inet test out ip daddr 10.0.0.9 tcp dport 2379 drop", "nft delete table inet test"))
        {
            Assert.Equal("PreflightFailed", folder.ErrorOf(Move));
        }

        Assert.Equal(before, cluster.Old.Concat(cluster.New).Select(host => host.Fingerprint()));
        Parallel.ForEach(cluster.Old, host => host.Root("rm /run/configmap.json"));
        Assert.Contains("could not be read", folder.Run(Move).Errors[0].ToString(), StringComparison.Ordinal);
        cluster.Old[0].Root(
            $"sed -i 's|^    - --etcd-servers=.*|&\\n    - --etcd-servers-overrides=/events#https://localhost:2379|' {ApiServer.Manifest}");
        Assert.Contains("--etcd-servers-overrides", folder.Run(Move).Errors[0].ToString(), StringComparison.Ordinal);
    }

    [LabFact]
    [Integration]
    public void An_undo_restores_the_control_plane_even_with_an_old_member_stopped_and_a_new_member_lost()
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
        using (OperatorFolder refreshed = folder.Copy("-refreshed"))
        {
            refreshed.Succeed("T | Import-EtcdCluster -Refresh");
            Assert.All(
                ["infra2=10.0.0.8", "infra2=10.0.0.8 -Undo", "infra0=10.0.0.6, infra1=10.0.0.7"],
                members => Assert.Equal("MigrationRefused", refreshed.ErrorOf($"T | Move-EtcdCluster -WhatIf -NewMember {members}")));
            refreshed.Succeed($"{Move} -WhatIf");
        }

        using (var imported = OperatorFolder.Import(folder.Path + "-imported"))
        {
            Assert.Equal("OperationUnfinished", imported.ErrorOf("T | Update-EtcdCertificate -WhatIf"));
            imported.Succeed($"{Move} -WhatIf");
        }

        using OperatorFolder stale = folder.Copy("-stale");
        EtcdFinding finding =
            Assert.Single(folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single().Findings, f => f.IsProblem);
        Assert.Equal(EtcdFindingId.MigrationUnfinished, finding.Id);

        cluster.Old[1].Root($"mv {MemberData.Manifest} /etc/kubernetes/etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.1; done");
        Assert.Equal(
            "stopped by Stop-EtcdMember or Move-EtcdCluster",
            folder.Succeed("(T | Get-EtcdMember -Member infra1).Reason").Text().Split(" (")[0]);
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
        cluster.New[0].Ctl(
            "for try in $(seq 30); do ctl member remove $(ctl member list | grep infra1, | cut -d, -f1) && exit 0; sleep 1; done; exit 1");
        Assert.Equal("MigrationNotUndoable", folder.ErrorOf($"{Move} -Undo"));
        folder.Succeed(finding.Actions.Single(action => action.Condition == EtcdActionCondition.MaintenanceIsFinished).Command);
        Assert.Equal(EtcdFindingId.LocalStateStale, stale.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single().Findings[0].Id);

        RunbookTest.RequireCluster(cluster.New, "yes");
        Assert.All(cluster.Old, host => host.Root($"! pgrep -x etcd && test ! -e {MemberData.Manifest} && ls -d /var/lib/etcd.*/member"));
        Assert.All(cluster.New, host => Assert.Contains("--max-wals=7", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));
        Assert.Equal("MigrationNotNeeded", folder.ErrorOf(Move));
        folder.RequireNoDrift();

        const string Client = "/etc/kubernetes/pki/apiserver-etcd-client.crt";
        string[] clients = [.. cluster.Old.Select(host => host.Sha256(Client))];
        folder.Succeed("T | Update-EtcdExternalConfig");
        Assert.Equal(clients, cluster.Old.Select(host => host.Sha256(Client)));
    }

    [LabFact]
    public void A_cluster_under_systemd_moves_to_new_hosts_and_its_services_cannot_start_an_empty_cluster()
    {
        var cluster = new HandBuiltCluster(clusters);
        LabHost[] added = [.. LabEnvironment.Hosts(5).Skip(3)];
        using IDisposable units = cluster.RunAsService();
        using OperatorFolder folder = cluster.Import();

        const string MoveService = "T | Move-EtcdCluster -NewMember infra3=10.0.0.9, infra4=10.0.0.10";
        folder.Succeed($"{MoveService} -KeepOldMembers");
        Assert.All(added, host => Assert.Contains("--max-request-bytes=10485760", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));
        Assert.Contains("unsupported-arch", folder.ImportWarnings, StringComparison.Ordinal);

        using (OperatorFolder refreshed = folder.Copy("-refreshed"))
        {
            // The topology has no tag if the tag is the default of its Kubernetes version.
            Assert.Matches($"^({HandBuiltCluster.OldVersion}-0)?$", refreshed.Succeed($"""
                $new = New-EtcdSshTarget ubuntu@10.0.0.9 -IdentityFile '{LabEnvironment.Key}' -KnownHostsFile '{LabEnvironment.KnownHosts}'
                (Import-EtcdCluster $new -StagingPath ./again).ImageTag
                """).Text());
            refreshed.Succeed($"T | Import-EtcdCluster -Refresh; {MoveService} -WhatIf");
            Assert.Contains("/etc/etcd/server.crt", File.ReadAllText(refreshed.TopologyFile), StringComparison.Ordinal);
            Assert.Equal(
                [EtcdFindingId.MigrationUnfinished],
                refreshed.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single()
                    .Findings.Where(f => f.IsProblem).Select(f => f.Id));
        }

        // The run is killed after it has removed the old members. It waits at the next phase, because systemctl hangs.
        using (cluster.Hosts[0].Inject(
            """
            printf '%s\n' '#!/bin/sh' '[ "$1" != daemon-reload ] || { touch /run/hangs; while [ -e /run/hangs ]; do sleep 0.1; done; }' \
                'exec /usr/bin/systemctl "$@"' > /usr/local/sbin/systemctl; chmod +x /usr/local/sbin/systemctl
            """,
            "rm -f /usr/local/sbin/systemctl /run/hangs"))
        {
            folder.RunAndKill(MoveService, cluster.Hosts[0], "test -e /run/hangs");
        }

        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
        Assert.Equal(
            [EtcdFindingId.MigrationUnfinished],
            status.Findings.Where(f => f.IsProblem && f.Id != EtcdFindingId.HostLocked).Select(f => f.Id));
        folder.Succeed("T | Unlock-EtcdHost -NewMember infra3=10.0.0.9, infra4=10.0.0.10");
        folder.Succeed(status.NextSteps.Single(step => step.Cmdlet == "Move-EtcdCluster").Command);

        RunbookTest.RequireCluster(added, "yes");
        Assert.All(cluster.Hosts, host => Assert.Equal(
            "disabled\ninactive",
            host.Root("systemctl start etcd-member; systemctl is-enabled etcd-member || :; systemctl is-active etcd-member || :")));
        folder.RequireNoDrift();
        folder.Succeed("T | Update-EtcdCertificate");
    }
}
