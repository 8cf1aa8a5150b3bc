using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Features.Install;

/// <summary>Which manifest a host gets, given the one that it has.</summary>
[Integration]
public sealed class ManifestDecisionTests
{
    private static readonly EtcdTopology Topology = Samples.Guide("v1.36.3") with { ImageTag = "3.6.8-0" };

    [Fact]
    public async Task A_new_setting_that_etcd_rejects_is_refused_and_the_host_is_unchanged()
    {
        await using TestHost host = await WithManifestAsync(ManifestOf(Topology));
        string before = host.Snapshot();

        string[] arguments =
            ["quota-backend-bytes=8GB", "quota-backend-byte=1", "heartbeat-interval=500", "listen-metrics-urls=https://127.0.0.1:2381"];
        foreach (string argument in arguments)
        {
            EtcdHostException error =
                await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host, TestHost.FirstMember(With(argument))));
            Assert.Equal("EtcdSettingRejected", error.ErrorId);
            Wording.Mentions(error.Message, argument.Split('=')[0]);
        }

        Assert.Equal(before, host.Snapshot());
    }

    [Fact]
    public async Task A_rejected_setting_that_the_host_already_has_does_not_block_another_change()
    {
        await using TestHost host = await WithManifestAsync(ManifestOf(With("enable-pprof=yes")));

        await InstallAsync(host, TestHost.FirstMember(With("enable-pprof=yes", "max-wals=7")));

        Assert.Contains("--max-wals=7", host.Read(MemberItems.ManifestPath), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("3.6.99-0", "flag-of-a-later-release=1")]
    [InlineData("3.6.8-0", "peer-election-timeout=1000")]
    public async Task An_unknown_flag_is_written_if_that_etcd_may_accept_it(string tag, string argument)
    {
        await using TestHost host = await WithManifestAsync(null);

        await InstallAsync(host, TestHost.FirstMember(With(argument) with { ImageTag = tag }));

        Assert.Contains(argument, host.Read(MemberItems.ManifestPath), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_recovery_leaves_out_a_setting_that_etcd_rejects()
    {
        await using TestHost host = await WithManifestAsync(null);

        await InstallAsync(host, TestHost.FirstMember(With("enable-pprof=yes", "max-wals=7")) with { IsRecovery = true });

        Assert.Equal(ManifestOf(With("max-wals=7")), host.Read(MemberItems.ManifestPath));
    }

    [Theory]
    [InlineData(ManifestChange.EtcdVersion, "3.6.13-0")]
    [InlineData(ManifestChange.Bootstrap, "state=existing")]
    [InlineData(ManifestChange.Identity, "3.6.13-0")]
    internal async Task An_edit_by_hand_since_the_plan_is_kept(ManifestChange change, string expected)
    {
        await using TestHost host = await WithManifestAsync(ManifestOf(With("max-wals=7")));

        await InstallAsync(host, Planned(change));

        Wording.Mentions(host.Read(MemberItems.ManifestPath), "--max-wals=7", expected);
    }

    [Theory]
    [InlineData("kind: [", "ManifestNotEditable")]
    [InlineData(null, "MemberNotInstalled")]
    public async Task An_upgrade_refuses_a_manifest_that_was_broken_or_removed_since_the_plan(string? manifest, string errorId)
    {
        await using TestHost host = await WithManifestAsync(manifest);
        string before = host.Snapshot();

        EtcdHostException error =
            await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host, Planned(ManifestChange.EtcdVersion)));

        Assert.Equal((errorId, before), (error.ErrorId, host.Snapshot()));
    }

    private static EtcdTopology With(params string[] arguments)
        => Topology with { ExtraArgs = [.. arguments.Select(argument => new EtcdNameValue(argument))] };

    private static string ManifestOf(EtcdTopology topology) => EtcdManifest.Write(topology, topology.Members[0]);

    private static MemberTarget Planned(ManifestChange change)
        => TestHost.FirstMember(Topology with { ImageTag = "3.6.13-0" }) with { Kept = new(ManifestOf(Topology), change) };

    private static async Task<TestHost> WithManifestAsync(string? manifest)
    {
        TestHost host = await TestHost.CreateAsync();
        if (manifest is not null)
        {
            host.Write(MemberItems.ManifestPath, manifest, "600");
        }

        return host;
    }

    private static Task<EtcdStaticPod> InstallAsync(TestHost host, MemberTarget target) => StaticPodInstaller.InstallAsync(
        host.Session, target, expected: null, EtcdManifestGenerator.Native, new ChangeTools(new OperationLog(_ => { }, _ => { })),
        TestContext.Current.CancellationToken);
}
