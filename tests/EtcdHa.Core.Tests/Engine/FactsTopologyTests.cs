using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Staging;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Ssh.Config;
using Microsoft.Extensions.Time.Testing;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>What the topology in the facts takes from the staged copy. No host answers.</summary>
public sealed class FactsTopologyTests : IAsyncDisposable
{
    private const string Uid = "0b0e7f3c-5a53-4f0e-9d0a-6c1f2f3a4b5c";

    private static readonly EtcdTopology Given = Samples.Guide() with { InitialClusterTokenGenerated = true };

    private static readonly EtcdTopology Staged = Samples.Guide() with
    {
        InitialClusterToken = "staged",
        ClusterId = "beef",
        ClusterUid = Uid,
        CaKeyHost = "infra1",
        ControlPlane = [new("cp1")],
        BackupSchedule = new() { KeepLast = 7 },
    };

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _clock = new();
    private readonly ClusterHosts _hosts = new(NoHost, _ => TestHost.Target);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static FakeSshConnector NoHost => new(_ => throw new EtcdSshException(EtcdError.SshConnectionLost, "fake"));

    private string Staging => _folder["staging"];

    public async ValueTask DisposeAsync()
    {
        await _hosts.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_guard_of_a_restore_sees_the_staged_identity_and_schedule_but_no_other_setting()
    {
        TopologyRecorder.WriteStaged(Staged, Staging);
        ClusterGuard guard = GuardOf(new RestoreRequest(Given.Members));

        await guard.CheckAsync(Token);

        EtcdTopology seen = guard.Facts.Topology;
        Assert.Equal(("staged", "beef", Uid), IdentityOf(seen));
        Assert.Equal((7, null, null), (seen.BackupSchedule?.KeepLast, seen.CaKeyHost, seen.ControlPlane));
    }

    [Fact]
    public async Task After_the_lock_a_guard_sees_a_newly_staged_identity_but_keeps_the_schedule_of_its_command()
    {
        ClusterGuard guard = GuardOf(new(ClusterOperation.Auxiliary, Given.Members));
        await guard.CheckAsync(Token);
        Assert.Equal((null, null, null), IdentityOf(guard.Facts.Topology));

        TopologyRecorder.WriteStaged(Staged, Staging);
        _clock.Advance(TimeSpan.FromMinutes(1));
        await guard.LockedAsync(Token);

        Assert.Equal(("staged", "beef", Uid), IdentityOf(guard.Facts.Topology));
        Assert.Null(guard.Facts.Topology.BackupSchedule);
    }

    [Theory]
    [InlineData("own", null, "StagingTokenMismatch", "beef")]
    [InlineData("staged", "dead", "StagingClusterIdMismatch", "dead")]
    public async Task A_status_reports_a_mismatch_and_takes_only_the_missing_identity(string token, string? id, string error, string seenId)
    {
        TopologyRecorder.WriteStaged(Staged, Staging);

        StatusFacts facts = await StatusOfAsync(Samples.Guide() with { InitialClusterToken = token, ClusterId = id });

        Assert.Equal(error, facts.StagingError?.ErrorId);
        Assert.Equal((token, seenId, Uid), IdentityOf(facts.Topology));
        Assert.Equal((null, null), (facts.Topology.BackupSchedule, facts.Topology.CaKeyHost));
    }

    [Fact]
    public async Task A_status_without_a_mismatch_sees_all_recorded_fields_and_can_name_the_staged_copy()
    {
        TopologyRecorder.WriteStaged(Staged, Staging);

        StatusFacts facts = await StatusOfAsync(Given);

        Assert.Null(facts.StagingError);
        Assert.True(TopologyComparison.AreEqual(Staged, facts.Topology));
        Assert.Equal(new StagingFolder(Staging).TopologyPath, facts.Topology.Path);
    }

    private static (string? Token, string? Id, string? Uid) IdentityOf(EtcdTopology topology)
        => (topology.InitialClusterToken, topology.ClusterId, topology.ClusterUid);

    private ClusterGuard GuardOf(ChangeRequest request) => new(Given, Staging, request, _hosts, new FakeHealth(), 3, _clock);

    private Task<StatusFacts> StatusOfAsync(EtcdTopology topology)
    {
        var reader = new ClusterStatusReader(
            NoHost, new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true)),
            new() { IsThroughSsh = true, Depth = StatusDepth.Members, Limits = FactLimits.Within(HangGuard.Limit) }, TimeProvider.System);
        return reader.ReadFactsAsync(topology, Staging, Token);
    }
}
