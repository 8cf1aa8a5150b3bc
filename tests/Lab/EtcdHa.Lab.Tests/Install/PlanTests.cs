using System.Collections.Concurrent;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Creates plans for real hosts, installs them, and compares the result.</summary>
[Collection<OwnCluster>]
public sealed class PlanTests(OwnClusters clusters, ITestOutputHelper output) : IDisposable
{
    private readonly LabSession _session = new();

    public void Dispose() => _session.Dispose();

    [LabFact]
    public void A_plan_writes_nothing_and_is_empty_after_the_installation()
    {
        IReadOnlyList<LabHost> hosts = Begin();
        string[] before = Fingerprints(hosts);

        EtcdPlan plan = One<EtcdPlan>("$topology | Get-EtcdPlan -StagingPath $staging");
        int said = _session.HostLines.Count;
        Assert.Empty(_session.Run("$topology | Install-EtcdCluster -StagingPath $staging -WhatIf").RequireNoErrors().Output);

        string shown = string.Join('\n', _session.HostLines.Skip(said));
        Wording.Mentions(shown, plan.Summary, plan.Topology.CertificatesDir, "/etc/kubernetes/manifests/etcd.yaml", "Get-EtcdPlan");
        Wording.Mentions(shown, [.. plan.Steps.Where(step => step.Change == EtcdChange.Updated).Select(step => step.Target)]);
        Assert.Equal(before, Fingerprints(hosts));
        Assert.False(Directory.Exists(_session.Get<string>("staging")[0]));
        Assert.All(plan.Hosts, h => Assert.False(h.IsEtcdRunning));

        EtcdOperation run = One<EtcdOperation>("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false");
        Assert.Equal(EtcdRunOutcome.Completed, run.Outcome);
        RequireHealthy();
        output.WriteLine($"The plan's {plan.Steps.Count} steps took {run.Duration.TotalSeconds:f1} s.");

        string[] there = Fingerprints(hosts);
        string[] processes = [.. hosts.Select(h => h.Processes())];
        EtcdOperation second = One<EtcdOperation>("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false");
        Assert.Equal(EtcdRunOutcome.Unchanged, second.Outcome);
        Assert.All(second.Details.Cast<EtcdEndpointHealth>(), h => Assert.True(h.Healthy, h.Error));
        Assert.Empty(One<EtcdPlan>("$topology | Get-EtcdPlan -StagingPath $staging").Steps);
        Assert.Empty(_session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
        Assert.True(One<bool>("$topology | Compare-EtcdCluster -StagingPath $staging -Quiet"));
        Assert.Equal(there, Fingerprints(hosts));
        Assert.Equal(processes, hosts.Select(h => h.Processes()));
    }

    [LabFact]
    public void A_changed_flag_restarts_one_member_at_a_time()
    {
        IReadOnlyList<LabHost> hosts = Begin();
        Assert.Equal(
            EtcdRunOutcome.Completed,
            One<EtcdOperation>("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false -SkipPreflight").Outcome);
        EtcdTopology changed = One<EtcdPlan>("$topology | Get-EtcdPlan -StagingPath $staging").Topology with
        {
            ExtraArgs = [new EtcdNameValue("quota-backend-bytes", "4294967296")],
        };
        _session.Set("changed", changed);
        Assert.Contains(
            (EtcdDifferenceKind.ManifestFlag, "--quota-backend-bytes", "absent", "4294967296"),
            _session.Run("$changed | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().As<EtcdDifference>()
                .Select(d => (d.Kind, d.Target, d.Actual, d.Expected)));

        EtcdPlan plan = One<EtcdPlan>("$plan = $changed | Get-EtcdPlan -StagingPath $staging; $plan");
        Assert.Equal((3, true), (plan.Steps.Count(s => s.RestartsEtcd), plan.KeepsQuorum));
        Assert.All(
            plan.Steps.Where(s => s.RestartsEtcd),
            s => Assert.Contains("+    - --quota-backend-bytes=4294967296", s.Diff, StringComparison.Ordinal));
        Assert.Equal(hosts.Select(h => h.Name), plan.Steps.Where(s => s.RestartsEtcd).Select(s => s.Member!.Name).Order());
        Assert.All(plan.Hosts, h => Assert.True(h.IsEtcdRunning));
        EtcdEndpointHealth leader = Health(_session).Single(h => h.IsLeader == true);
        string[] before = [.. hosts.Select(h => h.Processes())];

        string staging = _session.Get<string>("staging")[0];
        var down = new ConcurrentBag<int>();
        using var stop = new CancellationTokenSource();
        Task watching = Task.Run(() => Watch(changed, staging, down, stop.Token), TestContext.Current.CancellationToken);
        EtcdOperation run = One<EtcdOperation>(
            """
            $changed | Install-EtcdCluster -StagingPath $staging -Confirm:$false -Verbose 4>&1 | Tee-Object -Variable said |
                Where-Object { $_ -is [EtcdHa.EtcdOperation] }
            """,
            TimeSpan.FromMinutes(5));
        stop.Cancel();
        watching.GetAwaiter().GetResult();

        Assert.Equal(EtcdRunOutcome.Completed, run.Outcome);
        Assert.Contains(
            $" {leader.Member}: ", One<string>("\"$(@($said -like 'Step * is starting: */etcd.yaml')[-1])\""), StringComparison.Ordinal);
        Assert.All(hosts.Zip(before), h => Assert.NotEqual(h.Second, h.First.Processes()));
        Assert.Contains(1, down);
        Assert.True(down.Max() <= 1, $"{down.Max()} members were down at once.");
        output.WriteLine(
            $"Three restarts took {run.Duration.TotalSeconds:f1} s; at {down.Count} looks never more than one member was down.");
        Assert.Empty(_session.Run("$changed | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
    }

    // A host that goes down midway.
    [LabFact]
    public void A_power_cut_during_an_install_gives_a_partial_run_with_quorum_and_the_next_run_finishes_it()
    {
        Begin();
        _session.Set("lab", Environment.GetEnvironmentVariable("ETCDHA_LAB_COMMAND"));

        ScriptResult cut = _session.Run(
            """
            $topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false -Verbose 4>&1 | ForEach-Object {
                if ($_ -is [EtcdHa.EtcdOperation]) { $_ }
                elseif ("$_" -like '*is starting: infra2: Restarted kubelet.service') { $null = & $lab cut infra2 2>&1 }
            }
            """,
            TimeSpan.FromMinutes(6));
        try
        {
            Assert.NotEmpty(cut.Errors);
            Assert.All(cut.Errors, e => Assert.Contains("infra2", e.ToString(), StringComparison.Ordinal));
            Assert.Equal(EtcdRunOutcome.Partial, cut.As<EtcdOperation>().Single().Outcome);
            Assert.True(One<bool>("$topology | Test-EtcdClusterHealth -StagingPath $staging -Member infra0, infra1 -Wait -Quiet"));
        }
        finally
        {
            LabEnvironment.Lab("on", "infra2");
        }

        EtcdOperation again =
            One<EtcdOperation>("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false", TimeSpan.FromMinutes(4));

        Assert.Equal(EtcdRunOutcome.Completed, again.Outcome);
        RequireHealthy();
    }

    private IReadOnlyList<LabHost> Begin()
    {
        string staging = clusters.Reset();
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        _session.Set("hosts", hosts);
        _session.Set("staging", staging);
        _session.Set("key", LabEnvironment.Key);
        _session.Set("knownHosts", LabEnvironment.KnownHosts);
        _session.Run($$"""
            $lab = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY
            $topology = $hosts | New-EtcdMember |
                New-EtcdTopology -SshUser ubuntu -IdentityFile $key -KnownHostsFile $knownHosts {{GuideRun.DefaultTopology}}
            """).RequireNoErrors();
        return hosts;
    }

    // A member counts as down only if its port refuses connections. It can be slow during an election on a busy machine.
    private static void Watch(EtcdTopology topology, string staging, ConcurrentBag<int> down, CancellationToken stop)
    {
        using var session = new LabSession();
        session.Set("topology", topology);
        session.Set("staging", staging);
        while (!stop.IsCancellationRequested)
        {
            down.Add(session.Run("$topology | Test-EtcdClusterHealth -StagingPath $staging -ResponseTimeout 10").As<EtcdEndpointHealth>()
                .Count(h => h.Error.Contains("refused", StringComparison.Ordinal)));
        }
    }

    private static IReadOnlyList<EtcdEndpointHealth> Health(LabSession session)
        => [.. session.Run("$topology | Test-EtcdClusterHealth -StagingPath $staging").RequireNoErrors().As<EtcdEndpointHealth>()];

    private void RequireHealthy()
        => Assert.True(One<bool>("$topology | Test-EtcdClusterHealth -StagingPath $staging -Quiet -Wait -Timeout 90"));

    private T One<T>(string script, TimeSpan? timeout = null) => Assert.Single(_session.Run(script, timeout).RequireNoErrors().As<T>());

    private static string[] Fingerprints(IReadOnlyList<LabHost> hosts) => [.. hosts.Select(h => h.Fingerprint())];
}
