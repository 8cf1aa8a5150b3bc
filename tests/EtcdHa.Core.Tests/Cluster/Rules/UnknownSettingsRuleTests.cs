using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Cluster.Rules;

public sealed class UnknownSettingsRuleTests
{
    [Theory]
    [InlineData(true, "Install Upgrade AddMember ChangeMember Migrate")]
    [InlineData(false, "Install Upgrade AddMember RepairMember ChangeMember Restore Migrate")]
    public void Unknown_settings_block_only_the_operations_that_would_write_them(bool hasManifest, string expected)
    {
        ClusterFacts facts =
            Casebook.Assumed(Casebook.External(ModelHost.Healthy with { Pod = hasManifest ? Pod.Exited : Pod.NoManifest }));

        IEnumerable<ClusterOperation> refused = Enum.GetValues<ClusterOperation>()
            .Where(operation => UnknownSettingsRule.Refusal(facts, new(operation, facts.Topology.Members)) is not null);

        Assert.Equal(expected, string.Join(' ', refused));
    }
}
