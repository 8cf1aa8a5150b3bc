namespace EtcdHa;

/// <summary>The preflight checks that <c>Test-EtcdHost</c> runs.</summary>
public enum EtcdHostCheckKind
{
    /// <summary>The host is reachable over SSH, its host key is trusted, and the login succeeds.</summary>
    Ssh,

    /// <summary>Commands can run as root without a prompt.</summary>
    Sudo,

    /// <summary>The host's shell can run scripts, and the required programs are installed.</summary>
    Shell,

    /// <summary>systemd is process 1.</summary>
    Systemd,

    /// <summary>The member's address is assigned to the host.</summary>
    Address,

    /// <summary>The host's clock is close to the median clock of all hosts.</summary>
    Clock,

    /// <summary>Swap is off, or the kubelet is configured to start with swap on.</summary>
    Swap,

    /// <summary>The host name is a valid node name. The kubelet uses it in the name of the etcd pod.</summary>
    NodeName,

    /// <summary>The host uses cgroup v2, which kubelet 1.35 and later require.</summary>
    CgroupVersion,

    /// <summary>The inotify limits are high enough for the kubelet to watch files and cgroups.</summary>
    Inotify,

    /// <summary>The kubelet's systemd unit is usable.</summary>
    Kubelet,

    /// <summary>The kubelet version is compatible with the topology's Kubernetes version.</summary>
    KubeletVersion,

    /// <summary>kubeadm is installed on the host. Only <c>-Generator Kubeadm</c> needs it.</summary>
    Kubeadm,

    /// <summary>A container runtime is available to the kubelet.</summary>
    ContainerRuntime,

    /// <summary>The kubelet and the container runtime use the same cgroup driver.</summary>
    CgroupDriver,

    /// <summary>The etcd image is in the container runtime's image store.</summary>
    Image,

    /// <summary>The pod sandbox (pause) image is in the container runtime's image store.</summary>
    SandboxImage,

    /// <summary>Checks that a port that etcd needs is free. If the port is in use, the check reports the process that uses it.</summary>
    Port,

    /// <summary>This host can connect to a port of another member's host.</summary>
    Reachability,

    /// <summary>Checks that the host has no etcd other than this member.</summary>
    OtherEtcd,

    /// <summary>The host has enough free disk space and inodes.</summary>
    DiskSpace,

    /// <summary>Small writes are synced to disk fast enough.</summary>
    DiskLatency,

    /// <summary>Root can write to a path that the installation needs.</summary>
    WritablePath,

    /// <summary>Reports the state of SELinux or AppArmor on the host.</summary>
    SecurityModule,

    /// <summary>Reports whether etcd's data directory contains data, and which member that data belongs to.</summary>
    DataDirectory,

    /// <summary>The member's existing certificates and keys are valid.</summary>
    Certificates,

    /// <summary>The member's existing manifest matches the topology.</summary>
    Manifest,

    /// <summary>The manifest folder has no other files. The kubelet runs every manifest in the folder.</summary>
    ManifestFolder,

    /// <summary>A summary row that stands for all checks that passed on a host. The row's Value is the number of passed checks.</summary>
    Summary,
}
