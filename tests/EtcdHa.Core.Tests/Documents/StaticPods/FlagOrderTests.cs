using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

/// <summary>The order of different flags means nothing to etcd. The order of one flag's values does, because the last value wins.</summary>
public sealed class FlagOrderTests
{
    private static readonly EtcdTopology Topology = Samples.Guide() with
    {
        ExtraArgs = [new("quota-backend-bytes", "8589934592"), new("log-level", "warn"), new("log-level", "debug")],
    };

    private static readonly string Desired = EtcdManifest.Write(Topology, Topology.Members[0]);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 8)];

    [Theory]
    [InlineData("v1.31.14", true)]
    [InlineData("v1.32.11", true)]
    [InlineData("v1.32.12", false)]
    [InlineData("v1.33.7", true)]
    [InlineData("v1.33.8", false)]
    [InlineData("v1.34.3", true)]
    [InlineData("v1.34.4", false)]
    [InlineData("v1.35.0", true)]
    [InlineData("v1.35.1", false)]
    [InlineData("v1.36.0", false)]
    public void The_patch_release_decides_whether_all_flags_are_sorted(string version, bool isSorted)
    {
        EtcdTopology topology = Samples.Guide(version);
        string[] names = [.. ObservedPod.Read(EtcdManifest.Write(topology, topology.Members[0]))!.Flags.Select(f => f.Name)];

        Assert.Equal(isSorted, names.SequenceEqual(names.Order(StringComparer.Ordinal)));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_manifest_with_its_flags_in_another_order_is_kept(int seed)
    {
        string found = Reordered(Desired, seed);
        string joined = found.Replace("state=new", "state=existing", StringComparison.Ordinal);
        string grown = joined.Replace(",infra2=https://10.0.0.8:2380", "", StringComparison.Ordinal);

        Assert.NotEqual(Desired, found);
        Assert.Equal(found, BootstrapFlags.Keep(Topology, Desired, found));
        Assert.Equal(joined, BootstrapFlags.Keep(Topology, Desired, joined));
        Assert.Equal(grown, BootstrapFlags.Keep(Topology with { ClusterId = "beef" }, Desired, grown));
        Assert.Equal(Desired, BootstrapFlags.Keep(Topology, Desired, grown));
        Assert.True(BootstrapFlags.AreEquivalent(Desired, grown));
    }

    [Fact]
    public void A_reordered_manifest_with_multiline_flags_is_kept()
    {
        EtcdTopology topology = Samples.Guide("v1.34.4") with
        {
            ExtraArgs = [new("cors", "a: " + string.Join(' ', Enumerable.Repeat("word", 40))), new("host-whitelist", "one\n\ntwo")],
        };
        string sorted = EtcdManifest.Write(topology with { KubernetesVersion = "v1.34.3" }, topology.Members[0]);

        Assert.Equal(sorted, BootstrapFlags.Keep(topology, EtcdManifest.Write(topology, topology.Members[0]), sorted));
    }

    [Theory]
    [InlineData("--log-level=warn\n    - --log-level=debug", "--log-level=debug\n    - --log-level=warn")]
    [InlineData("    - --log-level=debug\n", "")]
    [InlineData("--snapshot-count=10000", "--snapshot-count=5")]
    [InlineData("    - --snapshot-count=10000\n", "    - --snapshot-count=10000\n    - --enable-pprof\n")]
    [InlineData("hostNetwork: true", "hostNetwork: false")]
    public void Any_other_difference_replaces_the_manifest_with_the_desired_one(string old, string changed)
    {
        string found = Reordered(Desired.Replace(old, changed, StringComparison.Ordinal), 0);

        Assert.Equal(Desired, BootstrapFlags.Keep(Topology, Desired, found));
        Assert.False(BootstrapFlags.AreEquivalent(Desired, found));
    }

    [Fact]
    public void A_reordered_manifest_with_a_comment_is_kept()
    {
        string found = "# edited\n" + Reordered(Desired, 1);

        Assert.Equal(found, BootstrapFlags.Keep(Topology, Desired, found));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Flag_order_does_not_affect_the_imported_topology(int seed)
    {
        ObservedMember[] members = ManifestImportTests.Members(Desired);
        ObservedMember[] reordered = [.. members.Select((m, i) => m with { Manifest = Reordered(m.Manifest, seed + i) })];

        Assert.Equal(Imported(members), Imported(reordered));

        static string Imported(ObservedMember[] members)
        {
            EtcdTopology topology = ManifestImport.Read(members, new() { ConfiguredVersion = "v1.36.3" }).Topology;
            return TopologyFile.Write(topology with { ExtraArgs = [.. topology.ExtraArgs.OrderBy(a => a.Name, StringComparer.Ordinal)] });
        }
    }

    [Theory]
    [InlineData("v1.34.3", "v1.34.9")]
    [InlineData("v1.34.9", "v1.34.3")]
    public void Import_keeps_the_configured_version_when_another_patch_release_wrote_the_manifests(string configured, string writer)
    {
        EtcdTopology written = Samples.Guide(writer);
        ObservedMember[] members = ManifestImportTests.Members(EtcdManifest.Write(written, written.Members[0]));

        EtcdTopology topology = ManifestImport.Read(members, new() { ConfiguredVersion = configured }).Topology;

        Assert.Equal(configured, topology.KubernetesVersion);
        Assert.Empty(topology.ExtraArgs);
    }

    /// <summary>The manifest with its flags sorted by name (seed 0) or shuffled. The values of a repeated flag keep their order.</summary>
    internal static string Reordered(string manifest, int seed)
    {
        static bool IsFlag(string line) => line.StartsWith("    - --", StringComparison.Ordinal);
        string[] lines = manifest.Split('\n');
        IGrouping<string, string>[] flags =
            [.. lines.Where(IsFlag).GroupBy(line => line.Split('=')[0]).OrderBy(g => g.Key, StringComparer.Ordinal)];
        new Random(seed).Shuffle(seed == 0 ? [] : flags);
        var next = new Queue<string>(flags.SelectMany(g => g));
        return string.Join('\n', lines.Select(line => IsFlag(line) ? next.Dequeue() : line));
    }
}
