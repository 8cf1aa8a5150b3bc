namespace EtcdHa;

/// <summary>The kind of difference between a cluster and its topology.</summary>
public enum EtcdDifferenceKind
{
    /// <summary>A file or directory is missing, or its content differs.</summary>
    File,

    /// <summary>A file or directory has the wrong owner or group.</summary>
    Owner,

    /// <summary>A file or directory has the wrong permissions (mode).</summary>
    Mode,

    /// <summary>A certificate has the wrong fields or issuer, or has expired.</summary>
    Certificate,

    /// <summary>A private key does not match its certificate.</summary>
    Key,

    /// <summary>
    /// The certificates directory or the manifest folder contains a file that the kubeadm HA etcd guide does not list. The kubelet runs
    /// every file in the manifest folder.
    /// </summary>
    UnexpectedFile,

    /// <summary>The kubelet unit is not running, or is running with a different configuration.</summary>
    Kubelet,

    /// <summary>An etcd flag in the static pod manifest differs from the topology.</summary>
    ManifestFlag,

    /// <summary>The static pod manifest differs from the topology in something other than the etcd flags and the image.</summary>
    Manifest,

    /// <summary>
    /// The manifest has a different image than the topology, or the image has a different digest than on the other hosts.
    /// </summary>
    Image,

    /// <summary>etcd is not running, or is running with different flags than the topology specifies.</summary>
    Process,

    /// <summary>
    /// The members, names, peer URLs or IDs of the running cluster differ from the topology, or a member does not respond.
    /// </summary>
    Membership,

    /// <summary>The backup timer or its script is missing, is stopped, or differs from the topology's backup schedule.</summary>
    BackupSchedule,
}
