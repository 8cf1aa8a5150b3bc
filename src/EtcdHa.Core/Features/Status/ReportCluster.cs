using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>The part of a cluster report that lists the topology's cluster-wide settings.</summary>
internal sealed class ReportCluster(EtcdTopology topology)
{
    public string Name { get; } = topology.ToString();
    public string KubernetesVersion { get; } = topology.KubernetesVersion;
    public string? KubeadmApiVersion { get; } = topology.KubeadmApiVersion;
    public string Image { get; } = EtcdImage.For(topology);
    public string InitialCluster { get; } = topology.InitialCluster();

    // The report may show the initial-cluster-token, because the token is not a secret. It only distinguishes clusters.
    public string? InitialClusterToken { get; } = topology.InitialClusterToken;
    public string? BootstrapClusterId { get; } = EtcdIds.AreKnown(topology) ? EtcdIds.Hex(EtcdIds.ClusterId(topology)) : null;
    public int Quorum { get; } = (topology.Members.Count / 2) + 1;
    public string DataDirectory { get; } = topology.DataDirectory;
    public string CertificatesDirectory { get; } = topology.CertificatesDirectory;
    public string KeyAlgorithm { get; } = topology.KeyAlgorithm.KubeadmName();
    public double CertificateValidityHours { get; } = topology.CertificateValidity.TotalHours;
    public double CaCertificateValidityHours { get; } = topology.CaCertificateValidity.TotalHours;
    public double HealthCheckTimeoutSeconds { get; } = topology.HealthCheckTimeout.TotalSeconds;
    public IReadOnlyList<string> ExtraArguments { get; } = [.. topology.ExtraArgs.Select(ReportSecrets.Argument)];

    // The report lists only the names of the extra environment variables, because their values can be secret.
    public IReadOnlyList<string> ExtraEnvironment { get; } = [.. topology.ExtraEnvs.Select(e => e.Name)];
}
