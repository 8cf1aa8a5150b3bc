using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class RepeatedExportTests : CommandTest
{
    private const string Describe = "New-EtcdTopology a=10.0.0.6, b=10.0.0.7, c=10.0.0.8 -Name prod -KubernetesVersion v1.36.3";
    private const string ClusterId = "1234567890abcdef";

    public RepeatedExportTests() => Run($"{Describe} | Export-EtcdTopology ./etcd.yaml; Add-Content ./etcd.yaml 'clusterId: {ClusterId}'");

    [Theory]
    [InlineData("", "")]
    [InlineData("-ServerCertSans etcd.example.com", "-Force")]
    public void The_same_cluster_keeps_its_identity(string edit, string force)
    {
        string? token = One<EtcdTopology>("Import-EtcdTopology ./etcd.yaml").InitialClusterToken;

        Assert.Empty(Run($"{Describe} {edit} | Export-EtcdTopology ./etcd.yaml {force}").Warnings);

        EtcdTopology saved = One<EtcdTopology>("Import-EtcdTopology ./etcd.yaml");
        Assert.Equal((ClusterId, token), (saved.ClusterId, saved.InitialClusterToken));
    }

    [Fact]
    public void Force_says_that_the_identity_is_kept_and_how_to_build_a_new_cluster()
        => Wording.Mentions(
            One<string>($"({Describe} | Export-EtcdTopology ./etcd.yaml -Force 6>&1) -join ' '"), ClusterId, "-ForgetIdentity");

    [Fact]
    public void Another_cluster_replaces_the_identity_only_with_Force_and_a_warning()
    {
        const string Export = "New-EtcdTopology x=10.0.0.6 -Name test | Export-EtcdTopology ./etcd.yaml";
        Refusal(Export, "FileAlreadyExists", "ExportEtcdTopology");

        ScriptResult result = Run($"{Export} -Force");

        Wording.Mentions(result.Warnings[^1], ClusterId);
    }
}
