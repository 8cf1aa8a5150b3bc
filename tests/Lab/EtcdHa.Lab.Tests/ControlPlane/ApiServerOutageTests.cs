using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Commands do not cut an API server off from etcd, and do not open etcd to the clients of Kubernetes.</summary>
public sealed class ApiServerOutageTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Client = "/etc/kubernetes/pki/apiserver-etcd-client";
    private const string Renew = "$topology | Update-EtcdCertificate -StagingPath $staging -Name apiserver-etcd-client -Confirm:$false";

    private string Remove => $"$topology | Remove-EtcdMember -StagingPath $staging -Member {Hosts[0].Name} -WhatIf";

    [LabFact]
    public void The_last_working_endpoint_of_an_API_server_is_neither_removed_nor_moved()
    {
        const string Address = "10.0.0.97";
        string move = $"$topology | Set-EtcdMember -StagingPath $staging -Member {Hosts[0].Name} -Address {Address} -WhatIf";
        string known = Cluster.Staging + ".known_hosts";
        LabEnvironment.WriteKnownHosts(known, (Hosts[0], Address));
        Session.Set("topology", Cluster.Topology with { Ssh = Cluster.Topology.Ssh with { KnownHostsFile = [known] } });
        using IDisposable second = Hosts[0].Inject($"ip addr add {Address}/24 dev eth0", $"ip addr del {Address}/24 dev eth0");
        using var staged = StagedTopologyFile.WithControlPlane(Cluster.Staging, Hosts[2]);
        using IDisposable running = ApiServer.Run(Hosts[2], $"https://{Hosts[0].Address}:2379,https://{Hosts[1].Address}:2399");

        Assert.Equal(["ApiServerLosesLastEndpoint", "ApiServerLosesLastEndpoint"], new[] { Remove, move }.Select(ErrorOf));
        Run(move + " -AllowQuorumLoss").RequireNoErrors();
        Run(Remove.Replace(Hosts[0].Name, Hosts[1].Name, StringComparison.Ordinal)).RequireNoErrors();

        Run("$topology | Update-EtcdExternalConfig -StagingPath $staging -Confirm:$false").RequireNoErrors();

        Run(Remove).RequireNoErrors();
        Run(move).RequireNoErrors();
    }

    [LabFact]
    public void An_unreachable_control_plane_host_does_not_block_a_removal()
    {
        LabHost controlPlane = LabEnvironment.Hosts(4)[3];
        using var staged = StagedTopologyFile.WithControlPlane(Cluster.Staging, controlPlane);
        using IDisposable unreachable = Faults.WithoutSsh(controlPlane);

        Assert.Null(ErrorOf(Remove));
    }

    [LabFact]
    public void A_renewal_keeps_the_certificate_of_an_API_server_if_etcd_rejects_the_new_one()
    {
        const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";
        LabHost controlPlane = LabEnvironment.Hosts(4)[3];
        using var staged = new StagedTopologyFile(Cluster.Staging);
        using IDisposable removed = controlPlane.Inject("true", "rm -rf /etc/kubernetes/pki");
        Run($"$topology | Copy-EtcdClientFiles ubuntu@{controlPlane.Address} -StagingPath $staging").RequireNoErrors();
        controlPlane.Write(Client + ".crt", ClientWithName("api"));
        string before = controlPlane.Sha256(Client + ".crt");

        // This member rejects the workstation too, so only another member's certificate is renewed.
        using (Hosts[2].Inject(
            $"cp -p {Manifest} /root/etcd.yaml; sed 's/^    - etcd$/&\\n    - --client-cert-allowed-hostname=api/' {Manifest} > /root/new; "
                + $"mv /root/new {Manifest}; until pgrep -f '^etcd .*allowed-hostname' && curl -fs 127.0.0.1:2381/health; do sleep 1; done",
            $"mv /root/etcd.yaml {Manifest}; while pgrep -f '^etcd .*allowed-hostname'; do sleep 1; done"))
        {
            string? error = ErrorOf($"{Renew} -Member {Hosts[0].Name}");

            Assert.Equal(("NewClientCertificateRejected", before), (error, controlPlane.Sha256(Client + ".crt")));
        }

        RequireHealthy();
    }

    [LabTheory]
    [InlineData("crt")]
    [InlineData("key")]
    public void A_renewal_is_partial_if_the_API_server_reads_another_file(string extension)
    {
        LabHost controlPlane = LabEnvironment.Hosts(4)[3];
        using var staged = new StagedTopologyFile(Cluster.Staging);
        using IDisposable removed = controlPlane.Inject("true", $"rm -rf /etc/kubernetes/pki {ApiServer.Manifest}");
        Run($"$topology | Copy-EtcdClientFiles ubuntu@{controlPlane.Address} -StagingPath $staging").RequireNoErrors();
        string flag = extension == "crt" ? "certfile" : "keyfile";
        controlPlane.Root($"cp {Client}.{extension} /etc/kubernetes/pki/other.{extension}");
        WriteManifest(controlPlane, $"--etcd-{flag}=/etc/kubernetes/pki/other.{extension}");
        string before = controlPlane.Sha256(Client + ".crt");

        Run(Renew + " -Within 30d").RequireNoErrors();
        ScriptResult result = Run(Renew);

        Assert.Equal("ApiServerCertificatePathMismatch", IdOf(result));
        Assert.Equal(EtcdRunOutcome.Partial, result.As<EtcdOperation>().Single().Outcome);
        Assert.Equal(before, controlPlane.Sha256(Client + ".crt"));
    }

    [LabFact]
    public void A_rotation_to_the_client_CA_of_Kubernetes_is_refused()
    {
        LabHost controlPlane = LabEnvironment.Hosts(4)[3];
        using var staged = new StagedTopologyFile(Cluster.Staging);
        using IDisposable removed = controlPlane.Inject("true", $"rm -rf /etc/kubernetes/pki {ApiServer.Manifest}");
        Run($"$topology | Copy-EtcdClientFiles ubuntu@{controlPlane.Address} -StagingPath $staging").RequireNoErrors();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=kubernetes", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using X509Certificate2 ca = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(10));
        string path = Cluster.Staging + ".kubernetes.pem";
        File.WriteAllText(path, $"{ca.ExportCertificatePem()}\n{key.ExportECPrivateKeyPem()}\n");
        controlPlane.Write("/etc/kubernetes/pki/ca.crt", ca.ExportCertificatePem() + "\n");
        WriteManifest(controlPlane, "--client-ca-file=/etc/kubernetes/pki/ca.crt");

        Assert.Equal(
            "NewCaAdmitsKubernetesClients",
            ErrorOf($"$topology | Update-EtcdCertificateAuthority -StagingPath $staging -CertificatePath '{path}' -WhatIf"));
    }

    private static string? IdOf(ScriptResult result)
        => (result.Terminating?.ErrorRecord ?? (result.Errors is [var first, ..] ? first : null))?.FullyQualifiedErrorId.Split(',')[0];

    private string? ErrorOf(string command) => IdOf(Run(command));

    // No kubelet runs on this host.
    private void WriteManifest(LabHost host, string flag)
    {
        host.Root("mkdir -p /etc/kubernetes/manifests");
        host.Write(ApiServer.Manifest, $$"""
            spec:
              containers:
              - command: [kube-apiserver, "--etcd-servers=https://{{Hosts[0].Address}}:2379", "{{flag}}"]

            """);
    }

    // Returns a certificate for the key that Copy-EtcdClientFiles has copied.
    private string ClientWithName(string name)
    {
        string caPath = Path.Combine(Cluster.Staging, "pki/etcd/ca");
        string leaf = Path.Combine(Cluster.Staging, Hosts[0].Name, "pki/apiserver-etcd-client");
        using var ca = X509Certificate2.CreateFromPemFile(caPath + ".crt", caPath + ".key");
        using var old = X509Certificate2.CreateFromPemFile(leaf + ".crt", leaf + ".key");
        var request = new CertificateRequest(old.SubjectName, old.PublicKey, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        foreach (X509Extension extension in old.Extensions.Append(names.Build()))
        {
            request.CertificateExtensions.Add(extension);
        }

        using X509Certificate2 issued = request.Create(ca, old.NotBefore, old.NotAfter, [1, 2, 3, 4]);
        return issued.ExportCertificatePem() + "\n";
    }
}
