using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

public sealed class SecretVariablesTests
{
    private static readonly EtcdTopology Hidden = Make.Topology() with { ExtraEnvs = [new("API_TOKEN", Redaction.Mark), new("GOGC=50")] };

    [Theory]
    [InlineData("ETCD_DISCOVERY_PASSWORD=hunter2", true)]
    [InlineData("https_proxy=me:hunter2@proxy:3128", true)]
    [InlineData("HTTPS_PROXY=http://proxy:3128", false)]
    [InlineData("AWS_WEB_IDENTITY_TOKEN_FILE=/run/token", false)]
    [InlineData("TOKEN_KIND=simple", false)] // A flag refers to it.
    public void Only_a_secret_that_etcd_can_start_without_is_hidden(string variable, bool isHidden)
    {
        EtcdTopology topology = Make.Topology() with { ExtraEnvs = [new(variable)], ExtraArgs = [new("auth-token=$(TOKEN_KIND)")] };

        Assert.Equal(isHidden, SecretVariables.Hide(topology).ExtraEnvs[0].Value == Redaction.Mark);
    }

    [Fact]
    public void A_host_without_a_manifest_does_not_get_the_mark_as_a_value()
    {
        string manifest = BootstrapFlags.Keep(Hidden, EtcdManifest.Write(Hidden, Hidden.Members[0]), found: null);

        Assert.Equal([new("GOGC=50")], ObservedPod.Read(manifest)!.Environment);
    }

    [Fact]
    public void A_member_is_added_only_with_the_value()
    {
        ClusterFacts facts = new(Hidden, new("/staging"), [], default);
        EtcdMember added = new("infra3", "10.0.0.9");
        EtcdMember withValue = added with { ExtraEnvs = [new("API_TOKEN=hunter2")] };

        Assert.Equal(EtcdError.SecretVariableUnknown, UnknownSettingsRule.Refusal(facts, new AddMemberRequest(Hidden.Members, added))?.Id);
        Assert.Null(UnknownSettingsRule.Refusal(facts, new AddMemberRequest(Hidden.Members, withValue)));
    }
}
