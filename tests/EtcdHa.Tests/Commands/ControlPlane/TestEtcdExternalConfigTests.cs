using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Checks a kubeadm configuration file while the topology lists no control plane host.</summary>
public sealed class TestEtcdExternalConfigTests : CommandTest
{
    private const string Write = Stage + "$null = $topology | New-EtcdExternalConfig -Path ./kubeadm.yaml";
    private const string Test = "$topology | Test-EtcdExternalConfig -KubeadmConfigPath ./kubeadm.yaml";

    [Fact]
    public void A_generated_configuration_passes_with_a_warning_that_no_host_was_checked()
    {
        Run(Write);

        ScriptResult result = Run(Test + " -Quiet");

        Assert.Equal([true], result.As<bool>());
        Wording.Mentions(Assert.Single(result.Warnings), "Copy-EtcdClientFiles");
    }

    // https://github.com/kubernetes/kubeadm/issues/719
    [Fact]
    public void Endpoints_without_the_port_fail_and_the_error_has_the_correct_URL()
    {
        Run(Write);
        Edit(":2379", "");

        ScriptResult result = Session.Invoke(Test);

        Assert.Equal(["WrongPort", "WrongPort", "WrongPort", "Ok"], result.As<EtcdExternalEndpoint>().Select(row => $"{row.State}"));
        Wording.Mentions(Assert.Single(result.Errors).ErrorDetails.Message, "https://10.0.0.6: WrongPort (use https://10.0.0.6:2379)");
    }

    [Fact]
    public void A_configuration_without_a_key_file_fails()
    {
        Run(Write);
        Edit("keyFile", "keyfile");

        Assert.Equal("keyFile", Assert.Single(Failed()).Endpoint);
    }

    [Fact]
    public void A_staged_key_of_another_certificate_fails()
    {
        Run(Write);
        File.Copy(Folder["etcd-staging/infra0/pki/etcd/peer.key"], Folder["etcd-staging/infra0/pki/apiserver-etcd-client.key"], true);

        Wording.Mentions(Assert.Single(Failed()).Reason!, "does not match");
    }

    private IEnumerable<EtcdExternalEndpoint> Failed() => All<EtcdExternalEndpoint>(Test + " -ErrorAction Ignore").Where(r => !r.Passed);

    private void Edit(string from, string to)
        => Folder.Write("kubeadm.yaml", File.ReadAllText(Folder["kubeadm.yaml"]).Replace(from, to, StringComparison.Ordinal));
}
