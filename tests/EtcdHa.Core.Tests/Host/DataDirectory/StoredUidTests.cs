using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.DataDirectory;
using Google.Protobuf;

namespace EtcdHa.Core.Tests.Host.DataDirectory;

[Integration]
public sealed class StoredUidTests
{
    private const string Original = "11111111-1111-1111-1111-111111111111";
    private const string Drill = "22222222-2222-2222-2222-222222222222";

    // The revision 10 is stored as a line feed.
    [Theory]
    [InlineData(10, 22120243700001, Drill)]
    [InlineData(22120243700001, 10, Original)]
    public async Task The_UID_with_the_highest_revision_counts(long ofOriginal, long ofDrill, string expected)
        => Assert.Equal(expected, await ReadAsync([.. Entry(Drill, ofDrill), .. Entry(Original, ofOriginal)]));

    [Fact]
    public async Task The_UID_is_unknown_without_an_entry() => Assert.Empty(await ReadAsync([1, 2, 3]));

    [Fact]
    public async Task The_UID_is_unknown_if_the_list_of_entries_is_cut()
        => Assert.Empty(await ReadAsync([.. Enumerable.Range(1, 500).SelectMany(n => Entry(Drill, n)), .. Entry(Original, 501)]));

    private static byte[] Entry(string uid, long revision)
    {
        var entry = new Mvccpb.KeyValue
        {
            Key = ByteString.CopyFromUtf8(ClusterUid.Key),
            CreateRevision = 10,
            ModRevision = revision,
            Version = 1,
            Value = ByteString.CopyFromUtf8(uid),
        };
        return [.. entry.ToByteArray(), 0];
    }

    private static async Task<string> ReadAsync(byte[] content)
    {
        await using TestHost host = await TestHost.CreateAsync();
        await File.WriteAllBytesAsync(host["/tmp/db"], content, TestContext.Current.CancellationToken);
        return await host.Session.QueryAsync(StoredUid.Query("/tmp/db"), TestContext.Current.CancellationToken);
    }
}
