using System.Diagnostics;
using System.Security.Cryptography;
using EtcdHa.Core.Tests.Cluster.Etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Net.Client;
using Mvccpb;

namespace EtcdHa.Core.Tests.Documents.Snapshots;

/// <summary>One real etcd without TLS, on a data directory of the test. It commits its database after every write.</summary>
internal sealed class PlainEtcd : IDisposable
{
    private readonly string _program;
    private readonly string _url;
    private readonly Process _process;
    private readonly GrpcChannel _channel;

    public PlainEtcd(string program, string directory)
    {
        string host = $"http://127.251.{RandomNumberGenerator.GetInt32(250)}.{RandomNumberGenerator.GetInt32(2, 250)}";
        _program = program;
        _url = host + ":2379";
        _process = Process.Start(
            "timeout",
            [
                "600", program, $"--data-dir={directory}", $"--listen-client-urls={_url}", $"--advertise-client-urls={_url}",
                $"--listen-peer-urls={host}:2380", "--backend-batch-limit=1", "--unsafe-no-fsync", "--logger=zap", "--log-level=fatal",
            ]);
        _channel = GrpcChannel.ForAddress(
            _url,
            new() { MaxReceiveMessageSize = null, HttpHandler = new SocketsHttpHandler { UseProxy = false }, DisposeHttpClient = true });
        Ctl("endpoint", "status");
    }

    public KV.KVClient Kv => new(_channel);

    public Lease.LeaseClient Leases => new(_channel);

    public static string ProgramOf(string version)
    {
        Tier.RequireIntegration();
        string? program = version == "3.4" ? TestEtcdCluster.EtcdPath : TestEtcdCluster.NewestEtcdPath;
        Assert.SkipWhen(program is null || !OperatingSystem.IsLinux(), "Set ETCDHA_TEST_ETCD and ETCDHA_TEST_NEWEST_ETCD.");
        return program;
    }

    public static string Run(string program, params string[] arguments)
    {
        using Process process =
            Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        string output = process.StandardOutput.ReadToEnd() + process.StandardError.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, output);
        return output;
    }

    /// <summary>Restores a snapshot with etcd's own tool, which verifies its checksum and all its pages.</summary>
    public static PlainEtcd Restore(string program, string snapshot, string directory)
    {
        bool hasUtility = File.Exists(program + "utl");
        string tool = program + (hasUtility ? "utl" : "ctl");
        string[] bump = hasUtility ? ["--bump-revision=1000", "--mark-compacted"] : [];
        Run(tool, "snapshot", "status", snapshot);
        Run(tool, ["snapshot", "restore", snapshot, $"--data-dir={directory}", .. bump]);
        return new(program, directory);
    }

    public string Ctl(params string[] arguments)
        => Run(_program + "ctl", [$"--endpoints={_url}", "--dial-timeout=60s", "--command-timeout=60s", .. arguments]);

    public Dictionary<string, KeyValue> ReadAll()
        => Kv.Range(new() { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) }).Kvs
            .ToDictionary(one => one.Key.ToStringUtf8());

    public void Dispose()
    {
        _channel.Dispose();
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
    }
}
