namespace EtcdHa;

/// <summary>The kind of difference between a cluster and its topology.</summary>
public enum EtcdDifferenceKind
{
    /// <summary>A file or directory is missing, or its content differs.</summary>
    File,

    /// <summary>Owner and group of a file or directory.</summary>
    Owner,

    /// <summary>Mode of a file or directory.</summary>
    Mode,

    /// <summary>A certificate has the wrong fields or issuer, or has expired.</summary>
    Certificate,

    /// <summary>A private key does not match its certificate.</summary>
    Key,

    /// <summary>
    /// A file that the kubeadm guide does not list is in the certificates directory or the manifest folder. The kubelet runs the files in
    /// the manifest folder.
    /// </summary>
    UnexpectedFile,

    /// <summary>The kubelet unit is not running, or is running with a different configuration.</summary>
    Kubelet,

    /// <summary>An etcd flag in the static pod manifest differs.</summary>
    ManifestFlag,

    /// <summary>Another part of the static pod manifest differs.</summary>
    Manifest,

    /// <summary>The manifest has a different image, or the same tag has a different digest than on the other hosts.</summary>
    Image,

    /// <summary>etcd is not running, or is running with different flags than the topology specifies.</summary>
    Process,

    /// <summary>The running cluster has different members, names, peer URLs or IDs, or a member does not respond.</summary>
    Membership,

    /// <summary>The backup timer or its script: missing, stopped, or different from the topology's schedule.</summary>
    BackupSchedule,
}
