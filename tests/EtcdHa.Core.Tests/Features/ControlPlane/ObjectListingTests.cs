using System.Text;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Host;
using Google.Protobuf;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

[Integration]
public sealed class ObjectListingTests
{
    [Theory]
    [InlineData(": proto: wrong wireType = 7 for field Data", true)]
    [InlineData(" (InternalError): Internal error occurred: invalid PKCS7 data (empty or not padded)", true)]
    [InlineData(" (Timeout): the server was unable to return a response in the time allotted (get secrets key-json)", false)]
    [InlineData(" (Forbidden): secrets \"key-json\" is forbidden", false)]
    [InlineData(" (InternalError): the KMS plugin is down for key \"/registry/secrets/shop/key-json\"", false)]
    public async Task Only_a_decoding_error_makes_a_value_unreadable_whatever_its_name_is(string error, bool isUnreadable)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kubectl", $"echo 'Error from server{error}' >&2; exit 1");

        ListedObjects listed =
            await new ObjectListing(new(host.Session, null), Keys).ReadAsync(["secrets"], TestContext.Current.CancellationToken);

        Assert.Equal(["secrets"], listed.UnlistableTypes);
        Assert.Equal(isUnreadable ? 1 : 0, listed.Unreadable.Count);

        static Task Keys(KeyVisitor visit, CancellationToken cancellationToken)
        {
            visit("/registry/secrets/shop/key-json"u8, 1);
            return Task.CompletedTask;
        }
    }

    [Theory]
    [InlineData("k8s:enc:aescbc:v1:key1:", "", "readable")]
    [InlineData("k8s:enc:aescbc:v1:key1:", "invalid padding on input", "unreadable, with a working key")]
    [InlineData("k8s:enc:aescbc:v1:key2:", "invalid padding on input", "unreadable")]
    [InlineData("k8s:enc:aesgcm:v1:key1:", "message authentication failed", "unreadable")]
    [InlineData("k8s:enc:aescbc:v1:key3:", "invalid padding on input", "unreadable")]
    [InlineData("k8s:enc:aescbc:v1:key2:", "no matching key was found for the provided AES transformer", "unreadable")]
    [InlineData("k8s", "proto: wrong wireType", "unreadable, with a working key")]
    [InlineData("k8s", "the request has timed out", "")]
    public async Task An_API_server_is_queried_about_an_object_that_another_cannot_read(string value, string error, string expected)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        ObjectKey suspect = ObjectKey.Parse("/registry/secrets/shop/suspect")!;
        Dictionary<string, string> stored = new()
        {
            [suspect.Text] = value,
            ["/registry/secrets/shop/intact"] = "k8s:enc:aescbc:v1:key1:",
            ["/registry/secrets/shop/broken"] = "k8s:enc:aescbc:v1:key3:",
            ["/registry/configmaps/shop/other-type"] = "k8s:enc:aescbc:v1:key2:",
        };
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kubectl", $$"""
            case "$*" in *suspect) error='{{error}}' ;; *broken) error='invalid padding on input' ;; *) error= ;; esac
            [ -z "$error" ] || { echo "Error from server (InternalError): $error" >&2; exit 1; }
            """);

        SuspectObject[] suspects = await SuspectObject.DescribeAsync([suspect], Keys, ValueOf, token);
        ListedObjects listed = await new ObjectListing(new(host.Session, null), Keys).CompareAsync(new(), suspects, token);

        IEnumerable<string> verdicts = listed.Readable.Select(_ => "readable").Concat(listed.Unreadable.Select(_ => "unreadable"))
            .Concat(listed.WithWorkingKey.Select(_ => "with a working key"));
        Assert.Equal(expected, string.Join(", ", verdicts));

        Task<ByteString?> ValueOf(ObjectKey key, CancellationToken cancellationToken)
            => Task.FromResult<ByteString?>(ByteString.CopyFromUtf8(stored[key.Text]));

        Task Keys(KeyVisitor visit, CancellationToken cancellationToken)
        {
            foreach (string key in stored.Keys)
            {
                visit(Encoding.UTF8.GetBytes(key), 1);
            }

            return Task.CompletedTask;
        }
    }
}
