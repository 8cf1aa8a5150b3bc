using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>How a rollback stops the members of a running cluster.</summary>
[Collection<OwnCluster>]
public sealed class ClusterShutdownTests(OwnClusters clusters)
{
    private const string Rollback = "T | Restore-EtcdCluster -BackupPath ./backups -ClusterName \"$(T)\" -Rollback";

    [LabFact]
    public void The_leader_begins_to_stop_while_the_followers_still_wait_for_their_watching_clients()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        (LabHost leader, LabHost[] followers) = Roles(folder);
        foreach (LabHost host in followers.Append(leader))
        {
            host.Root($$"""
                cat > /run/watcher <<'END'
                cd /etc/kubernetes/pki/etcd
                curl -fsSN --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key \
                    -d '{"create_request":{"key":"a2VwdA=="} }' https://{{host.Address}}:2379/v3/watch > /run/watched &
                while [ -e /etc/kubernetes/manifests/etcd.yaml ]; do sleep 0.1; done
                date +%s%N > /run/stopping
                wait
                date +%s%N > /run/unwatched
                END
                setsid sh /run/watcher > /dev/null 2>&1 < /dev/null &
                until grep -qs created /run/watched; do sleep 0.1; done
                """);
        }

        folder.Succeed(Rollback);

        Assert.All(followers, host => Assert.InRange(TimeOf(leader, "stopping"), TimeOf(host, "stopping"), TimeOf(host, "unwatched")));

        static long TimeOf(LabHost host, string file)
            => long.Parse(host.Root($"cat /run/{file}"), System.Globalization.CultureInfo.InvariantCulture);
    }

    [LabFact]
    public void A_follower_that_does_not_stop_keeps_the_quorum_together_with_the_leader()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        (LabHost leader, LabHost[] followers) = Roles(folder);
        using IDisposable frozen = followers[0].Inject("systemctl kill -s STOP kubelet", "systemctl kill -s CONT kubelet");

        Assert.Equal("EtcdStopTimeout", folder.ErrorOf(Rollback));

        Assert.Equal("OK", leader.Ctl("ctl put kept after"));
    }

    private static (LabHost Leader, LabHost[] Followers) Roles(OperatorFolder folder)
    {
        string name = $"{folder.Succeed("(T | Get-EtcdMember | Where-Object Role -eq Leader).Name").Output.Single()}";
        LabHost[] hosts = [.. LabEnvironment.Hosts().Take(3)];
        return (hosts.Single(host => host.Name == name), [.. hosts.Where(host => host.Name != name)]);
    }
}
