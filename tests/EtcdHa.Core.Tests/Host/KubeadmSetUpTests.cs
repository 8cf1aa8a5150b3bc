using EtcdHa.Core.Host;

namespace EtcdHa.Core.Tests.Host;

[Integration]
public sealed class KubeadmSetUpTests
{
    private const string Rotated = "client-certificate: /var/lib/kubelet/pki/kubelet-client-current.pem";

    [Theory]
    [InlineData(Rotated, true, true)]
    [InlineData("client-certificate-data: AAAA", true, false)]
    [InlineData(Rotated, false, false)]
    public async Task Only_a_node_that_kubeadm_has_finished_has_a_set_up_time(string user, bool hasKubeadm, bool isSetUp)
    {
        DateTimeOffset written = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/kubernetes/admin.conf", "");
        host.Write("/etc/kubernetes/kubelet.conf", $"users:\n- user:\n    {user}\n");
        File.SetLastWriteTimeUtc(host["/etc/kubernetes/kubelet.conf"], written.UtcDateTime);
        if (hasKubeadm)
        {
            host.Write("/var/lib/kubelet/kubeadm-flags.env", "");
        }

        DateTimeOffset? found = await host.Session.QueryAsync(KubeadmSetUp.Query, TestContext.Current.CancellationToken);

        Assert.Equal(isSetUp ? written : null, found);
    }
}
