using System.Text;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Core.Tests.Documents.Snapshots;

public sealed class KeyUsageTests
{
    [Theory]
    [InlineData("/registry/pods/default/web", "pods", "default")]
    [InlineData("/registry/pods/default/web.1", "pods", "default")]
    [InlineData("/registry/clusterroles/system:node", "clusterroles", "(cluster-scoped)")]
    [InlineData("/registry/minions/node1.example.com", "nodes", "(cluster-scoped)")]
    [InlineData("/registry/services/specs/kube-system/kube-dns", "services", "kube-system")]
    [InlineData("/registry/services/endpoints/kube-system/kube-dns", "endpoints", "kube-system")]
    [InlineData("/registry/cert-manager.io/certificates/shop/tls", "certificates.cert-manager.io", "shop")]
    [InlineData("/registry/cert-manager.io/clusterissuers/acme", "clusterissuers.cert-manager.io", "(cluster-scoped)")]
    public void A_Kubernetes_key_is_counted_under_its_resource_type_and_namespace(string key, string resource, string name)
        => Assert.Equal(new KeyGroup(resource, name), GroupOf(key));

    [Theory]
    [InlineData("/vault/token/secret", "/vault/")]
    [InlineData("vault/secret", "vault/")]
    [InlineData("secret", "(no prefix)")]
    [InlineData("/secret", "(no prefix)")]
    [InlineData("//secret", "(no prefix)")]
    [InlineData("/", "(no prefix)")]
    [InlineData("/registry/", "/registry/")]
    [InlineData("/registry/secret", "/registry/")]
    [InlineData("/registry/example.com/secret", "/registry/")]
    [InlineData("/abcdefghijklmnopqrstuvwxyz/secret", "/abcdefghijklmnopqrstuvwx.../")]
    public void Another_key_shows_at_most_the_start_of_its_first_segment(string key, string prefix)
        => Assert.Equal(new KeyGroup(prefix, "(not Kubernetes)"), GroupOf(key));

    [Fact]
    public void Control_characters_and_invalid_UTF8_in_a_key_are_replaced()
        => Assert.Equal(new KeyGroup("??2Jpods", "a???b"), GroupOf("/registry/\u001b[2Jpods/a\n\0\u00ffb/web"));

    [Fact]
    public void Old_revisions_are_counted_apart_from_keys_and_the_largest_total_comes_first()
    {
        var usage = new KeyUsage();
        usage.Add("/registry/pods/a/web"u8, 100, isOld: false);
        usage.Add("/registry/pods/b/web"u8, 50, isOld: false);
        usage.Add("/registry/leases/b/lock"u8, 200, isOld: true);
        usage.Add("/registry/leases/b/lock"u8, 10, isOld: false);
        usage.Add("/vault/deleted"u8, 160, isOld: true);

        Assert.Equal(
            [
                "Resource leases 1 10 1 200", "Resource /vault/ 0 0 1 160", "Resource pods 2 150 0 0",
                "Namespace b 2 60 1 200", "Namespace (not Kubernetes) 0 0 1 160", "Namespace a 1 100 0 0",
            ],
            usage.Rows("/a.db").Select(r => $"{r.GroupedBy} {r.Name} {r.Keys} {r.Size} {r.OldRevisions} {r.OldSize}"));
    }

    [Fact]
    public void Names_beyond_the_limit_share_one_row_and_do_not_displace_resource_types()
    {
        const int Count = KeyUsage.MaxNames + 10;
        var usage = new KeyUsage();
        for (int i = 0; i < Count; i++)
        {
            usage.Add(Encoding.ASCII.GetBytes($"/app{i}/key"), 1, isOld: false);
        }

        for (int i = 0; i < Count; i++)
        {
            usage.Add(Encoding.ASCII.GetBytes($"/registry/pods/ns{i}/web"), 1, isOld: false);
        }

        IReadOnlyList<EtcdSnapshotUsage> rows = usage.Rows("/a.db");

        Assert.Equal(KeyUsage.MaxPrefixes + 2, rows.Count(r => r.GroupedBy == EtcdSnapshotGrouping.Resource));
        Assert.Equal(KeyUsage.MaxNames + 1, rows.Count(r => r.GroupedBy == EtcdSnapshotGrouping.Namespace));
        Assert.Equal("pods", rows[0].Name);
        Assert.All(rows.GroupBy(r => r.GroupedBy), group => Assert.Equal(2L * Count, group.Sum(r => r.Keys)));
    }

    [Theory]
    [InlineData("3.4.23/snapshot.db")]
    [InlineData("3.5.30/snapshot.db")]
    [InlineData("3.7.0/snapshot.db")]
    [InlineData("small.db")]
    [InlineData("restored.db")]
    public void Each_grouping_counts_every_key_of_a_real_snapshot_once(string file)
    {
        string path = Golden.PathOf($"snapshots/{file}");
        EtcdSnapshot snapshot = SnapshotVerifier.Read(path, default);

        IReadOnlyList<EtcdSnapshotUsage> rows = SnapshotVerifier.ReadUsage(path, default);

        Assert.All(Enum.GetValues<EtcdSnapshotGrouping>(), grouping =>
        {
            EtcdSnapshotUsage[] group = [.. rows.Where(r => r.GroupedBy == grouping)];
            Assert.Equal(snapshot.Keys!.Value, group.Sum(r => r.Keys));
            Assert.True(group.Sum(r => r.TotalSize) < snapshot.DatabaseSizeInUse);
        });
    }

    [Fact]
    public void The_overwritten_and_deleted_pods_of_a_real_snapshot_are_old_revisions()
    {
        IReadOnlyList<EtcdSnapshotUsage> rows = SnapshotVerifier.ReadUsage(Golden.PathOf("snapshots/3.5.30/snapshot.db"), default);

        EtcdSnapshotUsage pods = Assert.Single(rows, r => r.Name == "pods");
        Assert.True(pods is { Keys: > 0, Size: > 0, OldRevisions: > 0, OldSize: > 0 });
        Assert.Contains(rows, r => r is { GroupedBy: EtcdSnapshotGrouping.Namespace, Name: "ns0" });
    }

    private static KeyGroup GroupOf(string key) => KeyGroup.Of(Encoding.Latin1.GetBytes(key));
}
