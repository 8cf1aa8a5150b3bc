using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests;

/// <summary>
/// A golden case that <see cref="RealKubeadmTests"/> regenerates: the topology whose first member's configuration kubeadm reads.
/// </summary>
internal sealed record RealKubeadmCase(string Name, EtcdTopology Topology, bool HasCertificates)
{
    /// <summary>The newest release of each minor that conda-forge serves, and 1.34.0, whose etcd versions differ from those of 1.34.3.
    /// conda-forge serves no 1.19 and no 1.26 to 1.28.</summary>
    public static IReadOnlyList<string> Versions { get; } =
    [
        "1.17.5", "1.18.8", "1.20.3", "1.21.2", "1.22.4", "1.23.6", "1.24.3", "1.25.3", "1.29.4", "1.30.3", "1.31.4", "1.32.3", "1.33.4",
        "1.34.0", "1.34.3",
    ];

    public string Config => KubeadmConfigWriter.Write(Topology, Topology.Members[0]);

    public static IEnumerable<RealKubeadmCase> Of(string version)
    {
        var kubeadm = KubernetesVersion.Parse(version);
        yield return new("infra0", Samples.Guide("v" + version), HasCertificates: true);
        yield return new("options", WithOptions(kubeadm), HasCertificates: true);
        yield return new("k8s-prev-minor", Samples.Guide($"v1.{kubeadm.Minor - 1}.0"), HasCertificates: false);
    }

    /// <summary>What New-EtcdExternalConfig writes; null for the versions that it refuses.</summary>
    public static string? ExternalConfig(string version)
        => !KubernetesVersion.Parse(version).IsSince(22)
            ? null
            : ExternalConfigWriter.Write(
                Samples.Guide(), version, null, ExternalConfigWriter.DefaultCaFile, ExternalConfigWriter.DefaultCertFile,
                ExternalConfigWriter.DefaultKeyFile).Content;

    private static EtcdTopology WithOptions(KubernetesVersion kubeadm)
    {
        EtcdTopology topology = Samples.GuideOnIPv6(kubeadm.ToString()) with
        {
            ImageRepository = "registry.example/mirror",
            DataDir = "/srv/etcd",
            InitialClusterToken = "golden",
            ServerCertSans = ["etcd.example.com", "192.0.2.1"],
            PeerCertSans = ["*.peers.example.com"],
            ExtraArgs = [new("snapshot-count", "5000"), new("quota-backend-bytes", "8589934592"), new("auto-compaction-retention", "1h")],
        };

        // Only the v1beta4 API can repeat a flag or set the key type, the validity and variables.
        return !kubeadm.IsSince(31) ? topology : topology with
        {
            EncryptionAlgorithm = kubeadm.IsSince(34) ? EtcdKeyAlgorithm.EcdsaP384 : EtcdKeyAlgorithm.EcdsaP256,
            CertificateValidityPeriod = TimeSpan.FromDays(90),
            CaCertificateValidityPeriod = TimeSpan.FromDays(1000),
            ExtraArgs = [.. topology.ExtraArgs, new("log-level", "warn"), new("log-level", "debug")],
            ExtraEnvs = [new("GOMAXPROCS", "2")],
        };
    }
}
