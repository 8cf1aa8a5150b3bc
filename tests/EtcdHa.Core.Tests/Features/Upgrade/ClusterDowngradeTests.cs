using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Upgrade;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Staging;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Target;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace EtcdHa.Core.Tests.Features.Upgrade;

/// <summary>Scripted members that respond like etcd 3.6 during a downgrade to 3.5. Debian has no etcd 3.6.</summary>
[Integration]
public sealed class ClusterDowngradeTests : IAsyncLifetime
{
    private const DowngradeRequest.Types.DowngradeAction Enable = DowngradeRequest.Types.DowngradeAction.Enable;
    private const DowngradeRequest.Types.DowngradeAction Cancel = DowngradeRequest.Types.DowngradeAction.Cancel;

    private static readonly Version Target = new(3, 5, 33);

    private readonly TestCa _ca = new();
    private readonly TemporaryFolder _folder = new();
    private readonly List<ScriptedEtcd> _etcds = [];
    private readonly ConcurrentQueue<(DowngradeRequest.Types.DowngradeAction, string)> _sent = [];
    private readonly int[] _statusQueries = new int[3];
    private EtcdClusterClient? _client;
    private EtcdTopology? _topology;
    private bool _isEnabled;
    private bool _isAnswerLost;
    private int _requestsToIgnore;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private EtcdClusterClient Client => _client ?? throw new InvalidOperationException("InitializeAsync has not run.");

    private EtcdTopology Topology => _topology ?? throw new InvalidOperationException("InitializeAsync has not run.");

    public async ValueTask InitializeAsync()
    {
        for (int i = 0; i < 3; i++)
        {
            int member = i;
            _etcds.Add(await ScriptedEtcd.StartAsync(_ca, new Dictionary<string, object>
            {
                [ScriptedEtcd.Range] = new RangeResponse(),
                [ScriptedEtcd.Alarm] = new AlarmResponse(),
                [ScriptedEtcd.Status] = (Func<byte[], object>)(_ => Status(member)),
                [ScriptedEtcd.Downgrade] = (Func<byte[], object>)Downgrade,
            }));
        }

        _topology = new EtcdTopology
        {
            KubernetesVersion = "v1.36.3",
            Members = [.. _etcds.Select((e, i) => new EtcdMember($"infra{i}", "127.0.0.1") { ClientPort = e.Endpoint.ClientUrl.Port })],
        };
        var staging = new StagingFolder(_folder["staging"]);
        (string certificate, string key) = _ca.Issue("kube-etcd-healthcheck-client");
        Write(staging.CaCertificatePath, _ca.Pem);
        Write(staging.CertificatePath(Topology.Members[0], KubeadmCertificates.HealthcheckClientName), certificate);
        Write(staging.KeyPath(Topology.Members[0], KubeadmCertificates.HealthcheckClientName), key);
        var targets = new SshTargetResolver(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true));
        _client = new EtcdClusterClient(
            new HealthProbe(new EtcdHealthClient(), new(null, targets)), null!, staging.Path, TimeSpan.FromSeconds(20));
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        foreach (ScriptedEtcd etcd in _etcds)
        {
            await etcd.DisposeAsync();
        }

        _folder.Dispose();
        _ca.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_downgrade_is_requested_once_and_awaited_until_every_member_has_the_older_storage_version(bool isAnswerLost)
    {
        _isAnswerLost = isAnswerLost;
        await SetAsync(Target);
        Assert.All(
            await Client.CheckAsync(Topology, Token), row => Assert.Equal(("3.5.0", "3.5.0"), (row.DowngradeTarget, row.StorageVersion)));

        await SetAsync(Target);
        Assert.Equal([(Enable, "3.5")], _sent);
    }

    [Fact]
    public async Task A_downgrade_is_cancelled_once()
    {
        await SetAsync(Target);
        await SetAsync(null);
        await SetAsync(null);

        Assert.All(await Client.CheckAsync(Topology, Token), row => Assert.Null(row.DowngradeTarget));
        Assert.Equal([(Enable, "3.5"), (Cancel, "")], _sent);
    }

    [Fact]
    public async Task A_downgrade_cancellation_that_etcd_accepts_but_ignores_is_sent_again()
    {
        await SetAsync(Target);
        _requestsToIgnore = 1;
        await SetAsync(null, new FastClock());

        Assert.False(_isEnabled);
        Assert.Equal([(Enable, "3.5"), (Cancel, ""), (Cancel, "")], _sent);
    }

    private Task SetAsync(Version? target, TimeProvider? clock = null)
        => ClusterDowngrade.SetAsync(Client, Topology, target, clock ?? TimeProvider.System, Token);

    private static void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    // The members switch to the older storage version one after the other.
    private byte[] Status(int member)
    {
        bool isOld = _isEnabled && ++_statusQueries[member] > member;
        var status = new StatusResponse
        {
            Header = new ResponseHeader { ClusterId = 1, MemberId = (ulong)member + 1, RaftTerm = 2 },
            Version = "3.6.14",
            Leader = 2,
            RaftTerm = 2,
        };
        return [.. status.ToByteArray(), .. EtcdGenerationTests.Newer(isOld ? "3.5.0" : "3.6.0", 2147483648, _isEnabled)];
    }

    private object Downgrade(byte[] request)
    {
        DowngradeRequest requested = DowngradeRequest.Parser.ParseFrom(request);
        _sent.Enqueue((requested.Action, requested.Version));
        if (_isEnabled == (requested.Action == Enable))
        {
            return StatusCode.FailedPrecondition;
        }

        if (_requestsToIgnore-- > 0)
        {
            return new DowngradeResponse { Version = "3.6" };
        }

        _isEnabled = requested.Action == Enable;
        return _isAnswerLost ? StatusCode.Unavailable : new DowngradeResponse { Version = "3.6" };
    }

    private sealed class FastClock : TimeProvider
    {
        // Elapsed time is ticks divided by this frequency, so time passes four times as fast.
        public override long TimestampFrequency => base.TimestampFrequency / 4;
    }
}
