using EtcdHa.Core.Host.ControlPlane;

namespace EtcdHa.Core.Tests.Host.ControlPlane;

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

    [Theory]
    [InlineData(0, 1, null)]
    [InlineData(5, 1, 5)]
    [InlineData(0, 3, 2)]
    [InlineData(5, 3, 2)]
    public async Task A_replaced_kubeconfig_or_a_rotated_certificate_shows_an_earlier_set_up(int kubeconfigDay, int certificates, int? day)
    {
        DateTimeOffset init = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);
        await using TestHost host = await TestHost.CreateAsync();
        Write("/etc/kubernetes/admin.conf", 0);
        Write("/etc/kubernetes/kubelet.conf", kubeconfigDay);
        Write("/var/lib/kubelet/kubeadm-flags.env", 1);
        for (int i = 1; i <= certificates; i++)
        {
            Write($"/var/lib/kubelet/pki/kubelet-client-2023-11-1{i}-00-00-00.pem", i);
        }

        DateTimeOffset? found = await host.Session.QueryAsync(KubeadmSetUp.Query, TestContext.Current.CancellationToken);

        Assert.Equal(day is null ? null : init.AddDays(day.Value), found);

        void Write(string path, int days)
        {
            host.Write(path, "");
            File.SetLastWriteTimeUtc(host[path], init.AddDays(days).UtcDateTime);
        }
    }
}
