using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class ResultArgumentTests : CommandTest
{
    private const string Configs = "$configs = " + Topology + " | New-EtcdKubeadmConfig -StagingPath ./other;";

    [Theory]
    [InlineData("New-EtcdCertificateSet $configs[1]", "infra1")]
    [InlineData("New-EtcdCertificateSet -Topology $configs[0, 2]", "infra0 infra2")]
    [InlineData("New-EtcdCertificateSet $configs[1] -Member infra2", "infra2")]
    [InlineData("New-EtcdCertificateSet $configs -Member $configs[0, 2]", "infra0 infra2")]
    [InlineData("$configs | ForEach-Object { New-EtcdCertificateSet $_ }", "infra0 infra1 infra2")]
    public void A_result_as_an_argument_selects_its_member_and_its_staging_folder(string script, string members)
    {
        EtcdCertificateSet[] sets = All<EtcdCertificateSet>(Configs + script);

        Assert.Equal(members, string.Join(' ', sets.Select(set => set.Member.Name)));
        Assert.All(sets, set => Assert.Equal(Folder["other"], set.StagingPath));
    }

    [Theory]
    [InlineData("Uninstall-EtcdCluster $configs[1] -Confirm:$false", "describes only the member infra1")]
    [InlineData("Uninstall-EtcdCluster $configs[1, 2] -Confirm:$false", "describes only the member infra1")]
    [InlineData("New-EtcdCertificateSet ($configs + (" + Topology + " | New-EtcdKubeadmConfig))", "several clusters")]
    [InlineData("Test-EtcdClusterHealth @{ Name = 'prod' }", "is not a topology")]
    public void An_argument_that_does_not_describe_what_the_cmdlet_changes_is_refused(string script, string message)
        => Assert.Contains(message, $"{Assert.Single(Session.Invoke(Configs + script).Errors)}", StringComparison.Ordinal);

    [Theory]
    [InlineData("[pscustomobject]@{ Path = './etcd.yaml' }")]
    [InlineData("[pscustomobject]@{ Name = 'prod'; Path = './etcd.yaml' }")]
    public void No_topology_is_built_from_a_piped_object(string input)
    {
        ScriptResult result = Session.Invoke(input + " | Test-EtcdClusterHealth");

        Assert.StartsWith("InputObjectNotBound,", Assert.Single(result.Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Fact]
    public void A_piped_object_with_a_Topology_property_is_accepted() => Assert.Equal(
        3,
        All<EtcdKubeadmConfig>(
            Topology + " | Export-EtcdTopology ./etcd.yaml; [pscustomobject]@{ Topology = './etcd.yaml' } | New-EtcdKubeadmConfig").Length);

    [Theory]
    [InlineData("New-EtcdCertificateSet")]
    [InlineData("New-EtcdCertificateAuthority")]
    public void No_CA_is_created_for_a_cluster_that_already_exists(string cmdlet)
    {
        Run(Topology + " | Export-EtcdTopology ./etcd.yaml");
        File.AppendAllText(Folder["etcd.yaml"], "clusterId: 1809817223fe6c3d\n");

        ErrorRecord error = Refusal(
            $"New-EtcdKubeadmConfig ./etcd.yaml | {cmdlet}", "CaOfExistingCluster", cmdlet.Replace("-", "", StringComparison.Ordinal));

        Assert.EndsWith($"Import-EtcdCluster '{Folder["etcd.yaml"]}'", error.ErrorDetails.RecommendedAction, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(Folder.Path, "*.key", SearchOption.AllDirectories));
    }

    [Fact]
    public void A_file_from_before_the_installation_does_not_hide_the_cluster_ID_of_an_earlier_step()
    {
        Run(Topology + " | Export-EtcdTopology ./etcd.yaml");
        Run("$found = Import-EtcdTopology ./etcd.yaml; $found.ClusterId = '1809817223fe6c3d'");

        Refusal("$found | New-EtcdKubeadmConfig | New-EtcdCertificateSet", "CaOfExistingCluster", "NewEtcdCertificateSet");
    }

    [Fact]
    public void No_token_is_generated_for_a_cluster_that_already_exists()
    {
        Folder.Write(
            "etcd.yaml",
            "kind: EtcdTopology\napiVersion: etcdha/v1\nkubernetesVersion: v1.36.3\nclusterId: 1809817223fe6c3d\n"
                + "members:\n- { name: infra0, address: 10.0.0.6 }\n");

        Refusal("New-EtcdKubeadmConfig ./etcd.yaml", "CaOfExistingCluster", "NewEtcdKubeadmConfig");

        Assert.False(Directory.Exists(Folder["etcd-staging"]));
    }
}
