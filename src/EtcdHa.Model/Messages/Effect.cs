namespace EtcdHa;

/// <summary>
/// What a shell command or a manual task does. Unlike a cmdlet, it checks nothing when it runs, so the planner must decide beforehand
/// whether it is safe. See Status/Advice/README.md in the core.
/// </summary>
[Flags]
internal enum Effect
{
    /// <summary>Changes nothing on any host.</summary>
    Reads = 1 << 0,

    /// <summary>Changes a host, but not what etcd serves. It can be undone, and it lasts or says how to make it last.</summary>
    ChangesHost = 1 << 1,

    /// <summary>Lets the kubelet apply etcd's manifest. An etcd that already matches its manifest keeps running.</summary>
    MayStartPod = 1 << 2,

    /// <summary>Starts etcd, or restarts it if it runs.</summary>
    RestartsEtcd = 1 << 3,

    /// <summary>Corrects etcd's manifest or settings, so that etcd starts or restarts with them.</summary>
    CorrectsSettings = 1 << 4,

    /// <summary>Stops etcd, and keeps it from starting.</summary>
    StopsEtcd = 1 << 5,

    /// <summary>Takes a member's data out of use, and keeps it under a name that the status finds.</summary>
    RenamesData = 1 << 6,

    /// <summary>Mounts a file system over the data directory.</summary>
    HidesData = 1 << 7,

    /// <summary>Deletes the data directory, as kubeadm reset does.</summary>
    DeletesData = 1 << 8,

    /// <summary>Deletes keys from etcd.</summary>
    DeletesKeys = 1 << 9,

    /// <summary>Replaces certificates or keys. The new files exist before the old ones are moved.</summary>
    ReplacesKeys = 1 << 10,

    /// <summary>Changes what all hosts share, such as etcd's member list. It is right for all of them.</summary>
    ChangesCluster = 1 << 11,

    /// <summary>Writes Kubernetes objects, such as kubeadm's ConfigMap. It is right for all nodes.</summary>
    ChangesObjects = 1 << 12,

    /// <summary>Starts or restarts Kubernetes components, which then act on the data that etcd serves.</summary>
    StartsControlPlane = 1 << 13,

    /// <summary>Removes what an unfinished restore has left. Its commands check each host before they start anything.</summary>
    EndsRestore = 1 << 14,

    /// <summary>Lets members reach each other that cannot now.</summary>
    ConnectsMembers = 1 << 15,

    /// <summary>Ends a running API server, which then forgets the encryption keys that it has read.</summary>
    StopsApiServer = 1 << 16,
}
