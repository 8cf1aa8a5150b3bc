using System.Management.Automation;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Updates the etcd endpoints of an API server. A member's host acts as the control plane.</summary>
public sealed class ExternalConfigTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Gone = "https://10.0.0.99:2379";

    private string Old => $"https://{Hosts[0].Address}:2379,{Gone}";

    private string New => string.Join(',', Hosts.Select(h => $"https://{h.Address}:2379"));

    private static string Update => "$topology | Update-EtcdExternalConfig -StagingPath $staging -Confirm:$false";

    [LabFact]
    public void A_CA_rotation_warns_in_advance_about_an_API_server_that_it_could_not_restart_safely()
    {
        using var staged = StagedTopologyFile.WithControlPlane(Cluster.Staging, Hosts[2]);
        using IDisposable running = ApiServer.Run(Hosts[2], New);
        Assert.Empty(Warnings());

        using (Hosts[2].Inject("systemctl stop kubelet", "systemctl start kubelet"))
        {
            Assert.Contains("outage", Assert.Single(Warnings()), StringComparison.Ordinal);
        }

        Hosts[2].Root("pkill -STOP -x openssl");
        using (new InjectedFault(() => Hosts[2].Root("pkill -CONT -x openssl")))
        {
            Assert.Contains("not ready", Assert.Single(Warnings()), StringComparison.Ordinal);
        }

        IEnumerable<string> Warnings() => Run("$topology | Update-EtcdCertificateAuthority -StagingPath $staging -WhatIf").RequireNoErrors()
            .Warnings.Where(warning => warning.Contains("the API server", StringComparison.Ordinal));
    }

    [LabFact]
    public void An_API_server_gets_the_current_endpoints_or_its_old_manifest_back()
    {
        using var staged = StagedTopologyFile.WithControlPlane(Cluster.Staging, Hosts[2]);
        using IDisposable running = ApiServer.Run(Hosts[2], Old);
        string manifest = Hosts[2].Root("cat " + ApiServer.Manifest);

        IReadOnlyList<EtcdExternalEndpoint> found = Test();
        Assert.Equal(
            [EtcdExternalState.Ok, EtcdExternalState.NotMember, EtcdExternalState.Missing, EtcdExternalState.Missing],
            found.Where(r => r.Source == EtcdExternalSource.Manifest).Select(r => r.State));
        Assert.Equal(
            [EtcdExternalState.Ok, EtcdExternalState.Missing, EtcdExternalState.Missing],
            found.Where(r => r.Source == EtcdExternalSource.KubeadmConfig).Select(r => r.State));

        string before = Hosts[2].Fingerprint();
        Assert.Empty(Run(Update + " -WhatIf").RequireNoErrors().Output);
        using (Hosts[2].Inject(
            $"nft 'add table ip etcdha_test; add chain ip etcdha_test out {{ type filter hook output priority 0; }}; "
                + $"add rule ip etcdha_test out ip daddr {Hosts[1].Address} tcp dport 2379 reject with tcp reset'",
            "nft delete table ip etcdha_test"))
        {
            Assert.Equal("ApiServerEndpointCheckFailed", IdOf(Refusal(Update)));
        }

        Assert.Equal(before, Hosts[2].Fingerprint());

        Hosts[2].Root($"echo {Hosts[1].Address} > /run/apiserver-refuses");
        Assert.Equal("ApiServerRestartTimeout", IdOf(Refusal(Update + " -HealthTimeout 10")));
        Assert.Equal(manifest, Hosts[2].Root("cat " + ApiServer.Manifest));
        Hosts[2].Root(
            "until curl -ksS https://127.0.0.1:6443/readyz | grep -q ok; do sleep 0.2; done; echo nothing > /run/apiserver-refuses; "
            + "rm /etc/kubernetes/kube-apiserver.yaml.*");

        IReadOnlyList<EtcdExternalConfigUpdate> updated = Run<EtcdExternalConfigUpdate>(Update);
        Assert.Equal(
            [(EtcdExternalSource.Manifest, EtcdChange.Updated), (EtcdExternalSource.KubeadmConfig, EtcdChange.Updated)],
            updated.Select(u => (u.Source, u.Status)));
        Assert.All(updated, u => Assert.Equal(New, string.Join(',', u.Endpoints)));
        Assert.Equal(manifest.Replace(Old, New, StringComparison.Ordinal), Hosts[2].Root("cat " + ApiServer.Manifest));
        Assert.Equal(manifest, Hosts[2].Root("cat /etc/kubernetes/kube-apiserver.yaml.*"));
        Assert.Contains(New, Hosts[2].Root("tr '\\000' ' ' < /proc/$(pgrep -x kube-apiserver)/cmdline"), StringComparison.Ordinal);
        Assert.All(Test(), row => Assert.Equal(EtcdExternalState.Ok, row.State));

        string settled = Hosts[2].Fingerprint();
        Assert.All(Run<EtcdExternalConfigUpdate>(Update), u => Assert.Equal(EtcdChange.Unchanged, u.Status));
        Assert.Equal(settled, Hosts[2].Fingerprint());

        string process = ApiServer.ReadyProcess(Hosts[2]);
        Assert.Equal(EtcdChange.Restarted, Run<EtcdExternalConfigUpdate>(Update + " -Restart")[0].Steps[^1].Change);
        Assert.NotEqual(process, ApiServer.ReadyProcess(Hosts[2]));
    }

    [LabFact]
    public void An_API_server_of_another_etcd_cluster_or_a_host_without_an_API_server_is_refused()
    {
        using var staged = StagedTopologyFile.WithControlPlane(Cluster.Staging, Hosts[2]);
        Assert.Equal("ApiServerNotFound", IdOf(Refusal(Update)));
        using IDisposable other = Hosts[2].Inject(
            $"printf 'spec: {{containers: [{{command: [kube-apiserver, \"--etcd-servers={Gone}\"]}}]}}\\n' > {ApiServer.Manifest}",
            "rm " + ApiServer.Manifest);
        string before = Hosts[2].Fingerprint();

        Assert.Equal("ApiServerUsesOtherEtcd", IdOf(Refusal(Update)));
        Assert.Equal("ApiServerManifestUnsupported", IdOf(Refusal(Update + " -AllowOtherCluster")));
        Assert.Equal(before, Hosts[2].Fingerprint());
    }

    private IReadOnlyList<EtcdExternalEndpoint> Test()
        => Run<EtcdExternalEndpoint>("$topology | Test-EtcdExternalConfig -StagingPath $staging");

    private ErrorRecord Refusal(string command)
    {
        ScriptResult result = Run(command);
        return result.Terminating?.ErrorRecord ?? result.Errors[0];
    }

    private static string IdOf(ErrorRecord error) => error.FullyQualifiedErrorId.Split(',')[0];
}
