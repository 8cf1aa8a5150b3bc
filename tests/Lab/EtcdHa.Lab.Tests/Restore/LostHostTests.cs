using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>A restore waits only once for the hosts that were declared lost, but still notices their return.</summary>
[Collection<OwnCluster>]
public sealed class LostHostTests(OwnClusters clusters)
{
    private const string Restore =
        "T | Restore-EtcdCluster -FromMember infra0 -SingleMember -LostMember infra1, infra2 -ClusterName \"$(T)\"";

    [LabTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lost_hosts_that_return_with_a_quorum_stop_the_restore_before_it_replaces_data(bool returnAtPrompt)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        string lost = $"{{ {hosts[1].Address}, {hosts[2].Address} }}";
        using IDisposable partition = Firewall.DropBetweenHosts($"ip saddr {hosts[0].Address} ip daddr {lost}");
        IDisposable? outage = Firewall.Drop($"ip daddr {lost}");
        try
        {
            string script = returnAtPrompt
                ? $"{Restore} -Confirm"
                : $"{Restore} 6>&1 | ForEach-Object {{ if (\"$_\" -match 'stop-survivor') {{ $return.Invoke() }} }}";
            folder.Session.Set("return", new Action(Return));
            folder.Session.ConfirmAfter(Return);

            ScriptResult result = folder.Run(script);

            Assert.Null(outage);
            Assert.Contains("ClusterHasQuorum", result.ErrorIds);
            Assert.Equal("member", hosts[0].Root("ls /var/lib/etcd | grep ^member"));
        }
        finally
        {
            Return();
        }

        void Return() => Interlocked.Exchange(ref outage, null)?.Dispose();
    }

    [LabFact]
    public void The_survivor_is_restored_while_the_lost_hosts_drop_all_packets()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        hosts[0].Ctl("ctl put kept yes");
        string lost = $"{{ {hosts[1].Address}, {hosts[2].Address} }}";
        using IDisposable partition = Firewall.DropBetweenHosts($"ip saddr {hosts[0].Address} ip daddr {lost}");
        using IDisposable outage = Firewall.Drop($"ip daddr {lost}");

        folder.Succeed(Restore);

        Assert.Equal("yes", hosts[0].Ctl("ctl get kept --print-value-only"));
    }
}
