using EtcdHa.Core.Tests.Host;
using static EtcdHa.EtcdCheckSeverity;

namespace EtcdHa.Core.Tests.Features.Preflight;

/// <summary>Runs the lookups on test hosts. infra1 has a DNS name, and OWN stands for its address.</summary>
[Integration]
public sealed class PreflightNameTests : PreflightTest
{
    [Theory]
    [InlineData("/usr/bin/dash", "OWN\tother ETCD1.test # comment", "exit 2", Passed)]
    [InlineData("/usr/bin/busybox", "fd00::7 etcd1.test\n  OWN etcd1.test", "exit 2", Passed)]
    [InlineData("/usr/bin/dash", "#OWN etcd1.test\nOWN etcd1.test.old # etcd1.test", "exit 2", Error)]
    [InlineData("/usr/bin/bash", "", "echo 'OWN   STREAM etcd1.test'; echo 'OWN   DGRAM'", Passed)]
    [InlineData("/usr/bin/busybox", "", "echo '127.9.9.9 STREAM etcd1.test'", Error)]
    [InlineData("/usr/bin/dash", "", "exec sleep 600", Warning)]
    [InlineData("/usr/bin/dash", "", "exit 127", Warning)]
    public async Task A_name_is_looked_up_in_the_hosts_file_and_then_in_DNS(
        string shell, string hostsFile, string getent, EtcdCheckSeverity expected)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/systemd-socket-activate"), "systemd-socket-activate is not installed");
        await using TestHost peer = await TestHost.CreateAsync(shell);
        await using TestHost named = await TestHost.CreateAsync(shell);
        EtcdTopology cluster = NewCluster();
        cluster = cluster with { Members = [cluster.Members[0], cluster.Members[1] with { DnsName = "etcd1.test" }] };
        string own = cluster.Members[1].Address;
        peer.Write("/etc/hosts", hostsFile.Replace("OWN", own, StringComparison.Ordinal) + "\n");
        string lookup = getent.Replace("OWN", own, StringComparison.Ordinal);
        peer.Install("getent", $"[ \"$1\" = ahosts ] || exec /usr/bin/getent \"$@\"\n{lookup}");
        named.Write("/etc/hosts", "127.0.1.1 etcd1.test\n");

        IReadOnlyList<EtcdHostCheck> rows = await RunAsync(cluster, null, null, Host(cluster, 0, peer), Host(cluster, 1, named));

        EtcdHostCheck row = Assert.Single(Of(rows, EtcdHostCheckKind.DnsName));
        Assert.True(row.Severity == expected, row.ToString());
        Assert.Equal(("infra1", "etcd1.test"), (row.Member.Name, row.Target));
        Assert.All(Of(rows, EtcdHostCheckKind.Reachability), other => Assert.True(other.Severity < Warning, other.Finding));
    }
}
