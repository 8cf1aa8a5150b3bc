using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;

namespace EtcdHa.Core.Tests.Features.Certificates;

/// <summary>Inspects the certificate files of a test host, and the certificates that a real etcd serves.</summary>
[Integration]
public sealed class CertificateInspectorTests : IDisposable
{
    private const string Pki = "/etc/kubernetes/pki/";

    private static readonly CertificateReview Review = new(DateTimeOffset.UtcNow, TimeSpan.FromDays(30));

    private readonly TestCa _ca = new();

    public void Dispose() => _ca.Dispose();

    // etcd reads other files than those at the kubeadm guide's paths. This imitates an etcd that was started before a renewal.
    [Fact]
    public async Task A_file_that_differs_from_the_served_certificate_is_reported_with_both_serial_numbers()
    {
        await using TestEtcdCluster etcd = await TestEtcdCluster.StartAsync(_ca, size: 1);
        await using TestHost host = await HostAsync(etcd.Addresses[0]);

        EtcdCertificateStatus[] rows = await InspectAsync(host, TopologyOf(etcd));

        EtcdCertificateStatus file = Of(rows, EtcdCertificateSource.Host, "etcd/server");
        EtcdCertificateStatus served = Of(rows, EtcdCertificateSource.Served, "etcd/server");
        EtcdCertificateFinding finding = Assert.Single(file.Findings);
        Assert.Equal((EtcdCertificateState.ServedMismatch, EtcdCheckSeverity.Warning), (file.State, file.Severity));
        Assert.Contains(file.SerialNumber!, finding.Text, StringComparison.Ordinal);
        Assert.Contains(served.SerialNumber!, finding.Text, StringComparison.Ordinal);
        Assert.Equal(served.SerialNumber, file.ServedSerialNumber);
        Assert.Equal($"https://{etcd.Addresses[0]}:2379", served.Path);
    }

    [Fact]
    public async Task An_expired_peer_certificate_is_detected_while_the_cluster_is_healthy()
    {
        await using TestEtcdCluster etcd = await TestEtcdCluster.StartAsync(_ca);
        (string certificate, string key) = _ca.Issue("infra0", [etcd.Addresses[0], "127.0.0.1"], DateTimeOffset.UtcNow.AddHours(-12));
        File.WriteAllText(etcd.PathOf("peer0.key"), key);
        File.WriteAllText(etcd.PathOf("peer0.crt"), certificate);
        await using TestHost host = await TestHost.CreateAsync();

        EtcdCertificateStatus[] rows = await InspectAsync(host, TopologyOf(etcd));

        Assert.Equal(EtcdCertificateState.Expired, Of(rows, EtcdCertificateSource.Served, "etcd/peer").State);
        Assert.Equal(-1, Of(rows, EtcdCertificateSource.Served, "etcd/peer").DaysLeft);
        EtcdClientCredentials client = _ca.Client();
        Assert.All(await etcd.CheckAllAsync(client), row => Assert.True(row.Healthy, row.Error));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_files_that_etcd_runs_with_are_inspected_and_no_private_key_leaves_the_host(bool directFirst)
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using TestEtcdCluster etcd = await TestEtcdCluster.StartAsync(_ca, size: 1, host: host);
        string key = File.ReadAllText(etcd.PathOf("server0.key")) + "\n";
        File.WriteAllText(etcd.PathOf("server0.crt"), key + File.ReadAllText(etcd.PathOf("server0.crt")) + "\n" + key);

        EtcdCertificateStatus[] rows = await InspectAsync(host, TopologyOf(etcd), directFirst);

        EtcdCertificateStatus server = Of(rows, EtcdCertificateSource.Host, "etcd/server");
        Assert.Equal((etcd.PathOf("server0.crt"), true, 1), (server.Path, server.HasMatchingKey, server.CertificateCount));
        Assert.Equal(Of(rows, EtcdCertificateSource.Served, "etcd/server").SerialNumber, server.SerialNumber);
        Assert.Equal(etcd.PathOf("ca.crt"), Of(rows, EtcdCertificateSource.Host, "etcd/ca").Path);
        Assert.Equal(EtcdCertificateState.Missing, Of(rows, EtcdCertificateSource.Host, "etcd/healthcheck-client").State);
        string answers = string.Concat(host.Traffic.Select(t => Encoding.UTF8.GetString(t.Result!.Output.Span)));
        Assert.Contains("BEGIN CERTIFICATE", answers, StringComparison.Ordinal);
        Assert.DoesNotContain("PRIVATE", answers, StringComparison.Ordinal);
        Assert.DoesNotContain(key.Split('\n')[1], answers, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd/peer.crt", "rm", EtcdCertificateState.Missing)]
    [InlineData("etcd/peer.crt", "truncate -s 0", EtcdCertificateState.Unreadable)]
    [InlineData("etcd/peer.key", "rm", EtcdCertificateState.KeyMismatch)]
    [InlineData("etcd/peer.key", "truncate -s 9", EtcdCertificateState.KeyMismatch)]
    [InlineData("etcd/peer.key", "cp {server}", EtcdCertificateState.KeyMismatch)]
    [InlineData("etcd/peer.key", "chmod 640", EtcdCertificateState.InsecurePermissions)]
    [InlineData("etcd/peer.crt", "chmod 666", EtcdCertificateState.InsecurePermissions)]
    public async Task A_file_problem_is_one_typed_finding_and_a_member_that_is_down_is_NotServed(
        string name, string fault, EtcdCertificateState state)
    {
        await using TestHost host = await HostAsync("127.0.0.1");
        string[] words = fault.Replace("{server}", host[Pki + "etcd/server.key"], StringComparison.Ordinal).Split(' ');
        TestHost.Run(words[0], [.. words[1..], host[Pki + name]]);

        EtcdCertificateStatus[] rows = await InspectAsync(host, TopologyOf("127.0.0.1") with { ClientPort = 1, PeerPort = 2 });

        EtcdCertificateStatus row = Assert.Single(rows, r => r.Source == EtcdCertificateSource.Host && r.State != EtcdCertificateState.Ok);
        EtcdCertificateFinding finding = Assert.Single(row.Findings);
        Assert.Equal((Pki + "etcd/peer.crt", state), (row.Path, finding.State));
        Wording.Approve(finding.Text);
        Assert.Equal(
            ["dial tcp 127.0.0.1:1: connect: connection refused", "dial tcp 127.0.0.1:2: connect: connection refused"],
            rows.Where(r => r.State == EtcdCertificateState.NotServed).Select(r => r.Findings[0].Text));
    }

    [Fact]
    public async Task A_peer_certificate_without_the_source_address_of_its_host_is_reported()
    {
        await using TestHost host = await HostAsync("127.0.0.1");
        host.Install("ip", "echo '10.0.0.7 via 10.9.0.1 dev eth1 src 10.9.0.6 uid 0 '");
        EtcdTopology topology = TopologyOf("127.0.0.1");

        EtcdCertificateStatus[] rows = await InspectAsync(
            host, topology with { Members = [.. topology.Members, new("infra1", "10.0.0.7")], ClientPort = 1, PeerPort = 2 });

        EtcdCertificateFinding finding = Assert.Single(Of(rows, EtcdCertificateSource.Host, "etcd/peer").Findings);
        Assert.Equal(EtcdCertificateState.PeerAddressNotInSan, finding.State);
        Assert.Contains("10.9.0.6", finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_certificate_paths_of_an_API_server_come_from_its_manifest()
    {
        await using TestHost host = await HostAsync("127.0.0.1");
        (string certificate, string key) = _ca.Issue("apiserver", notAfter: DateTimeOffset.UtcNow.AddDays(3.5));
        host.Write("/etc/other/client.pem", certificate);
        host.Write("/etc/other/client-key.pem", key, "600");
        host.Write("/etc/kubernetes/manifests/kube-apiserver.yaml", """
            spec:
              containers:
              - command:
                - kube-apiserver
                - --etcd-servers=https://127.0.0.1:2379
                - --etcd-certfile=/etc/other/client.pem
                - "--etcd-keyfile=/etc/other/client-key.pem"

            """);
        List<EtcdCertificateStatus> rows = [];

        await Inspector(host).InspectApiServerAsync(Place(TopologyOf("127.0.0.1")), TestHost.Target, rows.Add);

        Assert.Equal([Pki + "etcd/ca.crt", "/etc/other/client.pem"], rows.Select(r => r.Path));
        Assert.Equal(
            (EtcdCertificateState.Expiring, EtcdCheckSeverity.Error, 3, true),
            (rows[1].State, rows[1].Severity, rows[1].DaysLeft, rows[1].HasMatchingKey));
    }

    // With TLS 1.2, a member refuses a client without a certificate before the handshake completes.
    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public async Task The_served_certificate_is_read_even_if_the_listener_requires_a_client_certificate(string version)
    {
        (string certificate, string key) = _ca.Issue("infra0");
        string folder = Directory.CreateTempSubdirectory("etcdha-test-").FullName;
        string pem = Path.Join(folder, "server.pem");
        string port = $"{Random.Shared.Next(20000, 30000)}";
        File.WriteAllText(pem, certificate + "\n" + key);
        using Process server = Process.Start(new ProcessStartInfo(
            "openssl",
            ["s_server", "-accept", "127.0.0.1:" + port, "-cert", pem, "-key", pem, "-Verify", "1", "-verify_return_error", version])
        { RedirectStandardOutput = true, RedirectStandardInput = true, RedirectStandardError = true })!;
        try
        {
            while (await server.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken) != "ACCEPT")
            {
            }

            string shown = await ServedCertificate.ReadAsync(
                new EtcdEndpoint(new Uri("https://127.0.0.1:" + port)), null, TestContext.Current.CancellationToken);

            Assert.Equal(certificate, shown.Trim());
        }
        finally
        {
            server.Kill();
            Directory.Delete(folder, recursive: true);
        }
    }

    private static EtcdCertificateStatus Of(EtcdCertificateStatus[] rows, EtcdCertificateSource source, string name)
        => Assert.Single(rows, r => r.Source == source && r.Name == name);

    private static EtcdTopology TopologyOf(TestEtcdCluster etcd) => TopologyOf(etcd.Addresses[0]);

    private static EtcdTopology TopologyOf(string address) => Make.Topology(members: new EtcdMember("infra0", address));

    private static EtcdCertificateStatus Place(EtcdTopology topology)
        => new() { Topology = topology, Member = topology.Members[0], Source = default, Name = "", Path = "" };

    private static CertificateInspector Inspector(TestHost host)
        => new(host.Connector, Review, OperationLog.Silent, TestContext.Current.CancellationToken);

    private static async Task<EtcdCertificateStatus[]> InspectAsync(TestHost host, EtcdTopology topology, bool directFirst = true)
    {
        ConcurrentQueue<EtcdCertificateStatus> rows = [];
        EtcdRoute route = new(host.Connector, new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true)))
        {
            From = directFirst ? null : new("ubuntu@host"),
        };
        await Inspector(host).InspectMemberAsync(Place(topology), () => TestHost.Target, route, rows.Enqueue);
        return [.. rows];
    }

    // A host with valid files at the kubeadm guide's paths.
    private async Task<TestHost> HostAsync(string address)
    {
        TestHost host = await TestHost.CreateAsync();
        host.Write(Pki + "etcd/ca.crt", _ca.Pem);
        foreach (CertificateProfile profile in KubeadmCertificates.LeavesOf(TopologyOf(address), new("infra0", address)))
        {
            string[] names = [.. profile.AlternativeNames.Select(n => n.Value)];
            (string certificate, string key) = _ca.Issue(profile.CommonName, names, DateTimeOffset.UtcNow.AddDays(100));
            host.Write(Pki + profile.CertificateFile, certificate);
            host.Write(Pki + profile.KeyFile, key, "600");
        }

        return host;
    }
}
