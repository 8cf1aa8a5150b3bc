using System.Diagnostics;
using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>
/// A real etcd cluster with mutual TLS on loopback addresses. The binary is <c>$ETCDHA_TEST_ETCD</c> or the <c>etcd</c> on PATH; without
/// one, the test is skipped. A watchdog limits the lifetime of each process, even if the test run crashes.
/// </summary>
internal sealed class TestEtcdCluster : IAsyncDisposable
{
    private const int ClientPort = 2379;
    private static readonly TimeSpan LongestLife = TimeSpan.FromMinutes(15);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("etcdha-test-");
    private readonly List<Process> _processes = [];
    private readonly string _caPath;
    private readonly TestHost? _host;
    private string? _tlsVersion;

    private TestEtcdCluster(TestCa ca, int size, TestHost? host)
    {
        _host = host;
        Ca = ca;
        string net = $"127.{RandomNumberGenerator.GetInt32(16, 250)}.{RandomNumberGenerator.GetInt32(0, 250)}";
        Addresses = [.. Enumerable.Range(2, size).Select(i => $"{net}.{i}")];
        _caPath = Write("ca.crt", ca.Pem);
        Endpoints = [.. Addresses.Select(address => new EtcdEndpoint(new Uri($"https://{address}:{ClientPort}")))];
    }

    public TestCa Ca { get; }

    public IReadOnlyList<string> Addresses { get; }

    public IReadOnlyList<EtcdEndpoint> Endpoints { get; }

    public string DataDirectory(int member) => Path.Join(_directory.FullName, $"infra{member}");

    public int ProcessId(int member) => _processes[member].Id;

    /// <summary>Returns the path of a file such as <c>ca.crt</c>, <c>server0.crt</c> or <c>peer0.key</c>.</summary>
    public string PathOf(string name) => Path.Join(_directory.FullName, name);

    public static string? EtcdPath { get; } = Find("etcd", Environment.GetEnvironmentVariable("ETCDHA_TEST_ETCD"));

    /// <summary>An etcd that has the flags for the TLS version. The lab sets the variable.</summary>
    public static string? NewestEtcdPath { get; } = Environment.GetEnvironmentVariable("ETCDHA_TEST_NEWEST_ETCD") is { Length: > 0 } path
        ? path
        : null;

    public static string? EtcdctlPath { get; } = Find("etcdctl", Path.Join(Path.GetDirectoryName(EtcdPath), "etcdctl"));

    /// <summary>
    /// Starts the members and waits until all are healthy. It does not wait with an expired server certificate, or with a stray member,
    /// which bootstraps its own cluster. The learner joins after the others. Of the test hosts, only the given one sees the processes.
    /// </summary>
    public static async Task<TestEtcdCluster> StartAsync(
        TestCa ca, int size = 3, long? quotaBytes = null, DateTimeOffset? serverNotAfter = null,
        int? strayMember = null, int? learner = null,
        TestHost? host = null, string? tlsVersion = null)
    {
        Tier.RequireIntegration();
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The test cluster needs all of 127.0.0.0/8, which only Linux has.");
        Assert.SkipWhen(EtcdPath is null, "No etcd found: put it on PATH or name it in ETCDHA_TEST_ETCD.");
        Assert.SkipWhen(
            tlsVersion is not null && NewestEtcdPath is null, "Set ETCDHA_TEST_NEWEST_ETCD to the path of etcd 3.5.8 or later.");
        var cluster = new TestEtcdCluster(ca, size, host) { _tlsVersion = tlsVersion };
        try
        {
            int[] initialMembers = [.. Enumerable.Range(0, size).Where(i => i != learner)];
            foreach (int i in initialMembers)
            {
                cluster.StartMember(i, quotaBytes, serverNotAfter, i == strayMember ? [i] : initialMembers);
            }

            if (learner is { } joins)
            {
                await cluster.WaitAsync(rows => initialMembers.All(i => rows[i].Healthy));
                await cluster.EtcdctlAsync(
                    "member", "add", $"infra{joins}", "--learner", $"--peer-urls=https://{cluster.Addresses[joins]}:2380");
                cluster.StartMember(joins, quotaBytes, serverNotAfter, [.. initialMembers, joins], "existing");
            }

            if (serverNotAfter is null && strayMember is null)
            {
                await cluster.WaitAsync(rows => rows.All(row => row.Healthy));
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async Task<EtcdEndpointHealth[]> CheckAllAsync(EtcdClientCredentials credentials, TimeSpan? timeout = null) =>
        await Task.WhenAll(
            Endpoints.Select(endpoint => new EtcdHealthClient().CheckAsync(endpoint, credentials, timeout ?? HangGuard.Limit)));

    /// <summary>Polls the health until the condition holds, and returns those rows.</summary>
    public async Task<EtcdEndpointHealth[]> WaitAsync(Func<EtcdEndpointHealth[], bool> desired)
    {
        EtcdClientCredentials credentials = Ca.Client();
        using var limit = new CancellationTokenSource(HangGuard.Limit);
        EtcdEndpointHealth[] rows;
        do
        {
            await Task.Delay(100);
            rows = await CheckAllAsync(credentials, TimeSpan.FromSeconds(5));
        }
        while (!desired(rows) && !limit.IsCancellationRequested);
        Assert.True(desired(rows), string.Join('\n', rows.Select(EtcdHealthText.Simple)) + "\n" + Log());
        return rows;
    }

    public void Kill(int member)
    {
        _processes[member].Kill(entireProcessTree: true);
        _processes[member].WaitForExit();
    }

    /// <summary>Runs etcdctl against all endpoints, and returns its standard output.</summary>
    public async Task<string> EtcdctlAsync(params string[] arguments)
    {
        Assert.SkipWhen(EtcdctlPath is null, "No etcdctl found beside etcd or on PATH.");
        (string certificate, string key) = Ca.Issue("etcdctl");
        var start = new ProcessStartInfo(EtcdctlPath!) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["ETCDCTL_API"] = "3";
        foreach (string argument in (string[])
        [
            "--endpoints", string.Join(',', Endpoints), "--cacert", _caPath,
            "--cert", Write("etcdctl.crt", certificate), "--key", Write("etcdctl.key", key), .. arguments,
        ])
        {
            start.ArgumentList.Add(argument);
        }

        using Process process = Process.Start(start)!;
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync();
        await errors;
        await process.WaitForExitAsync();
        return output;
    }

    public ValueTask DisposeAsync()
    {
        foreach (Process process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }

        _directory.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    private static string? Find(string name, string? preferred)
    {
        IEnumerable<string> onPath = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Where(directory => directory.Length > 0)
            .Select(directory => Path.Join(directory, name));
        return (string.IsNullOrEmpty(preferred) ? onPath : onPath.Prepend(preferred)).FirstOrDefault(File.Exists);
    }

    private void StartMember(int i, long? quotaBytes, DateTimeOffset? serverNotAfter, int[] members, string state = "new")
    {
        string address = Addresses[i];
        (string certificate, string key) server = Ca.Issue($"infra{i}", [address, "localhost", $"infra{i}.example.com"], serverNotAfter);
        // Local connections come from 127.0.0.1, and etcd checks a peer's source address against its SANs.
        (string certificate, string key) peer = Ca.Issue($"infra{i}", [address, "127.0.0.1"]);
        string client = $"https://{address}:{ClientPort}";
        string peers = $"https://{address}:2380";
        string log = Path.Join(_directory.FullName, $"infra{i}.log");
        // The shell starts a watchdog that outlives a crashed test run, and then replaces itself with etcd.
        string[] command =
        [
            .. _host?.Namespaces.EnterPidNamespace ?? [],
            "/bin/sh", "-c", $"sleep {LongestLife.TotalSeconds:0} && kill -KILL $$ & exec \"$@\" >'{log}' 2>&1", "sh",
            (_tlsVersion is null ? EtcdPath : NewestEtcdPath)!,
            $"--name=infra{i}", $"--data-dir={DataDirectory(i)}",
            $"--listen-client-urls={client}", $"--advertise-client-urls={client}",
            $"--listen-peer-urls={peers}", $"--initial-advertise-peer-urls={peers}",
            $"--initial-cluster={string.Join(',', members.Select(n => $"infra{n}=https://{Addresses[n]}:2380"))}",
            $"--initial-cluster-state={state}",
            "--client-cert-auth=true", $"--trusted-ca-file={_caPath}",
            $"--cert-file={Write($"server{i}.crt", server.certificate)}", $"--key-file={Write($"server{i}.key", server.key)}",
            "--peer-client-cert-auth=true", $"--peer-trusted-ca-file={_caPath}",
            $"--peer-cert-file={Write($"peer{i}.crt", peer.certificate)}", $"--peer-key-file={Write($"peer{i}.key", peer.key)}",
            "--logger=zap", "--log-outputs=stderr", "--unsafe-no-fsync",
            .. _tlsVersion is null ? Array.Empty<string>() : [$"--tls-min-version={_tlsVersion}", $"--tls-max-version={_tlsVersion}"],
            .. quotaBytes is null ? Array.Empty<string>() : [$"--quota-backend-bytes={quotaBytes}"],
        ];
        _processes.Add(Process.Start(command[0], command[1..]));
    }

    private string Write(string name, string text)
    {
        string path = Path.Join(_directory.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }

    private string Log() => string.Join('\n', _directory.EnumerateFiles("*.log")
        .SelectMany(file => File.ReadLines(file.FullName).TakeLast(2)));
}
