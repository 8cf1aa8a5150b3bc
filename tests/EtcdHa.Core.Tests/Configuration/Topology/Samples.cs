namespace EtcdHa.Core.Tests.Configuration.Topology;

/// <summary>The cluster of the kubeadm guide, as in the golden files.</summary>
internal static class Samples
{
    /// <summary>infra0 to infra2 at 10.0.0.6 to 10.0.0.8, with default settings and no token.</summary>
    public static EtcdTopology Guide(string version = "v1.36.3") => new()
    {
        KubernetesVersion = version,
        Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7"), new("infra2", "10.0.0.8")],
    };

    public static EtcdTopology GuideOnIPv6(string version = "v1.36.3") => new()
    {
        KubernetesVersion = version,
        Members = [new("infra0", "fd00:10::6"), new("infra1", "fd00:10::7"), new("infra2", "fd00:10::8")],
    };
}
