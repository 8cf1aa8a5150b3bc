namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// The order in which an error lists the valid fields, and the order in which invalid fields are reported. Only errors depend on these
/// lists. A new field needs no entry: it follows the listed ones.
/// </summary>
internal static class ErrorOrder
{
    public static readonly string[] TopologyListed =
    [
        "apiVersion", "kind", "name", "kubernetesVersion", "kubeadmApiVersion", "imageRepository", "imageTag", "dataDir", "certificatesDir",
        "image", "omitArgs", "patches", "cisHardening", "keepBootstrap", "managedBy", "unmanaged", "clientPort", "peerPort", "metricsPort",
        "encryptionAlgorithm", "certificateValidityPeriod", "caCertificateValidityPeriod", "healthCheckTimeout", "initialClusterToken",
        "initialClusterTokenGenerated", "clusterId", "clusterUid", "memberListGuessed", "serverCertSANs", "peerCertSANs", "caKeyHost",
        "kubelet", "throughSsh",
    ];

    public static readonly string[] TopologyChecked =
    [
        "kubernetesVersion", "initialClusterToken", "name", "kubeadmApiVersion", "imageRepository", "imageTag", "dataDir",
        "certificatesDir", "clientPort", "peerPort", "metricsPort", "encryptionAlgorithm", "certificateValidityPeriod",
        "caCertificateValidityPeriod", "caKeyHost", "kubelet", "throughSsh", "healthCheckTimeout", "initialClusterTokenGenerated",
        "clusterId", "clusterUid", "memberListGuessed", "serverCertSANs", "peerCertSANs", "extraArgs", "extraEnvs", "omitArgs", "patches",
        "cisHardening", "keepBootstrap", "managedBy", "unmanaged", "ssh", "controlPlane", "controlPlaneCertificatesDir", "backupSchedule",
        "members",
    ];

    public static readonly string[] MemberListed =
    [
        "name", "address", "dnsName", "ssh", "clientPort", "peerPort", "metricsPort", "unknownSettings", "serverCertSANs", "peerCertSANs",
        "extraArgs", "extraEnvs", "kubelet",
    ];

    public static readonly string[] MemberChecked = [.. MemberListed.Except(["ssh"]), "omitArgs", "patches"];
}
