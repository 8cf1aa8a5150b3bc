namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Updates the topology in the user's topology file after a command has changed the cluster. Each method handles one kind of command, and
/// updates only the topology fields that this kind of command changes.
/// </summary>
internal static class TopologyChanges
{
    /// <summary>
    /// Returns the user's topology, updated after a membership change. Only four things are updated: the entry of the changed member, the
    /// cluster ID and UID, the initial-cluster-token, and the setting that names the host that stores the CA key.
    /// </summary>
    /// <param name="file">The topology as stored in the user's topology file.</param>
    /// <param name="desired">The topology after the membership change, which supplies the new values.</param>
    /// <param name="changed">The member that was added, replaced, moved, renamed or removed.</param>
    public static EtcdTopology WithMemberOf(this EtcdTopology file, EtcdTopology desired, EtcdMember changed)
    {
        EtcdMember? old = file.Members.FirstOrDefault(m => m.Name == changed.Name)
            ?? file.Members.FirstOrDefault(m => m.Address == changed.Address);
        EtcdMember? now = old is null ? null : old.At(changed.Address) with { Name = changed.Name, SshTarget = changed.SshTarget };
        return file with
        {
            ClusterId = desired.ClusterId ?? file.ClusterId,
            ClusterUid = desired.ClusterUid ?? file.ClusterUid,
            CaKeyHost = desired.CaKeyHost ?? file.CaKeyHost,

            // If the user's topology file leaves the initial-cluster-token to be generated, do not write the token to that file. A
            // generated token is stored in the staging folder instead.
            InitialClusterToken = file is { InitialClusterToken: null, IsTokenGenerated: true } ? null : desired.InitialClusterToken,
            Members = !desired.Members.Any(m => m.Name == changed.Name) ? [.. file.Members.Where(m => m.Name != changed.Name)]
                : now is null ? [.. file.Members, changed]
                : [.. file.Members.Select(m => m == old ? now : m)],
        };
    }

    /// <summary>
    /// Returns the user's topology, updated after a version change. The Kubernetes version, kubeadm API version and etcd image tag are
    /// updated. The extra etcd arguments are updated too, because flag names depend on the etcd version.
    /// </summary>
    /// <param name="file">The topology as stored in the user's topology file.</param>
    /// <param name="desired">The topology after the version change, which supplies the new values.</param>
    public static EtcdTopology WithVersionOf(this EtcdTopology file, EtcdTopology desired) => file with
    {
        KubernetesVersion = desired.KubernetesVersion,
        KubeadmApiVersion = desired.KubeadmApiVersion,
        ImageTag = desired.ImageTag,
        ImageDigest = desired.ImageDigest,
        ExtraArgs = desired.ExtraArgs,
        Members =
        [
            .. file.Members.Select(
                m => desired.Members.FirstOrDefault(d => d.Name == m.Name) is { } now ? m with { ExtraArgs = now.ExtraArgs } : m),
        ],
    };

    /// <summary>
    /// Returns the topology from the user's file, updated with the settings that <c>Import-EtcdCluster -Refresh</c> read from the hosts.
    /// </summary>
    /// <param name="file">The topology that the file holds.</param>
    /// <param name="refreshed">The topology that was read from the hosts.</param>
    public static EtcdTopology WithHostStateOf(this EtcdTopology file, EtcdTopology refreshed) => file.WithVersionOf(refreshed) with
    {
        ClusterId = refreshed.ClusterId,
        ClusterUid = refreshed.ClusterUid,
        CaKeyHost = refreshed.CaKeyHost,
        BackupSchedule = refreshed.BackupSchedule,
        InitialClusterToken = refreshed.InitialClusterToken,
        IsTokenGenerated = refreshed.IsTokenGenerated,
        ImageRepository = refreshed.ImageRepository,
        ImageName = refreshed.ImageName,
        OmittedArgs = refreshed.OmittedArgs,
        Patches = refreshed.Patches,
        KeyAlgorithm = refreshed.KeyAlgorithm,
        CertificateValidity = refreshed.CertificateValidity,
        CaCertificateValidity = refreshed.CaCertificateValidity,
        HealthCheckTimeout = refreshed.HealthCheckTimeout,
        ExtraEnvs = refreshed.ExtraEnvs,
        ServerCertSans = refreshed.ServerCertSans,
        PeerCertSans = refreshed.PeerCertSans,
        Members =
        [
            .. refreshed.Members.Select(m => file.Members.FirstOrDefault(f => (f.Name, f.Address) == (m.Name, m.Address)) is { } listed
                ? m with { SshTarget = listed.SshTarget } : m),
        ],
    };
}
