namespace EtcdHa;

/// <summary>The preflight checks that <c>Test-EtcdHost</c> runs.</summary>
public enum EtcdHostCheckKind
{
    /// <summary>Checks that the host is reachable over SSH, that its host key is trusted, and that the login succeeds.</summary>
    Ssh,

    /// <summary>Checks that commands can run as root on the host without an interactive prompt.</summary>
    Sudo,

    /// <summary>Checks that the host's shell can run scripts, and that the programs that EtcdHa needs are installed.</summary>
    Shell,

    /// <summary>Checks that systemd is the host's init system (process ID 1).</summary>
    Systemd,

    /// <summary>Checks that the member's IP address is assigned to the host.</summary>
    Address,

    /// <summary>Checks that the host's time is close to the median time of all hosts.</summary>
    Clock,

    /// <summary>Checks that swap is off, or that the kubelet is configured to start with swap on.</summary>
    Swap,

    /// <summary>
    /// Checks that the host name is a valid Kubernetes node name. The kubelet uses the node name in the name of the etcd pod.
    /// </summary>
    NodeName,

    /// <summary>Checks that the host uses cgroup v2, which kubelet 1.35 and later require.</summary>
    CgroupVersion,

    /// <summary>Checks that the host's inotify limits are high enough for the kubelet to watch files and cgroups.</summary>
    Inotify,

    /// <summary>Checks that the kubelet's systemd unit is usable.</summary>
    Kubelet,

    /// <summary>Checks that the kubelet version is compatible with the topology's Kubernetes version.</summary>
    KubeletVersion,

    /// <summary>Checks that kubeadm is installed on the host. Only <c>-Generator Kubeadm</c> needs kubeadm.</summary>
    Kubeadm,

    /// <summary>Checks that a container runtime is available to the kubelet.</summary>
    ContainerRuntime,

    /// <summary>Checks that the kubelet and the container runtime use the same cgroup driver.</summary>
    CgroupDriver,

    /// <summary>Checks that the etcd image is in the container runtime's image store.</summary>
    Image,

    /// <summary>Checks that the pod sandbox (pause) image is in the container runtime's image store.</summary>
    SandboxImage,

    /// <summary>Checks that a port that etcd needs is free. If the port is in use, the check reports the process that uses it.</summary>
    Port,

    /// <summary>Checks that a DNS name in a member's URLs leads to that member from each host.</summary>
    DnsName,

    /// <summary>Checks that the host can connect to a port on another member's host.</summary>
    Reachability,

    /// <summary>Checks that this computer can connect to the member's client port, directly or through an SSH tunnel.</summary>
    Route,

    /// <summary>Checks that the host does not have another etcd besides this member's etcd.</summary>
    OtherEtcd,

    /// <summary>Checks that the host has enough free disk space and inodes.</summary>
    DiskSpace,

    /// <summary>Checks that the host syncs small writes to disk fast enough for etcd.</summary>
    DiskLatency,

    /// <summary>Checks that root can write to a path that the installation needs.</summary>
    WritablePath,

    /// <summary>Reports the state of SELinux or AppArmor on the host.</summary>
    SecurityModule,

    /// <summary>Reports whether etcd's data directory contains data, and which member that data belongs to.</summary>
    DataDirectory,

    /// <summary>The file system of existing data is writable, and etcd's user owns the data.</summary>
    DataAccess,

    /// <summary>Checks that the member's existing certificates and private keys are valid.</summary>
    Certificates,

    /// <summary>Checks that the member's existing etcd manifest matches the topology.</summary>
    Manifest,

    /// <summary>
    /// Checks that the static pod manifest folder contains no files other than the etcd manifest, because the kubelet runs every manifest
    /// in that folder.
    /// </summary>
    ManifestFolder,

    /// <summary>Not a check, but a summary of those that passed on one host. Its Value is their number.</summary>
    Summary,
}
