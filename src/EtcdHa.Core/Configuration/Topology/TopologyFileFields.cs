namespace EtcdHa.Core.Configuration.Topology;

/// <summary>The field names of each mapping in the topology file. The reader, the writer and the schema use the same names.</summary>
internal static class TopologyFileFields
{
    public static readonly string[] Topology =
    [
        "apiVersion", "kind", "name", "kubernetesVersion", "kubeadmApiVersion", "imageRepository", "imageTag", "dataDir", "certificatesDir",
        "image", "omitArgs", "patches", "cisHardening", "keepBootstrap", "managedBy", "unmanaged",
        "clientPort", "peerPort", "metricsPort", "encryptionAlgorithm", "certificateValidityPeriod", "caCertificateValidityPeriod",
        "healthCheckTimeout", "initialClusterToken", "initialClusterTokenGenerated", "clusterId", "clusterUid", "memberListGuessed",
        "serverCertSANs", "peerCertSANs", "caKeyHost", "kubelet", "throughSsh",
        "extraArgs", "extraEnvs", "ssh",
        "controlPlane", "controlPlaneCertificatesDir", "backupSchedule", "members",
    ];

    public static readonly string[] Member =
    [
        "name", "address", "dnsName", "ssh", "clientPort", "peerPort", "metricsPort", "unknownSettings", "serverCertSANs",
        "peerCertSANs", "extraArgs", "extraEnvs", "kubelet", "omitArgs", "patches",
    ];

    public static readonly string[] BackupSchedule =
        ["interval", "timeOfDay", "keepLast", "keepDaily", "pruneDailyOnLowDisk", "keepWeekly", "copy"];

    public static readonly string[] BackupCopy = ["command", "credentialsFile", "timeout", "encryptionCertificate", "allowUnencrypted"];

    public static readonly string[] NameValue = ["name", "value"];

    public static readonly string[] Ssh =
    [
        "user", "port", "identityFile", "certificateFile", "identitiesOnly", "identityAgent", "knownHostsFile", "hostKeyPolicy",
        "connectTimeout", "commandTimeout", "sudoMode", "jumpHost", "allowWeakAlgorithms",
    ];

    /// <summary>The fields of a member's <c>ssh</c>, a control plane host or a jump host.</summary>
    public static readonly string[] SshTarget = ["host", .. Ssh, "hostKeyFingerprint", "configFile"];
}
