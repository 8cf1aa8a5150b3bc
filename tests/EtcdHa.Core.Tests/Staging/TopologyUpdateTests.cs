using System.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>A topology file that a person wrote is edited in place.</summary>
public sealed class TopologyUpdateTests : IDisposable
{
    private const string Block = """
        # Production 🚀
        kind: EtcdTopology
        apiVersion: etcdha/v1
        members:   # three racks
            # rack 1
            -   address: '10.0.0.6'   # old disk
                name: a
                ssh: {host: gate, identityFile: [keys/a]}

            # - name: retired
            -   ssh: admin@b
                name: b
                address: 10.0.0.7
            - {name: c, address: 10.0.0.8}  # rack 3
        kubernetesVersion: "v1.30.2"
        kubeadmApiVersion: v1beta3
        clientPort: 2379 # default
        serverCertSANs: []
        extraArgs:
            snapshot-count: 9 # small
            log-level: >-
                warn
        name: prod # no final newline
        """;

    private const string Flow = """
        {"apiVersion": "etcdha/v1", "kind": "EtcdTopology", "kubernetesVersion": "v1.30.2", # Production
         "clientPort": 2379, # default
         "extraArgs": [{"name": "snapshot-count", "value": "9"}],
         "members": [
           {"name": "a", "address": "10.0.0.6", "ssh": {"host": "gate", "identityFile": ["keys/a"]}}, # rack 1
           {"name": "b", "address": "10.0.0.7", "ssh": "admin@b"},
           {"name": "c", "address": "10.0.0.8"}
         ]}
        """;

    private static readonly Func<EtcdTopology, EtcdTopology>[] Changes =
    [
        t => t with { ClusterId = "1234", InitialClusterToken = "new", InitialClusterTokenGenerated = false },
        t => t with { Members = [.. t.Members, new("d", "fd00::9") { ServerCertSans = ["d.example.org"] }] },
        t => t with { Members = [new("first", "10.0.0.1"), .. t.Members] },
        t => t with { Members = [.. t.Members.Where(m => m.Name != "a")] },
        t => t with { Members = [.. t.Members.Where(m => m.Name != "b")] },
        t => t with { Members = [.. t.Members.Where(m => m.Name != "c")] },
        t => t with { Members = [.. t.Members.Select(m => m with { Ssh = null })] },
        t => t with
        {
            Members = [.. t.Members.Select(m => m with { Name = m.Name == "a" ? "a" : m.Name + "2", PeerCertSans = ["x", "::2"] })],
        },
        t => t with { Members = [.. t.Members.Select(m => m.Name == "a" ? m with { Address = m.Address + "0" } : m)] },
        t => t with { KubernetesVersion = "v1.33.13", KubeadmApiVersion = "v1beta4", ImageTag = "3.5.30-0" },
        t => t with { ExtraArgs = [new("a", "1,2"), .. t.ExtraArgs.Skip(1), new("z", "true")] },
        t => t with { ExtraArgs = [.. t.ExtraArgs.Reverse(), .. t.ExtraArgs] },
        t => t with { ExtraArgs = [], Name = null, ServerCertSans = ["etcd.example.org"] },
        t => t with { Ssh = new() { User = "ops", JumpHost = [new("jump") { IdentitiesOnly = true }] } },
    ];

    private readonly TemporaryFolder _folder = new();

    private string Path => _folder["etcd.yaml"];

    public void Dispose() => _folder.Dispose();

    // The test below runs a sample of the pairs. In a soak test, Tier.Sample returns all of them.
    [Soak]
    [Theory]
    [InlineData(Block, "\n")]
    [InlineData(Block, "\r\n")]
    [InlineData(Flow, "\r\n")]
    public void Every_pair_of_changes_keeps_the_layout(string text, string newline)
        => Any_two_changes_together_keep_comments_defaults_relative_paths_and_line_endings(text, newline);

    [Theory]
    [InlineData(Block, "\n")]
    [InlineData(Block, "\r\n")]
    [InlineData(Flow, "\r\n")]
    public void Any_two_changes_together_keep_comments_defaults_relative_paths_and_line_endings(string text, string newline)
    {
        IEnumerable<Func<EtcdTopology, EtcdTopology>> pairs = Changes.SelectMany(first => Changes.Select(second => Combine(first, second)));
        foreach (Func<EtcdTopology, EtcdTopology> change in Tier.Sample(pairs, 11))
        {
            File.WriteAllText(Path, text.ReplaceLineEndings(newline));
            string desired = TopologyFile.Write(change(TopologyFiles.Load(Path)));

            TopologyFiles.Edit(Path, change);

            string edited = File.ReadAllText(Path);
            Assert.Equal(desired, TopologyFile.Write(TopologyFiles.Load(Path)));
            Assert.Equal(edited.ReplaceLineEndings(newline), edited);
            string[] kept = ["# Production", "# rack 1", "2379", "# default"];
            Assert.True(kept.All(edited.Contains), edited);
            Assert.DoesNotContain(_folder.Path, edited, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Only_the_changed_values_are_edited_and_the_byte_order_mark_and_mode_stay()
    {
        File.WriteAllText(Path, Block, Encoding.UTF8);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        TopologyFiles.Edit(Path, t => t with
        {
            ClusterId = "beef",
            Members = [t.Members[0] with { Address = "10.0.0.9" }, t.Members[1] with { Ssh = null }, new("d", "10.0.0.10")],
        });

        string expected = Block.Replace("'10.0.0.6'", "'10.0.0.9'", StringComparison.Ordinal)
            .Replace("ssh: admin@b\n        ", "", StringComparison.Ordinal)
            .Replace("- {name: c, address: 10.0.0.8}  # rack 3", "- name: d\n      address: 10.0.0.10", StringComparison.Ordinal)
            .Replace("\"v1.30.2\"\n", "\"v1.30.2\"\nclusterId: beef\n", StringComparison.Ordinal);
        Assert.Equal("\uFEFF" + expected, Encoding.UTF8.GetString(File.ReadAllBytes(Path)));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path));
        }
    }

    private static Func<EtcdTopology, EtcdTopology> Combine(Func<EtcdTopology, EtcdTopology> first, Func<EtcdTopology, EtcdTopology> second)
        => topology => second(first(topology));
}
