namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Runs the steps of the kubeadm guide one by one, and holds the results of each step.</summary>
internal sealed record GuideRun
{
    /// <summary>The parameters of New-EtcdTopology that make the cluster most tests share.</summary>
    public const string DefaultTopology =
        "-KubernetesVersion $lab.KubernetesVersion -ImageTag $lab.ImageTag -EncryptionAlgorithm ECDSA-P256";

    private const string Script = """
        $ErrorActionPreference = 'Stop'
        $lab = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY
        $topology = $hosts | New-EtcdMember |
            New-EtcdTopology -SshUser ubuntu -IdentityFile $key -KnownHostsFile $knownHosts @TOPOLOGY@
        $kubelets = $topology | Install-EtcdKubeletService
        $configs = $topology | New-EtcdKubeadmConfig -StagingPath $staging
        $authority = $configs | New-EtcdCertificateAuthority
        $certificates = $authority | New-EtcdCertificateSet
        $files = $certificates | Copy-EtcdMemberFiles
        $checks = $files | Test-EtcdMemberFiles
        $pods = $files | Install-EtcdStaticPod
        $health = $pods | Test-EtcdClusterHealth -Wait -Timeout 120
        """;

    public required IReadOnlyList<EtcdKubeletService> Kubelets { get; init; }

    public required IReadOnlyList<EtcdKubeadmConfig> Configs { get; init; }

    public required EtcdCertificateAuthority Ca { get; init; }

    public required IReadOnlyList<EtcdCertificateSet> Certificates { get; init; }

    public required IReadOnlyList<EtcdMemberFiles> Files { get; init; }

    public required IReadOnlyList<EtcdFileCheck> Checks { get; init; }

    public required IReadOnlyList<EtcdStaticPod> Pods { get; init; }

    public required IReadOnlyList<EtcdEndpointHealth> Health { get; init; }

    /// <summary>The topology of the last step, which has the staged token.</summary>
    public EtcdTopology Topology => Pods[0].Topology;

    /// <summary>Runs the steps, and stops at the first error. <paramref name="topology"/> holds parameters of New-EtcdTopology.</summary>
    public static GuideRun Run(IReadOnlyList<LabHost> hosts, string staging, string topology = DefaultTopology)
    {
        using var session = new LabSession();
        session.Set("hosts", hosts);
        session.Set("staging", staging);
        session.Set("key", LabEnvironment.Key);
        session.Set("knownHosts", LabEnvironment.KnownHosts);
        session.Run(Script.Replace("@TOPOLOGY@", topology, StringComparison.Ordinal), TimeSpan.FromMinutes(4)).RequireNoErrors();
        return new GuideRun
        {
            Kubelets = session.Get<EtcdKubeletService>("kubelets"),
            Configs = session.Get<EtcdKubeadmConfig>("configs"),
            Ca = session.Get<EtcdCertificateAuthority>("authority").Single(),
            Certificates = session.Get<EtcdCertificateSet>("certificates"),
            Files = session.Get<EtcdMemberFiles>("files"),
            Checks = session.Get<EtcdFileCheck>("checks"),
            Pods = session.Get<EtcdStaticPod>("pods"),
            Health = session.Get<EtcdEndpointHealth>("health"),
        };
    }
}
