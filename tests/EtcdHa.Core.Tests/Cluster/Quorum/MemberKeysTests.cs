using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Staging;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Target;
using Etcdserverpb;
using Google.Protobuf;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

[Integration]
public sealed class MemberKeysTests
{
    private const int Pages = 40;

    [Fact]
    public async Task The_pages_of_a_listing_share_a_connection_and_have_one_revision()
    {
        using TestCa ca = new();
        using TemporaryFolder folder = new();
        List<long> revisions = [];
        await using ScriptedEtcd etcd =
            await ScriptedEtcd.StartAsync(ca, new Dictionary<string, object> { [ScriptedEtcd.Range] = (Func<byte[], object>)NextKey });
        EtcdMember member = new("infra0", "127.0.0.1") { ClientPort = etcd.Endpoint.ClientUrl.Port };
        await using EtcdClusterClient client = ClientOf(ca, new(folder["staging"]), member);
        List<int> keys = [];

        await new MemberKeys(client, new() { KubernetesVersion = "v1.36.3", Members = [member] }, member)
            .ReadAsync((key, _) => keys.Add(key[0]), TestContext.Current.CancellationToken);

        Assert.Equal(Enumerable.Range(1, Pages), keys);
        Assert.Equal([0, 101], revisions.Distinct());

        // A busy machine can need more than the time for which a connection is shared.
        Assert.InRange(etcd.Connections, 1, Pages / 4);

        object NextKey(byte[] bytes)
        {
            RangeRequest request = RangeRequest.Parser.ParseFrom(bytes);
            revisions.Add(request.Revision);
            byte key = (byte)(request.Key[0] + 1);
            return new RangeResponse
            {
                Header = new() { Revision = 100 + key },
                Kvs = { new Mvccpb.KeyValue { Key = ByteString.CopyFrom(key) } },
                More = key < Pages,
            };
        }
    }

    // etcd reports the number of all keys in the range, and visits each of them for that (treeIndex.Revisions in mvcc/index.go).
    [Theory, InlineData(100_000), InlineData(400_000)]
    public async Task The_keys_that_etcd_must_count_grow_no_faster_than_the_keys_that_it_has(int total)
    {
        using TestCa ca = new();
        using TemporaryFolder folder = new();
        (long sent, long counted, long received) = (0, 0, 0);
        await using ScriptedEtcd etcd =
            await ScriptedEtcd.StartAsync(ca, new Dictionary<string, object> { [ScriptedEtcd.Range] = (Func<byte[], object>)NextPage });
        EtcdMember member = new("infra0", "127.0.0.1") { ClientPort = etcd.Endpoint.ClientUrl.Port };
        await using EtcdClusterClient client = ClientOf(ca, new(folder["staging"]), member);

        await new MemberKeys(client, new() { KubernetesVersion = "v1.36.3", Members = [member] }, member)
            .ReadAsync((_, _) => received++, TestContext.Current.CancellationToken);

        Assert.Equal(total, received);
        Assert.InRange(counted, total, 16L * total);

        object NextPage(byte[] bytes)
        {
            long left = total - sent;
            int size = (int)Math.Min(left, RangeRequest.Parser.ParseFrom(bytes).Limit);
            counted += left;
            sent += size;
            IEnumerable<Mvccpb.KeyValue> keys = Enumerable.Repeat(new Mvccpb.KeyValue { Key = ByteString.CopyFrom(1) }, size);
            return new RangeResponse { Header = new() { Revision = 7 }, Kvs = { keys }, Count = left, More = size < left };
        }
    }

    [Theory, InlineData(30_000), InlineData(120_000)]
    public async Task The_search_for_encryption_keys_reads_each_value_once_and_counts_each_key_a_limited_number_of_times(int total)
    {
        using TestCa ca = new();
        using TemporaryFolder folder = new();
        List<string> keys = [.. Enumerable.Range(0, total).Select(i => $"/registry/secrets/{i:D6}")];
        (long counted, long values) = (0, 0);
        await using ScriptedEtcd etcd =
            await ScriptedEtcd.StartAsync(ca, new Dictionary<string, object> { [ScriptedEtcd.Range] = (Func<byte[], object>)Page });
        EtcdMember member = new("infra0", "127.0.0.1") { ClientPort = etcd.Endpoint.ClientUrl.Port };
        await using EtcdClusterClient client = ClientOf(ca, new(folder["staging"]), member);

        var found = await new MemberKeys(client, new() { KubernetesVersion = "v1.36.3", Members = [member] }, member)
            .EncryptionKeysAsync("", TestContext.Current.CancellationToken);

        Assert.Equal((2, total), (found.Count, values));
        Assert.InRange(counted, total, 40L * total);

        object Page(byte[] bytes)
        {
            RangeRequest request = RangeRequest.Parser.ParseFrom(bytes);
            int first = IndexOf(request.Key);
            int left = (request.RangeEnd.Span is [0] ? total : IndexOf(request.RangeEnd)) - first;
            int size = (int)Math.Min(left, request.Limit);
            counted += left;
            values += request.KeysOnly ? 0 : size;
            IEnumerable<Mvccpb.KeyValue> entries = Enumerable.Range(first, size).Select(i => new Mvccpb.KeyValue
            {
                Key = ByteString.CopyFromUtf8(keys[i]),
                Value = ByteString.CopyFromUtf8(request.KeysOnly ? "" : $"k8s:enc:aescbc:v1:{(i == total - 1 ? "old" : "new")}:data"),
            });
            return new RangeResponse { Header = new() { Revision = 7 }, Kvs = { entries }, Count = left, More = size < left };
        }

        int IndexOf(ByteString key)
        {
            int index = keys.BinarySearch(key.ToStringUtf8(), StringComparer.Ordinal);
            return index < 0 ? ~index : index;
        }
    }

    private static EtcdClusterClient ClientOf(TestCa ca, StagingFolder staging, EtcdMember member)
    {
        (string certificate, string key) = ca.Issue("kube-etcd-healthcheck-client");
        Write(staging.CaCertificatePath, ca.Pem);
        Write(staging.CertificatePath(member, KubeadmCertificates.HealthcheckClientName), certificate);
        Write(staging.KeyPath(member, KubeadmCertificates.HealthcheckClientName), key);
        SshTargetResolver targets = new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true));
        return new(new HealthProbe(new EtcdHealthClient(), new(null, targets)), null, staging.Path, HangGuard.Limit);

        static void Write(string path, string text)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }
    }
}
