using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Staging;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>Real etcd members with the kubeadm guide's paths, each on its own test host, and their staging folder.</summary>
internal sealed class RunningCluster : IAsyncDisposable
{
    public const string Pki = "/etc/kubernetes/pki/";

    private readonly TemporaryFolder _files = new();
    private readonly List<TestHost> _hosts = [];
    private readonly List<HostProcess> _etcds = [];

    private readonly string? _peerHost;
    private readonly string[] _arguments;
    private readonly CancellationTokenSource _stopping = new();
    private Task _kubelets = Task.CompletedTask;

    private RunningCluster(int size, string? peerHost, string[] arguments)
    {
        _peerHost = peerHost;
        _arguments = arguments;
        string net = $"127.{Random.Shared.Next(16, 250)}.{Random.Shared.Next(0, 250)}";

        // A member on loopback has no default SSH target.
        EtcdMember[] members =
            [.. Enumerable.Range(0, size).Select(i => new EtcdMember($"infra{i}", $"{net}.{i + 2}") { Ssh = new($"{net}.{i + 2}") })];
        Topology = Make.Topology(members: members) with
        {
            EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256,
            PeerCertSans = peerHost is null ? [] : [peerHost],
        };
    }

    public EtcdTopology Topology { get; set; }
    public string StagingPath => _files["staging"];
    public StagingFolder Folder => new(StagingPath);
    public List<string> Warnings { get; } = [];
    public Dictionary<string, Exception> Failures { get; } = [];
    public TestHost this[int member] => _hosts[member];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="size">The number of members.</param>
    /// <param name="peerHost">A SAN that etcd requires in every peer certificate; null for none.</param>
    /// <param name="arguments">Extra flags for every etcd.</param>
    public static async Task<RunningCluster> StartAsync(int size = 3, string? peerHost = null, params string[] arguments)
    {
        Tier.RequireIntegration();
        Assert.SkipWhen(TestEtcdCluster.EtcdPath is null, "No etcd found: put it on PATH or name it in ETCDHA_TEST_ETCD.");
        var cluster = new RunningCluster(size, peerHost, arguments);
        await cluster.Folder.Ca.EnsureAsync(cluster.Topology, DateTimeOffset.UtcNow.AddDays(-2), Token);
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            await cluster.StageAsync(member, DateTimeOffset.UtcNow.AddDays(-1));
            TestHost host = await TestHost.CreateAsync();
            cluster._hosts.Add(host);
            cluster.CopyTo(member);
            cluster._etcds.Add(cluster.Start(host, member));
        }

        await cluster.RequireHealthyAsync();
        return cluster;
    }

    /// <summary>Reissues a member's certificates in the staging folder, as of the given time.</summary>
    public Task StageAsync(EtcdMember member, DateTimeOffset now)
        => Folder.Certificates(Topology, member, now).EnsureAsync(CertificateReplacement.All, Token);

    /// <summary>Copies a member's staged files to its host directly, without the module.</summary>
    public void CopyTo(EtcdMember member)
    {
        foreach (string file in KubeadmCertificates.FilesOf(includeCaKey: false))
        {
            _hosts[IndexOf(member)].Write(
                Pki + file,
                File.ReadAllText(Folder.HostFilePath(member, file)),
                file.EndsWith(".key", StringComparison.Ordinal) ? "600" : "644");
        }
    }

    public string SerialOf(int member, string name)
        => CertificateDocument.TryRead(_hosts[member].Read($"{Pki}{name}.crt"), out _)!.SerialNumber;

    public bool IsSameProcess(int member) => !_etcds[member].HasExited;

    /// <summary>Sends a signal to a member's etcd. STOP makes the member hang, and CONT resumes it.</summary>
    public void Signal(int member, string signal) => _etcds[member].Signal(signal);

    /// <summary>Renews certificates as Update-EtcdCertificate does. Host errors go to <see cref="Failures"/>.</summary>
    public async Task<IReadOnlyList<EtcdCertificateRenewal>> RenewAsync(
        TimeSpan? within = null, IReadOnlyList<string>? names = null, int? only = null, CancellationTokenSource? stop = null)
    {
        Failures.Clear();
        Warnings.Clear();
        List<EtcdCertificateRenewal> rows = [];
        await using ClusterHosts hosts = Connections();
        using CertificateRenewal renewal = Renewal(hosts);
        EtcdMember[] members = [.. Topology.Members.Where((_, i) => only is null || i == only)];
        try
        {
            IReadOnlyList<MemberRenewal> found = await renewal.ObserveAsync(members, names ?? KubeadmCertificates.LeafNames, within, Token);
            hosts.Begin(TestHost.RunOf(RunIdentity.ForThisProcess("Update-EtcdCertificate", DateTimeOffset.UtcNow).RunId));
            await renewal.RenewAllAsync([.. found.Where(r => r.Names.Count > 0)], rows.Add, stop?.Token ?? Token);
        }
        catch (HostsFailedException)
        {
            Assert.NotEmpty(Failures);
        }

        return rows;
    }

    /// <summary>Observes the certificates of the first member.</summary>
    public async Task<MemberRenewal> ObserveRenewalAsync()
    {
        await using ClusterHosts hosts = Connections();
        using CertificateRenewal renewal = Renewal(hosts);
        return Assert.Single(await renewal.ObserveAsync([Topology.Members[0]], KubeadmCertificates.LeafNames, null, Token));
    }

    /// <summary>Restarts the first member as Restart-EtcdMember does.</summary>
    public async Task RestartAsync()
    {
        await using ClusterHosts hosts = Connections();
        var quorumGuard = new QuorumGuard(
            Topology, hosts, new FakeHealth(), new OperationSettings(), OperationLog.Silent, TimeProvider.System);
        EtcdMember member = Topology.Members[0];
        await MemberRestart.RunAsync(quorumGuard, await hosts.OpenAsync(member, Token), Topology, member, Token);
    }

    /// <summary>Runs maintenance code with the connections, the client and the quorum guard that a cmdlet would have.</summary>
    public async Task RunMaintenanceAsync(Func<ClusterHosts, EtcdClusterClient, QuorumGuard, RunEvents, Task> maintenance)
    {
        Failures.Clear();
        await using ClusterHosts hosts = Connections();
        await using var health = new EtcdClusterClient(Probe(), hosts, StagingPath, TimeSpan.FromSeconds(5));
        hosts.Begin(TestHost.RunOf(RunIdentity.ForThisProcess("Optimize-EtcdDatabase", DateTimeOffset.UtcNow).RunId));
        var settings = new OperationSettings { StabilityPeriod = TimeSpan.FromSeconds(1), HealthTimeout = TimeSpan.FromSeconds(20) };
        var quorumGuard = new QuorumGuard(Topology, hosts, health, settings, OperationLog.Silent, TimeProvider.System);
        await maintenance(hosts, health, quorumGuard, new RunEvents { HostFailed = (member, error) => Failures[member.Name] = error });
    }

    /// <summary>Stops a member, replaces a value in its database as a bad disk would, and starts the member again.</summary>
    public async Task CorruptAsync(int member, string value, string other)
    {
        string path = _hosts[member]["/var/lib/etcd/member/snap/db"];
        byte[] desired = Encoding.UTF8.GetBytes(value);
        while (TestHost.Run("grep", "-qa", value, path) != 0)
        {
            await Task.Delay(100, Token);
        }

        _etcds[member].Dispose();
        byte[] data = await File.ReadAllBytesAsync(path, Token);
        for (int at = data.AsSpan().IndexOf(desired); at >= 0; at = data.AsSpan().IndexOf(desired))
        {
            Encoding.UTF8.GetBytes(other).CopyTo(data, at);
        }

        await File.WriteAllBytesAsync(path, data, Token);
        _etcds[member] = Start(_hosts[member], Topology.Members[member]);
    }

    /// <summary>Restarts the members with a CA that expired yesterday, so that they accept no client.</summary>
    public async Task ExpireCaAsync()
    {
        DateTimeOffset then = DateTimeOffset.UtcNow.AddDays(-1);
        Directory.Delete(StagingPath, recursive: true);
        await Folder.Ca.EnsureAsync(Topology with { CaCertificateValidityPeriod = TimeSpan.FromHours(1) }, then, Token);
        foreach (EtcdMember member in Topology.Members)
        {
            await StageAsync(member, then);
            CopyTo(member);
            _hosts[IndexOf(member)].Write(MemberItems.ManifestPath, EtcdManifest.Write(Topology, member), "600");
        }

        foreach (HostProcess etcd in _etcds)
        {
            etcd.Kill();
        }

        _kubelets = Task.WhenAll(Enumerable.Range(0, _hosts.Count).Select(RunKubeletAsync));
    }

    /// <summary>Runs a procedure as its cmdlet does.</summary>
    public async Task<EtcdOperation> RunAsync(Func<ClusterContext, Procedure> create, Func<string, Task<bool>>? confirm = null)
    {
        await using ClusterHosts hosts = Connections();
        await using var health = new EtcdClusterClient(Probe(), hosts, StagingPath, TimeSpan.FromSeconds(5));
        return await Context(hosts, health).RunAsync(create, confirm);
    }

    /// <summary>Creates keys and CSRs for a member.</summary>
    public async Task<IReadOnlyList<EtcdCertificateRequest>> RequestAsync(MemberRenewal found)
    {
        await using ClusterHosts hosts = Connections();
        using CertificateRenewal renewal = Renewal(hosts);
        return await renewal.RequestAsync(found, Token);
    }

    /// <summary>Signs a member's CSRs as an external CA would, and imports the certificates.</summary>
    public void Sign(EtcdMember member, string caKey)
    {
        File.WriteAllText(_files["ca.key"], caKey);
        foreach (string name in KubeadmCertificates.LeafNames)
        {
            string signed = _files["signed.crt"];
            Assert.Equal(0, TestHost.Run(
                "openssl", "x509", "-req", "-in", Folder.RequestPath(member, name),
                "-CA", Folder.CaCertificatePath, "-CAkey", _files["ca.key"],
                "-days", "365", "-copy_extensions", "copy", "-out", signed));
            new SignedCertificates(Folder, Topology, signed, DateTimeOffset.UtcNow).Import([member], force: false);
        }
    }

    private CertificateRenewal Renewal(ClusterHosts hosts) => new(Context(hosts, new FakeHealth()));

    private ClusterContext Context(ClusterHosts hosts, IEtcdClusterClient health) => new(Topology, StagingPath, hosts, health)
    {
        Settings = new() { HealthTimeout = TimeSpan.FromSeconds(60), StabilityPeriod = TimeSpan.FromSeconds(1) },
        Events = new() { Warning = Warnings.Add, HostFailed = (member, error) => Failures[member.Name] = error },
        Ssh = new(new Connector(this), Targets),
    };

    private ClusterHosts Connections() => new(
        new Connector(this),
        member => new ResolvedSshTarget(member.Address, 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(30)));

    /// <param name="caKey">The CA key, if the staging folder does not have it.</param>
    public async Task RequireHealthyAsync(string? caKey = null)
    {
        IReadOnlyList<EtcdEndpointHealth> rows = await WaitAsync(rows => rows.All(r => r.Healthy), caKey);
        Assert.All(rows, row => Assert.True(row.Healthy, $"{row.Member}: {row.Error}"));
    }

    /// <summary>Polls the health until the condition holds or the time limit expires, and returns the last rows.</summary>
    public async Task<IReadOnlyList<EtcdEndpointHealth>> WaitAsync(
        Func<IReadOnlyList<EtcdEndpointHealth>, bool> desired, string? caKey = null)
    {
        EtcdClientCredentials client = Client(caKey ?? File.ReadAllText(Folder.CaKeyPath));
        using var limit = new CancellationTokenSource(HangGuard.Limit);
        IReadOnlyList<EtcdEndpointHealth> rows;
        do
        {
            await Task.Delay(100, Token);
            rows = await Probe().CheckAllAsync(Topology, new EtcdAccess(client, TimeSpan.FromSeconds(5)), Token);
        }
        while (!desired(rows) && !limit.IsCancellationRequested);
        return rows;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _kubelets;
        _stopping.Dispose();
        foreach (HostProcess etcd in _etcds)
        {
            etcd.Dispose();
        }

        foreach (TestHost host in _hosts)
        {
            await host.DisposeAsync();
        }

        _files.Dispose();
    }

    private EtcdClientCredentials Client(string caKey)
    {
        using IssuingCa issuer = IssuingCa.Read(File.ReadAllText(Folder.CaCertificatePath), Encoding.UTF8.GetBytes(caKey));
        CertificateProfile profile = KubeadmCertificates.LeafOf(Topology, Topology.Members[0], KubeadmCertificates.HealthcheckClientName);
        using PemWithKey made =
            CertificateFactory.CreateLeaf(profile, issuer, EtcdKeyAlgorithm.EcdsaP256, DateTimeOffset.UtcNow, TimeSpan.FromHours(1));
        return new EtcdClientCredentials(
            File.ReadAllText(Folder.CaCertificatePath), made.Pem, Encoding.UTF8.GetString(made.KeyPem.Span).ToCharArray());
    }

    private static SshTargetResolver Targets => new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true));

    private static HealthProbe Probe() => new(new EtcdHealthClient(), new(null, Targets));

    private int IndexOf(EtcdMember member) => Topology.Members.ToList().FindIndex(m => m.Name == member.Name);

    // Imitates the kubelet: etcd runs only while its manifest exists.
    private async Task RunKubeletAsync(int member)
    {
        while (!_stopping.IsCancellationRequested)
        {
            bool shouldRun = File.Exists(_hosts[member][MemberItems.ManifestPath]);
            if (shouldRun && _etcds[member].HasExited)
            {
                _etcds[member].Dispose();
                _etcds[member] = Start(_hosts[member], Topology.Members[member]);
            }
            else if (!shouldRun && !_etcds[member].HasExited)
            {
                _etcds[member].Kill();
            }

            await Task.Delay(50, CancellationToken.None);
        }
    }

    private HostProcess Start(TestHost host, EtcdMember member)
    {
        string client = $"https://{member.Address}:2379";
        string peers = $"https://{member.Address}:2380";
        string[] arguments =
        [
            "/usr/bin/dash", "-c", $"exec \"$@\" > {host.Root}/etcd.log 2>&1", "sh", TestEtcdCluster.EtcdPath!,
            $"--name={member.Name}", "--data-dir=/var/lib/etcd",
            $"--listen-client-urls={client}", $"--advertise-client-urls={client}",
            $"--listen-peer-urls={peers}", $"--initial-advertise-peer-urls={peers}",
            $"--initial-cluster={string.Join(',', Topology.Members.Select(m => $"{m.Name}=https://{m.Address}:2380"))}",
            "--client-cert-auth=true",
            $"--trusted-ca-file={Pki}etcd/ca.crt",
            $"--cert-file={Pki}etcd/server.crt",
            $"--key-file={Pki}etcd/server.key",
            "--peer-client-cert-auth=true", $"--peer-trusted-ca-file={Pki}etcd/ca.crt",
            $"--peer-cert-file={Pki}etcd/peer.crt", $"--peer-key-file={Pki}etcd/peer.key", "--logger=zap", "--log-outputs=stderr",
            "--unsafe-no-fsync",
            .. _peerHost is null ? [] : new[] { $"--peer-cert-allowed-hostname={_peerHost}" },
            .. _arguments,
        ];
        return host.Start(arguments);
    }

    private sealed class Connector(RunningCluster cluster) : ISshConnector
    {
        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
            => cluster._hosts[cluster.IndexOf(cluster.Topology.Members.First(m => m.Address == target.HostName))].Connector
                .ConnectAsync(target, cancellationToken);
    }
}
