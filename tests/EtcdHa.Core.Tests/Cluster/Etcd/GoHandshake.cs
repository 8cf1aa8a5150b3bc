using System.Collections.Concurrent;
using System.Diagnostics;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>
/// Runs a real etcd and etcdctl with the same certificate, so that Go verifies it as both a server and a client certificate.
/// </summary>
internal sealed class GoHandshake : IDisposable
{
    public const string Accepted = ", started, ";

    private readonly List<Process> _processes = [];
    private readonly ConcurrentQueue<string> _lines = new();

    /// <summary>Returns the first output line of either process that shows success or a refusal. A timeout throws.</summary>
    public static async Task<string> VerdictAsync(string address, string ca, string certificate, string key, string folder)
    {
        Tier.RequireIntegration();
        Assert.SkipUnless(OperatingSystem.IsLinux(), "It needs all of 127.0.0.0/8, which only Linux has.");
        Assert.SkipWhen(TestEtcdCluster.EtcdPath is null || TestEtcdCluster.EtcdctlPath is null, "No etcd with an etcdctl found.");
        const string Refused = "x509: ";
        string url = $"https://{address}:2379";
        Directory.CreateDirectory(folder);
        using var both = new GoHandshake();
        both.Start(
            TestEtcdCluster.EtcdPath!,
            $"--data-dir={folder}/data", $"--listen-client-urls={url}", $"--advertise-client-urls={url}",
            $"--listen-peer-urls=http://{address}:2380", "--heartbeat-interval=10", "--election-timeout=50", "--unsafe-no-fsync",
            "--enable-grpc-gateway=false", "--logger=zap",
            "--client-cert-auth", $"--trusted-ca-file={ca}", $"--cert-file={certificate}", $"--key-file={key}");
        await both.FirstLineAsync("serving client traffic", Refused);
        both.Start(
            TestEtcdCluster.EtcdctlPath!, "--debug", "--dial-timeout=1m", "--command-timeout=1m",
            $"--endpoints={url}", $"--cacert={ca}", $"--cert={certificate}", $"--key={key}", "member", "list");
        return await both.FirstLineAsync(Accepted, Refused);
    }

    public void Dispose()
    {
        foreach (Process process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }
    }

    private void Start(params string[] command)
    {
        Process process = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-c", "exec timeout -s KILL 120 \"$@\" 2>&1", "sh", .. command])
            {
                RedirectStandardOutput = true,
            })!;
        _processes.Add(process);
        process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        process.BeginOutputReadLine();
    }

    private async Task<string> FirstLineAsync(params string[] words)
    {
        using var limit = new CancellationTokenSource(HangGuard.Limit);
        while (!limit.IsCancellationRequested)
        {
            if (_lines.FirstOrDefault(line => words.Any(line.Contains)) is { } found)
            {
                return found;
            }

            await Task.Delay(20);
        }

        throw new TimeoutException(string.Join('\n', _lines.TakeLast(10)));
    }
}
