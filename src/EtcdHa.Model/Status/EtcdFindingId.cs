namespace EtcdHa;

/// <summary>The stable identifiers of findings.</summary>
public enum EtcdFindingId
{
    /// <summary>The cluster has not been installed, or its installation was interrupted before it had a quorum.</summary>
    NotInstalled,

    /// <summary>The manifests of a new cluster are installed, but etcd has never started on these hosts.</summary>
    NeverStarted,

    /// <summary>The topology or the staging folder is missing information that the hosts have, or is older than the hosts.</summary>
    LocalStateStale,

    /// <summary>
    /// The cluster may have members that the topology lacks: the import found no proof of the member list, the only member has heard
    /// from another leader, or that member may have started again and a backup lists more members.
    /// </summary>
    MemberListGuessed,

    /// <summary>The cluster has no quorum.</summary>
    QuorumLost,

    /// <summary>The hosts are split into several clusters that each have a leader, as after a restore by hand on one of them.</summary>
    SeparateClusters,

    /// <summary>
    /// The cluster has a quorum, but it has gone back in time, or has lost its UID key. This is a loss of data, or
    /// a rollback on purpose. It is also reported if one stacked node runs alone beside wiped nodes that it has never removed, or
    /// if the objects that kubeadm has created are missing. etcd can start almost empty on a damaged database. It then overwrites what is
    /// left, so stop it first.
    /// </summary>
    ClusterDataLost,

    /// <summary>EtcdHa could not determine whether the cluster has a quorum.</summary>
    QuorumUnknown,

    /// <summary>The members answer reads, but etcd commits nothing.</summary>
    WritesTimeOut,

    /// <summary>The cluster has a quorum, but loses it if one more member fails.</summary>
    NoFaultTolerance,

    /// <summary>The healthy members report different leaders or Raft terms.</summary>
    LeaderUnstable,

    /// <summary>Two healthy members have no connection to each other, so the cluster may not tolerate the loss of its leader.</summary>
    PeersDisconnected,

    /// <summary>A restore was interrupted or is still running.</summary>
    RestoreUnfinished,

    /// <summary>Restore-EtcdObject was interrupted or is still running. It may have stopped kube-controller-manager.</summary>
    ObjectRestoreUnfinished,

    /// <summary>The restore of a salvaged backup has stopped the controller managers and the schedulers. No command starts them.</summary>
    ControllersHeld,

    /// <summary>The API server cannot list a resource type, usually because it cannot decode or decrypt a stored value.</summary>
    ObjectsUnreadable,

    /// <summary>An upgrade or downgrade was paused or interrupted, or is still running.</summary>
    UpgradeUnfinished,

    /// <summary>A CA rotation was paused or interrupted, or is still running.</summary>
    CaRotationUnfinished,

    /// <summary>The addition, removal, repair or change of a member was interrupted or is still running.</summary>
    MemberChangeUnfinished,

    /// <summary>A migration to new hosts was paused or interrupted, or is still running.</summary>
    MigrationUnfinished,

    /// <summary>The member does not respond, and EtcdHa could not find out why.</summary>
    MemberUnreachable,

    /// <summary>Stop-EtcdMember stopped the member.</summary>
    MemberStopped,

    /// <summary>The member has its data, but etcd is not running or is not healthy.</summary>
    MemberDown,

    /// <summary>The member is a learner, or has never started.</summary>
    MemberNotJoined,

    /// <summary>The member is in the topology but not in the cluster.</summary>
    MemberNotInCluster,

    /// <summary>The member is in the cluster but not in the topology.</summary>
    MemberNotInTopology,

    /// <summary>etcd's member list has another peer URL for the member than its host, such as a loopback URL.</summary>
    PeerUrlDiffers,

    /// <summary>The member has not applied 5000 or more Raft entries.</summary>
    MemberLagging,

    /// <summary>The member's data is missing or damaged, or belongs to another member.</summary>
    MemberDataLost,

    /// <summary>The member's data cannot be read, is on an unmounted file system, or is not in the topology's directory.</summary>
    MemberDataUnavailable,

    /// <summary>The host has data that the running cluster lacks, such as a higher revision or the UID key.</summary>
    MemberDataNewer,

    /// <summary>The member's host now belongs to another etcd cluster.</summary>
    HostInOtherCluster,

    /// <summary>
    /// The members have different data. A majority without the UID key may have started empty, so the status then asks which side to keep.
    /// </summary>
    DataInconsistent,

    /// <summary>An etcd alarm is active, so the cluster rejects writes.</summary>
    AlarmActive,

    /// <summary>A database has reached 80% of its quota.</summary>
    DatabaseNearQuota,

    /// <summary>The file system of the data directory is full or almost full.</summary>
    DiskSpaceLow,

    /// <summary>The kubelet is not running or does not start at boot, so etcd or the API server would not be restarted.</summary>
    KubeletDown,

    /// <summary>Connections to a member's peer port or client port are dropped or rejected, although its host is up.</summary>
    PortBlocked,

    /// <summary>On some hosts, a member's DNS name resolves to no address, or to one that does not lead to the member.</summary>
    DnsNameWrong,

    /// <summary>A host no longer has its member's address.</summary>
    AddressMissing,

    /// <summary>The other members reject a member's peer certificate.</summary>
    PeerCertificateRejected,

    /// <summary>Another program uses a port of etcd or the API server.</summary>
    PortInUse,

    /// <summary>The container runtime is not running, or does not serve the kubelet.</summary>
    RuntimeDown,

    /// <summary>The kubelet and the container runtime use different cgroup drivers.</summary>
    CgroupDriverMismatch,

    /// <summary>The kubelet does not start, because swap is on.</summary>
    SwapEnabled,

    /// <summary>The kubelet cannot pull the image of etcd, of the API server or of the sandbox.</summary>
    ImageNotPulled,

    /// <summary>etcd does not start, because a newer minor version has written its data, as after a rollback of the image.</summary>
    EtcdOlderThanData,

    /// <summary>The kubelet keeps stopping etcd, for example because a probe fails.</summary>
    EtcdStoppedByKubelet,

    /// <summary>
    /// The manifest of etcd or the API server cannot be parsed, or has a flag that is rejected. Or etcd's data directory is in no volume.
    /// </summary>
    ManifestInvalid,

    /// <summary>The kubelet cannot start the pod of etcd or the API server, for a reason that has no finding of its own.</summary>
    PodNotStarted,

    /// <summary>The manifest folder has a second file that defines the etcd pod.</summary>
    DuplicateManifest,

    /// <summary>The file system of etcd's data is read-only.</summary>
    DiskReadOnly,

    /// <summary>etcd's user does not own the data.</summary>
    DataOwnerWrong,

    /// <summary>etcd or the API server was killed for lack of memory.</summary>
    OutOfMemory,

    /// <summary>A host's clock differs from those of the other hosts.</summary>
    ClockWrong,

    /// <summary>
    /// A member's database or write-ahead log is damaged. It is also reported if the cluster has no quorum, and a member's database holds
    /// an older Kubernetes cluster besides the present one.
    /// </summary>
    DataDamaged,

    /// <summary>A healthy member's etcd has recently exited, and was started again.</summary>
    MemberRestarted,

    /// <summary>Several recent writes to a member's write-ahead log took more than a second.</summary>
    DiskSlow,

    /// <summary>A member's disk or network latency exceeds a limit of Measure-EtcdCluster.</summary>
    LatencyHigh,

    /// <summary>A healthy member keeps logging the same warning.</summary>
    FrequentWarnings,

    /// <summary>Connections to a healthy member keep failing because of a certificate.</summary>
    CertificateRejected,

    /// <summary>An API server's cache is ahead of etcd, as after a restore without a restart of the control plane.</summary>
    ApiServerCacheStale,

    /// <summary>An API server's --etcd-servers does not lead to this cluster, has only one member, or has non-members.</summary>
    ApiServerEndpointsWrong,

    /// <summary>An API server does not answer requests, although etcd is healthy. It may only need time after an outage.</summary>
    ApiServerNotReady,

    /// <summary>A setting endangers the data or the security of the cluster, such as <c>--force-new-cluster</c>.</summary>
    DangerousSetting,

    /// <summary>Members have <c>initial-cluster-state=new</c>, so they start an empty cluster if they lose their data.</summary>
    BootstrapEnabled,

    /// <summary>A member's manifest has another image than the topology.</summary>
    ImageDiffers,

    /// <summary>The hosts have different CA certificates, kubelet versions or image digests.</summary>
    HostsDiffer,

    /// <summary>A member's file is missing, unexpected or invalid. Only Get-EtcdCluster -Detailed checks this.</summary>
    FileInvalid,

    /// <summary>
    /// Install-EtcdCluster would change the hosts. Without -Detailed, Get-EtcdCluster only notes an edit of the topology's etcd settings.
    /// </summary>
    ChangesPending,

    /// <summary>A certificate expires within 30 days.</summary>
    CertificateExpiring,

    /// <summary>A certificate has expired.</summary>
    CertificateExpired,

    /// <summary>A certificate or key of a member or an API server is missing or invalid, or an API server's key is not protected.</summary>
    CertificateInvalid,

    /// <summary>A member or an API server trusts a CA that did not sign the members' certificates, outside a CA rotation.</summary>
    FurtherCaTrusted,

    /// <summary>etcd accepts the client certificates of Kubernetes, such as those of the kubelets.</summary>
    KubernetesCaTrusted,

    /// <summary>kubeadm's ClusterConfiguration has stacked etcd, or an endpoint that is not a member.</summary>
    KubeadmConfigOutdated,

    /// <summary>The running etcd or kubelet contradicts the configuration that kubeadm was given, or has written.</summary>
    KubeadmConfigDiffers,

    /// <summary>The import could not read a member's settings, so the topology's values are assumptions.</summary>
    SettingsUnknown,

    /// <summary>The cluster has no recent backup, or its scheduled backups fail.</summary>
    BackupMissing,

    /// <summary>The cluster's newest backup on the workstation is not verified.</summary>
    BackupUnverified,

    /// <summary>A backup has the cluster's UID, but is from a copy that was restored elsewhere, such as a rehearsal.</summary>
    BackupOfCopy,

    /// <summary>A host cannot copy its scheduled backups to other storage.</summary>
    BackupNotCopied,

    /// <summary>etcd authentication is enabled, and EtcdHa's client certificate has no user with the root role.</summary>
    PermissionDenied,

    /// <summary>Another EtcdHa command holds the locks of the hosts. It is running, or it was killed a moment ago.</summary>
    HostLocked,

    /// <summary>etcd does not answer this computer directly, so it was queried through an SSH tunnel.</summary>
    QueriedThroughSsh,

    /// <summary>A check was not requested, or does not apply in the current state.</summary>
    CheckSkipped,

    /// <summary>A check was attempted and failed. The cluster's state cannot be Ok.</summary>
    CheckFailed,

    /// <summary>A newer version of EtcdHa has left an operation unfinished, which this version does not know.</summary>
    OperationUnknown,

    /// <summary>Another version of EtcdHa has written the backup script on a host. The backups still run.</summary>
    BackupScriptVersionDiffers,

    /// <summary>Secrets are encrypted with a key that a running API server has, and that its file no longer has.</summary>
    EncryptionKeyOnlyInMemory,

    /// <summary>A host copies its scheduled backups to other storage without encryption. Whoever can read them has every Secret.</summary>
    BackupCopyUnencrypted,
}
