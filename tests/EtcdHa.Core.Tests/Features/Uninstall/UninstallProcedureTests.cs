using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;

namespace EtcdHa.Core.Tests.Features.Uninstall;

[Integration]
public sealed class UninstallProcedureTests
{
    private const string OldId = "1234567890abcdef";

    [Fact]
    public async Task A_member_that_starts_during_the_prompt_is_not_uninstalled_if_the_quorum_needs_it()
    {
        await using TestCluster cluster = await RunningAsync("infra1", "infra2");
        UninstallRequest request = new([cluster.Member], EndsCluster: false);
        FakeHealth health = new() { Leader = "infra2", IsHealthy = (_, m) => m.Name != "infra1" };
        ClusterContext guarded = await cluster.Context(health: health).GuardedAsync(request);

        EtcdOperation removal = await guarded.RunAsync(
            context => new UninstallProcedure(context, request),
            _ =>
            {
                cluster.StartEtcd("infra0");
                return Task.FromResult(true);
            });

        Assert.Equal(["RemovalBreaksQuorum"], removal.ErrorIds());
        Assert.Equal("manifest", cluster.Host.Read(MemberItems.ManifestPath));
    }

    [Fact]
    public async Task Uninstalling_two_of_three_running_members_is_refused()
    {
        await using TestCluster cluster = await RunningAsync("infra0", "infra1", "infra2");
        EtcdMember[] members = [.. cluster.Topology.Members.Take(2)];
        UninstallRequest request = new(members, EndsCluster: false);
        ClusterContext guarded = await cluster.Context().GuardedAsync(request);

        EtcdOperation removal = await guarded.RunAsync(context => new UninstallProcedure(context, request));

        Assert.Equal(["RemovalBreaksQuorum"], removal.ErrorIds());
        Assert.All(members, member => Assert.Equal("manifest", cluster[member.Name].Read(MemberItems.ManifestPath)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_uninstalled_cluster_is_bootstrapped_again_only_after_the_printed_command(bool hasOnlyStagedCopy)
    {
        await using TestCluster cluster = await RememberedAsync(hasOnlyStagedCopy);
        StagingFolder staging = new(cluster.StagingPath);
        string oldKey = File.ReadAllText(staging.CaKeyPath);
        string notes = Path.Combine(staging.Path, "notes.txt");
        File.WriteAllText(notes, "the operator's");

        await UninstallAsync(cluster);

        Wording.Mentions(Assert.Single(cluster.Notices), $"Uninstall-EtcdCluster '{cluster.Topology.Path}' -ForgetIdentity");
        Assert.Equal("BootstrapRefused", (await Assert.ThrowsAsync<EtcdClusterException>(() => GuardInstallAsync(cluster))).ErrorId);

        EtcdOperation forgotten = await UninstallAsync(cluster, forgets: true);

        Assert.Equal((EtcdRunOutcome.Completed, null), (forgotten.Outcome, forgotten.Topology.ClusterId));
        string kept = Assert.Single(Directory.GetDirectories(Path.GetDirectoryName(staging.Path)!, "staging.*Z"));
        Assert.Equal(oldKey, File.ReadAllText(new StagingFolder(kept).CaKeyPath));
        Assert.Equal(OldId, StagedTopology.Read(kept).ClusterId);
        Assert.Equal((false, true), (staging.HasCertificates, File.Exists(notes)));
        await GuardInstallAsync(cluster);
        Assert.Equal(EtcdRunOutcome.Unchanged, (await UninstallAsync(cluster, forgets: true)).Outcome);

        List<string> started = [];
        cluster.StartKubelets(started);
        Assert.Equal(EtcdRunOutcome.Completed, (await cluster.RunAsync(await cluster.PlanAsync())).Outcome);
        Assert.Equal(["infra0", "infra1", "infra2"], started.Distinct().Order());
        Assert.NotEqual(oldKey, File.ReadAllText(staging.CaKeyPath));
    }

    [Theory]
    [InlineData("/etc/kubernetes/manifests/etcd.yaml")]
    [InlineData("/etc/kubernetes/etcd.yaml.stopped")]
    [InlineData("DATA/member/snap/db")]
    public async Task The_identity_is_kept_while_a_host_has_etcd_or_its_data(string file)
    {
        await using TestCluster cluster = await RememberedAsync();
        await UninstallAsync(cluster);
        file = file.Replace("DATA", cluster.Topology.DataDir, StringComparison.Ordinal);
        cluster["infra1"].Write(file, "kept");

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(() => UninstallAsync(cluster, forgets: true));

        Wording.Mentions(error.Message, "infra1", "-ForgetIdentity");
        Assert.Equal("kept", cluster["infra1"].Read(file));
        Assert.Equal(OldId, TopologyFiles.Load(cluster.Topology.Path!).ClusterId);
        Assert.True(new StagingFolder(cluster.StagingPath).HasCertificates);
    }

    [Fact]
    public async Task A_partial_uninstallation_prints_no_command_and_cannot_forget_the_identity()
    {
        await using TestCluster cluster = await RememberedAsync();
        cluster["infra2"].Install("mv", "case $* in *var/lib/etcd-*) exit 9 ;; esac; exec /usr/bin/mv \"$@\"");

        await UninstallAsync(cluster);
        Assert.Equal(["infra2"], cluster.Failures.Keys.Select(member => member.Name));
        await Assert.ThrowsAnyAsync<EtcdHaException>(() => UninstallAsync(cluster, forgets: true));

        Assert.Empty(cluster.Notices);
        Assert.Equal(OldId, TopologyFiles.Load(cluster.Topology.Path!).ClusterId);
    }

    [Fact]
    public async Task With_an_unreachable_host_no_command_is_printed_and_the_identity_is_kept()
    {
        await using TestCluster cluster = await RememberedAsync();
        EtcdMember[] members = [.. cluster.Topology.Members, cluster.Member with { Name = "down", Address = "192.0.2.1", Ssh = null }];

        await cluster.RunAsync(context => new UninstallProcedure(context, new(members, EndsCluster: true)));
        await Assert.ThrowsAsync<EtcdSshException>(
            () => cluster.RunAsync(context => new UninstallProcedure(context, new(members, EndsCluster: true)) { ForgetsIdentity = true }));

        Assert.Equal(["down"], cluster.Failures.Keys.Select(member => member.Name));
        Assert.Empty(cluster.Notices);
        Assert.Equal(OldId, TopologyFiles.Load(cluster.Topology.Path!).ClusterId);
    }

    [Fact]
    public async Task The_files_of_a_refused_pipeline_are_moved_aside_with_the_identity()
    {
        await using TestCluster cluster = await RememberedAsync();
        await UninstallAsync(cluster);
        cluster["infra1"].Write("/etc/kubernetes/pki/etcd/ca.key", "old");

        await UninstallAsync(cluster, forgets: true);

        Assert.False(File.Exists(cluster["infra1"]["/etc/kubernetes/pki/etcd/ca.key"]));
        Assert.Null(TopologyFiles.Load(cluster.Topology.Path!).ClusterId);
    }

    private static Task<EtcdOperation> UninstallAsync(TestCluster cluster, bool forgets = false) => cluster.RunAsync(
        context => new UninstallProcedure(context, new(cluster.Topology.Members, EndsCluster: true)) { ForgetsIdentity = forgets });

    // Reads the topology again, as the next command does.
    private static async Task GuardInstallAsync(TestCluster cluster)
    {
        cluster.Topology = TopologyResolver.Resolve(TopologyFiles.Load(cluster.Topology.Path!), cluster.StagingPath);
        await using ClusterHosts hosts = cluster.Connections();
        await cluster.Context(hosts).GuardedAsync(new(ClusterOperation.Install, cluster.Topology.Members));
    }

    // A stopped cluster whose identity is in its file and in its staging folder.
    private static async Task<TestCluster> RememberedAsync(bool hasOnlyStagedCopy = false)
    {
        TestCluster cluster = await TestCluster.CreateAsync(3);
        StagingFolder staging = new(cluster.StagingPath);
        string file = hasOnlyStagedCopy ? staging.TopologyPath : staging.Path + "-etcd.yaml";
        cluster.Topology = cluster.Topology with { InitialClusterToken = "old", ClusterId = OldId, Path = file };
        TopologyRecorder.WriteStaged(cluster.Topology, staging.Path);
        TopologyFiles.Export(cluster.Topology, file, withSchema: false, replace: false);
        staging.Files.WriteText(staging.CaKeyPath, "the old key");
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            staging.Files.WriteText(staging.KeyPath(member, "etcd/peer"), "an old key");
            cluster[member.Name].Write(cluster.Topology.DataDir + "/member/snap/db", "data");
        }

        return cluster;
    }

    private static async Task<TestCluster> RunningAsync(params string[] running)
    {
        TestCluster cluster = await TestCluster.CreateAsync(3);
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster[member.Name].Unit();
            cluster[member.Name].Write(MemberItems.ManifestPath, "manifest");
        }

        foreach (string member in running)
        {
            cluster.StartEtcd(member);
        }

        return cluster;
    }
}
