using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Features.Objects;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Objects;

public sealed class StorageFormatsTests : ObjectTest
{
    private const string Plain = """{"apiVersion":"v1","metadata":{"uid":"a"}}""";
    private const string Keys = "{ aescbc: { keys: [{ name: key2, secret: YQ== }, { name: key1, secret: Yg== }] } }";

    [Theory]
    [Integration]
    [InlineData("secrets", Keys, "k8s:enc:aescbc:v1:key2:", false)]
    [InlineData("secrets", Keys, "k8s:enc:aescbc:v1:key1:", true)]
    [InlineData("secrets", "{ identity: {} }, " + Keys, "k8s:enc:aescbc:v1:key2:", true)]
    [InlineData("secrets", "{ identity: {} }, " + Keys, Plain, false)]
    [InlineData("secrets", Keys + ", { identity: {} }", Plain, true)]
    [InlineData("'*.*'", Keys, Plain, true)]
    [InlineData("configmaps", Keys, Plain, false)]
    [InlineData("secrets", "{ kms: { apiVersion: v2, name: vault } }", "k8s:enc:kms:v2:vault:", true)]
    public async Task A_Secret_is_rewritten_unless_it_has_the_first_key(string types, string providers, string value, bool isRewritten)
    {
        const string Path = "/etc/kubernetes/encryption.yaml";
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Path, $"resources:\n- providers: [{providers}]\n  resources: [{types}]\n");

        EncryptionConfiguration? found =
            await host.Session.QueryAsync(EncryptionConfiguration.Query(Path, "secrets"), TestContext.Current.CancellationToken);

        Assert.Equal(isRewritten, new StorageFormats(Plan([]), [found]).MayBeOutdated(Stored("secrets/shop/db", value)));
    }

    [Theory]
    [InlineData("example.com/widgets/shop/a", "example.com/v2", "widgets.v2.example.com", false)]
    [InlineData("example.com/widgets/shop/a", "example.com/v1", "widgets.v1.example.com", true)]
    [InlineData("example.com/widgets/shop/a", "example.com/v0", "widgets.v2.example.com", true)]
    [InlineData("cronjobs/shop/a", "batch/v1", "cronjobs.batch", false)]
    [InlineData("cronjobs/shop/a", "batch/v1beta1", "cronjobs.batch", true)]
    public void An_object_is_read_in_its_stored_version_and_rewritten_if_that_is_old(string key, string version, string type, bool isOld)
    {
        StoredObject item = Stored(key, Plain.Replace("v1", version, StringComparison.Ordinal));
        StoredObject definition = Object(
            Definition, spec: """ "versions":[{"name":"v0"},{"name":"v1","served":true},{"name":"v2","served":true,"storage":true}] """);

        var formats = new StorageFormats(Plan([item], Shop, definition), [EncryptionConfiguration.None]);

        Assert.Equal(type, formats.TypeOf(item));
        Assert.Equal(isOld, formats.MayBeOutdated(item));
    }
}
