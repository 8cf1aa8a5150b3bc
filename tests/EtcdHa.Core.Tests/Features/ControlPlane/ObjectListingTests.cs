using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Host;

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
            await new ObjectListing(host.Session, manifest: null, Keys).ReadAsync(["secrets"], TestContext.Current.CancellationToken);

        Assert.Equal(["secrets"], listed.UnlistableTypes);
        Assert.Equal(isUnreadable ? 1 : 0, listed.Unreadable.Count);

        static Task Keys(KeyVisitor visit, CancellationToken cancellationToken)
        {
            visit("/registry/secrets/shop/key-json"u8, 1);
            return Task.CompletedTask;
        }
    }
}
