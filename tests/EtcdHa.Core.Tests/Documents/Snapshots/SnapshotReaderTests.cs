using System.Security.Cryptography;
using System.Text.Json;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Tests.Documents.Snapshots;

/// <summary>Compares snapshots of real etcd versions with the output of each version's tools and members.</summary>
public sealed class SnapshotReaderTests
{
    public static TheoryData<string> Versions => ["3.4.23", "3.5.16", "3.5.30", "3.6.14", "3.7.0"];

    [Theory, MemberData(nameof(Versions))]
    public void The_result_matches_the_output_of_snapshot_status(string version)
    {
        EtcdSnapshot read = Read(Bytes(version));
        JsonElement status = Json(version, "snapshot-status.json");
        Assert.Equal(EtcdSnapshotIntegrity.Verified, read.Integrity);

        // etcdutl hashkv was run on these snapshots, and it modifies the file.
        Assert.Equal(version is "3.6.14" or "3.7.0" ? [EtcdSnapshotFault.ChecksumOutdated] : [], read.Findings.Select(f => f.Fault));
        Assert.Equal(status.GetProperty("hash").GetUInt32(), read.StatusHash);
        Assert.Equal(status.GetProperty("revision").GetInt64(), read.Revision);
        Assert.Equal(status.GetProperty("totalSize").GetInt64(), read.DatabaseSize);
        Assert.Equal(status.GetProperty("totalKey").GetInt64(), version.StartsWith("3.4", StringComparison.Ordinal)
            || version.StartsWith("3.5", StringComparison.Ordinal) ? read.Entries : read.Keys);
        Assert.Equal(status.TryGetProperty("version", out JsonElement storage) ? storage.GetString() : null, read.StorageVersion);
    }

    [Theory, MemberData(nameof(Versions))]
    public void ReadPosition_returns_the_same_position_as_a_full_read(string version)
    {
        using var file = new MemoryStream(Bytes(version));
        Assert.Equal(DataPosition.Of(Read(Bytes(version))), SnapshotContent.ReadPosition(file, default));
    }

    [Theory, MemberData(nameof(Versions))]
    public void The_data_hash_matches_the_HashKV_of_the_member(string version)
    {
        EtcdSnapshot read = Read(Bytes(version));
        JsonElement member = Json(version, "endpoint-hashkv.json")[0].GetProperty("HashKV");
        Assert.Equal(member.GetProperty("hash").GetUInt32(), read.DataHash);
        Assert.Equal(member.GetProperty("compact_revision").GetInt64(), read.CompactRevision);
    }

    [Fact]
    public void The_entries_that_raised_the_revision_of_a_restored_cluster_are_not_keys()
    {
        EtcdSnapshot read = Read(File.ReadAllBytes(Golden.PathOf("snapshots/restored.db")));
        Assert.Equal((1, 3405318797u), (read.Keys, read.DataHash));
    }

    // 3.4 is omitted: its member was queried for its newest revision, which the snapshot does not contain.
    [Theory, InlineData("3.5.16"), InlineData("3.5.30"), InlineData("3.6.14"), InlineData("3.7.0")]
    public void The_data_hash_matches_the_HashKV_of_the_member_after_a_later_compaction(string version)
    {
        using var file = new MemoryStream(Bytes(version));
        JsonElement member = Json(version, "endpoint-hashkv-after-compact-to-79.json")[0].GetProperty("HashKV");
        uint hash = new KeyHistory(file, 82, 100, default).Hash(member.GetProperty("compact_revision").GetInt64());
        Assert.Equal(member.GetProperty("hash").GetUInt32(), hash);
    }

    [Theory, MemberData(nameof(Versions))]
    public void The_members_term_and_cluster_version_match_those_of_the_source_cluster(string version)
    {
        EtcdSnapshot read = Read(Bytes(version));
        JsonElement status = Json(version, "endpoint-status.json")[0].GetProperty("Status");
        Assert.Equal(
            Json(version, "member-list.json").GetProperty("members").EnumerateArray()
                .Select(m => $"{m.GetProperty("ID").GetUInt64():x} {m.GetProperty("name")} {m.GetProperty("peerURLs")[0]}")
                .Order(StringComparer.Ordinal),
            read.Members.Select(m => $"{m.Id} {m.Name} {m.PeerUrls.Single()}").Order(StringComparer.Ordinal));
        Assert.Equal(status.GetProperty("raftAppliedIndex").GetUInt64(), read.ConsistentIndex);
        Assert.Equal(version == "3.4.23" ? null : status.GetProperty("raftTerm").GetUInt64(), read.Term);
        Assert.Equal(version[..3] + ".0", read.ClusterVersion);
        Assert.Empty(read.Alarms);
        Assert.False(read.IsAuthEnabled);
        Assert.Equal(Convert.ToHexString(SHA256.HashData(Bytes(version))), read.Sha256, ignoreCase: true);
    }

    internal static byte[] Bytes(string version) => File.ReadAllBytes(Golden.PathOf($"snapshots/{version}/snapshot.db"));

    private static EtcdSnapshot Read(byte[] bytes) => SnapshotReader.Read(new MemoryStream(bytes), "/snapshot.db", default);

    // The tools of 3.7 print one line per member.
    private static JsonElement Json(string version, string file)
        => JsonElement.Parse(Golden.Text($"snapshots/{version}/{file}").Split('\n')[0]);
}
