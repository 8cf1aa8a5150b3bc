using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Host.Kubelet;
using EtcdHa.Core.Tests.Staging;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>A cluster of test hosts, on which the real scripts run, with a staging folder.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();

    private readonly IReadOnlyList<TestHost> _hosts;
    private readonly Dictionary<string, HostProcess> _etcds = [];
    private readonly CancellationTokenSource _stopping = new();
    private Task _kubelets = Task.CompletedTask;

    private TestCluster(IReadOnlyList<TestHost> hosts)
    {
        _hosts = hosts;

        // Each restart starts a new process, which is younger than the files placed before it. The process exits with the test.
        foreach (TestHost host in hosts)
        {
            host.Unit(active: "activating", sub: "auto-restart", onRestart: $"""
                setsid sh -c 'sleep infinity & wait' kubelet --config={KubeletOptions.DefaultConfigPath} < /dev/null > /dev/null 2>&1 &
                sed -i -e s/^ActiveState=.*/ActiveState=active/ -e s/^SubState=.*/SubState=running/ -e s/^MainPID=.*/MainPID=$!/ $unit
                """);
        }

        Topology = new EtcdTopology
        {
            KubernetesVersion = "v1.36.3",
            Members = [.. hosts.Select((_, i) => new EtcdMember($"infra{i}", $"10.0.0.{6 + i}"))],
            EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256,
            DataDir = $"/var/lib/etcd-{Guid.NewGuid():N}",
            InitialClusterTokenGenerated = true,
        };
        Hosts = Connections();
    }

    /// <summary>The first member's host.</summary>
    public TestHost Host => _hosts[0];

    public TestHost this[string member] => _hosts[Topology.Members.ToList().FindIndex(m => m.Name == member)];

    public EtcdTopology Topology { get; set; }

    public EtcdMember Member => Topology.Members[0];

    /// <summary>Read-only connections.</summary>
    public ClusterHosts Hosts { get; }

    public string StagingPath => _folder["staging"];

    public Dictionary<EtcdMember, Exception> Failures { get; } = [];

    public ConcurrentQueue<string> Warnings { get; } = [];

    public List<string> Notices { get; } = [];

    public List<PlanPrompt> Prompts { get; } = [];

    public RunEvents Events => new() { HostFailed = (member, error) => Failures[member] = error };

    private static OperationSettings Settings { get; } = new()
    {
        KubeletTimeout = TimeSpan.FromSeconds(2),
        HealthTimeout = TimeSpan.FromSeconds(1),
        StabilityPeriod = TimeSpan.Zero,
        RestartTimeout = TimeSpan.FromSeconds(5),
        StopTimeout = TimeSpan.FromSeconds(5),
        PollInterval = TimeSpan.FromMilliseconds(100),
    };

    public static async Task<TestCluster> CreateAsync(int members = 1)
    {
        var hosts = new List<TestHost>();
        for (int i = 0; i < members; i++)
        {
            hosts.Add(await KubeletInstallerTests.WithKubeletAsync());
        }

        return new TestCluster(hosts);
    }

    /// <summary>Connects to the host that has a target's address.</summary>
    public ISshConnector Ssh => new Connector(this);

    public ClusterHosts Connections() => new(
        Ssh,
        member => new ResolvedSshTarget(member.Address, 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(5)));

    /// <summary>Starts a process that looks like a member's etcd, with more flags if given. It replaces the previous process.</summary>
    public void StartEtcd(string member, params string[] more)
    {
        string program = Path.Combine(Host.Root, "etcd");
        if (!File.Exists(program))
        {
            File.CreateSymbolicLink(program, "/usr/bin/dash");
        }

        StopEtcd(member);
        _etcds[member] = this[member].Start(
            [program, "-c", "read -r line; :", "etcd", $"--name={member}", $"--data-dir={Topology.DataDir}", .. more]);
    }

    /// <summary>From now on, restarts a member's etcd whenever its manifest changes, as the kubelet does.</summary>
    /// <param name="restarted">Receives the member names in the order of their restarts.</param>
    public void StartKubelets(List<string> restarted) => _kubelets = Task.Run(async () =>
    {
        Dictionary<string, string> Manifests() => Topology.Members.Select(m => (m.Name, Path: this[m.Name][MemberItems.ManifestPath]))
            .Where(m => File.Exists(m.Path)).ToDictionary(m => m.Name, m => File.ReadAllText(m.Path));
        Dictionary<string, string> before = Manifests();
        while (!_stopping.IsCancellationRequested)
        {
            Dictionary<string, string> now = Manifests();
            foreach (string member in now.Where(m => before.GetValueOrDefault(m.Key) != m.Value).Select(m => m.Key).Order())
            {
                restarted.Add(member);
                StartEtcd(member);
            }

            before = now;
            await Task.Delay(20);
        }
    });

    /// <summary>The members to plan for; null for all.</summary>
    public IReadOnlyList<EtcdMember>? Chosen { get; set; }

    /// <param name="hosts">The default is <see cref="Hosts"/>.</param>
    /// <param name="health">The default is a healthy cluster.</param>
    public ClusterContext Context(ClusterHosts? hosts = null, IEtcdClusterClient? health = null)
        => new(Topology, StagingPath, hosts ?? Hosts, health ?? new FakeHealth()) { Events = Events };

    public PlanRequest Request(EtcdPlanSettings? settings = null)
        => new(Topology, Chosen ?? Topology.Members, StagingPath, settings ?? new());

    public async Task<EtcdPlan?> TryPlanAsync(EtcdPlanSettings? settings = null, IEtcdClusterClient? health = null)
    {
        await using ClusterHosts hosts = Connections();
        return (await new InstallPlanner(Context(hosts, health))
            .PlanAsync(Request(settings), TestContext.Current.CancellationToken)).CompletePlan;
    }

    public async Task<EtcdPlan> PlanAsync(EtcdPlanSettings? settings = null, IEtcdClusterClient? health = null)
    {
        EtcdPlan? plan = await TryPlanAsync(settings, health);
        Assert.Empty(Failures);
        return Assert.IsType<EtcdPlan>(plan);
    }

    /// <summary>
    /// Runs Install-EtcdCluster with the plan's topology. Hosts that fail go to <see cref="Failures"/>; other errors are thrown.
    /// </summary>
    public Task<EtcdOperation> RunAsync(
        EtcdPlan plan, Action<string>? verbose = null, IEtcdClusterClient? health = null,
        bool mayLoseQuorum = false, Action? atPrompt = null,
        CancellationToken cancellationToken = default)
        => RunAsync(
            context => new InstallProcedure(context, Request(plan.Settings) with { Topology = plan.Topology }),
            verbose, health, mayLoseQuorum, atPrompt,
            cancellationToken);

    public async Task<EtcdOperation> RunAsync(
        Func<ClusterContext, Procedure> create,
        Action<string>? verbose = null,
        IEtcdClusterClient? health = null,
        bool mayLoseQuorum = false,
        Action? atPrompt = null, CancellationToken cancellationToken = default)
    {
        await using ClusterHosts hosts = Connections();
        ClusterContext context = Context(hosts, health).WithRun() with
        {
            Settings = Settings with { MayLoseQuorum = mayLoseQuorum },
            Events = new()
            {
                Verbose = verbose ?? (_ => { }),
                Warning = Warnings.Enqueue,
                Notice = Notices.Add,
                Built = cluster => Notices.Add(FirstInstallation.NextSteps(cluster)),
            },
        };
        try
        {
            return (await Runner.RunAsync(
                context, create, ConfirmAsync,
                cancellationToken.CanBeCanceled ? cancellationToken : TestContext.Current.CancellationToken))!;
        }
        catch (ProcedureFailedException e)
        {
            foreach (Failure failure in e.Failures)
            {
                if (failure.Member is null)
                {
                    throw failure.Error;
                }

                Failures[failure.Member] = failure.Error;
            }

            return e.Operation;
        }

        Task<bool> ConfirmAsync(PlanPrompt prompt)
        {
            Prompts.Add(prompt);
            atPrompt?.Invoke();
            return Task.FromResult(true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _kubelets;
        _stopping.Dispose();
        await Hosts.DisposeAsync();
        foreach (string member in _etcds.Keys.ToList())
        {
            StopEtcd(member);
        }

        foreach (TestHost host in _hosts)
        {
            await host.DisposeAsync();
        }

        _folder.Dispose();
    }

    public void StopEtcd(string member)
    {
        if (_etcds.Remove(member, out HostProcess? running))
        {
            running.Dispose();
        }
    }

    private sealed class Connector(TestCluster cluster) : ISshConnector
    {
        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
        {
            EtcdMember member = cluster.Topology.Members.FirstOrDefault(m => m.Address == target.HostName)
                ?? throw new EtcdSshException(EtcdError.SshHostUnreachable, target.HostName, "no route to host");
            return cluster[member.Name].Connector.ConnectAsync(target, cancellationToken);
        }
    }
}
