using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Tests.Cluster.Etcd;

namespace EtcdHa.Core.Tests.Host.ControlPlane;

/// <summary>Finding the API server of a host, and checking its readiness.</summary>
[Integration]
public sealed class ApiServerFactsTests
{
    [Theory]
    [InlineData("200 OK", true)]
    [InlineData("401 Unauthorized", true)]
    [InlineData("403 Forbidden", false)]
    [InlineData("500 Internal Server Error", false)]
    public async Task An_API_server_is_ready_on_200_and_ready_but_unverified_on_401(string status, bool isReady)
    {
        await using TestHost host = await TestHost.CreateAsync();
        using TestCa ca = new();
        (string pem, string key) = ca.Issue("kube-apiserver", ["10.96.0.1"]);
        using var certificate = X509Certificate2.CreateFromPem(pem, key);
        await using var server = TestListener.Start(async (stream, stop) =>
        {
            await using var tls = new SslStream(stream);
            await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = certificate }, stop);
            using var reader = new StreamReader(tls);
            string found = await reader.ReadLineAsync(stop) == "GET /readyz HTTP/1.1" ? status : "404 Not Found";
            await tls.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {found}\r\n\r\n"), stop);
        });

        bool isUnverified = false;
        string? problem = await ApiServerHealth.ProblemAsync(
            token => host.Connector.ConnectAsync(TestHost.Target, token), new Uri($"https://127.0.0.1:{server.Address.Port}"),
            TestContext.Current.CancellationToken, () => isUnverified = true);

        Assert.Equal(isReady ? null : $"/readyz returned HTTP/1.1 {status}", problem);
        Assert.Equal(status.StartsWith("401", StringComparison.Ordinal), isUnverified);
    }

    [Fact]
    public async Task An_API_server_in_another_network_namespace_is_ignored()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kube-apiserver", "read -r end");
        string program = Path.Combine(host.Shell.Bin, "kube-apiserver");
        using HostProcess own = host.Start(program, "--etcd-servers=https://10.0.0.6:2379");
        using HostProcess tenant = host.Start("unshare", "-n", program, "--etcd-servers=https://tenant:2379");
        await HangGuard.UntilAsync(() => tenant.Name == own.Name);

        ApiServerFacts found = await host.Session.QueryAsync(ApiServerFacts.Query, TestContext.Current.CancellationToken);

        Assert.Contains(found.Processes, p => p.Id == own.Id && p.Servers.SequenceEqual(["https://10.0.0.6:2379"]));
        Assert.DoesNotContain(found.Processes, p => p.Id == tenant.Id);
    }

    [Theory]
    [InlineData(-60, "--v=1", false)]
    [InlineData(60, "--v=1", true)]
    [InlineData(60, "--encryption-provider-config-automatic-reload=true", false)]
    public async Task An_encryption_configuration_that_the_API_server_has_not_read_is_reported(int seconds, string flag, bool isReported)
    {
        const string Configuration = "/etc/kubernetes/enc.yaml";
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kube-apiserver", "read -r end");
        host.Write(Configuration, "");
        File.SetLastWriteTimeUtc(host[Configuration], DateTime.UtcNow.AddSeconds(seconds));
        using HostProcess server
            = host.Start(Path.Combine(host.Shell.Bin, "kube-apiserver"), $"--encryption-provider-config={Configuration}", flag);
        await HangGuard.UntilAsync(() => server.Name == "kube-apiserver");

        ApiServerFacts found = await host.Session.QueryAsync(ApiServerFacts.Query, TestContext.Current.CancellationToken);

        Assert.Equal(isReported ? Configuration : null, found.Processes.Single(p => p.Id == server.Id).NewerEncryptionFile);
    }
}
