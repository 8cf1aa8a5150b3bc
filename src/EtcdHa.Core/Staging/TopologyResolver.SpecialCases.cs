namespace EtcdHa.Core.Staging;

// The callers that cannot use Resolve, each with its reason.
internal static partial class TopologyResolver
{
    /// <summary>
    /// For a command that must also start with an outdated staging folder, such as a restore, a refresh or a status. Takes only the
    /// identity and caKeyHost, and only from the file.
    /// </summary>
    public static EtcdTopology ResolveFromFile(EtcdTopology topology, string stagingPath) => WithFile(topology, stagingPath);

    /// <summary>For a restore or a refresh, which decides the identity itself. Takes only the other recorded fields.</summary>
    public static EtcdTopology ResolveSettings(EtcdTopology topology, EtcdTopology? staged)
        => WithSettings(WithCaKeyHost(topology, staged), staged);

    /// <summary>
    /// For an installation, whose staging folder another command may have written during the prompt. The operator has confirmed the
    /// settings, so neither they nor the file are read again.
    /// </summary>
    /// <inheritdoc cref="Resolve" path="/exception"/>
    public static EtcdTopology ResolveAfterLock(EtcdTopology confirmed, string stagingPath) => WithStaged(confirmed, stagingPath);

    /// <summary>For a first import, whose settings are those of the hosts. It replaces a staged guess, and takes nothing from it.</summary>
    /// <inheritdoc cref="Resolve" path="/exception"/>
    public static EtcdTopology ResolveImported(EtcdTopology found, string stagingPath)
    {
        EtcdTopology? staged = StagedTopology.Find(stagingPath);
        bool isGuess = staged is not null && staged.MemberListGuessed && TopologyComparison.SharesAddress(staged, found);
        return isGuess ? found : WithStaged(found, stagingPath);
    }

    /// <summary>
    /// For the facts and the choice of a backup, which must recognize the cluster even if the copies disagree. The staged copy supplies a
    /// missing ID or UID, and replaces a generated token. It is not checked.
    /// </summary>
    public static EtcdTopology ResolveLeniently(EtcdTopology topology, string stagingPath)
    {
        if (StagedTopology.Find(stagingPath) is not { } staged)
        {
            return topology;
        }

        return topology with
        {
            ClusterId = topology.ClusterId ?? staged.ClusterId,
            ClusterUid = topology.ClusterUid ?? staged.ClusterUid,
            InitialClusterToken = topology.InitialClusterTokenGenerated ? staged.InitialClusterToken : topology.InitialClusterToken,
        };
    }

    /// <summary>
    /// For the next steps of an error. Their commands name the file, so they must come from the data directory that the file has. A
    /// variable has the old one while the operator moves the data.
    /// </summary>
    public static EtcdTopology ResolveForAdvice(EtcdTopology topology)
    {
        EtcdTopology? file = IfSameCluster(TopologyFiles.TryLoadFileOf(topology), topology);
        return file is null ? topology : topology with { DataDir = file.DataDir };
    }

    /// <summary>For the facts of a restore, which starts without the recorded backup schedule, but installs it.</summary>
    public static EtcdTopology ResolveForRestoreGuard(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology recorded = WithSettings(topology, StagedTopology.Find(stagingPath));
        return ResolveLeniently(topology, stagingPath) with { BackupSchedule = recorded.BackupSchedule };
    }

    /// <summary>
    /// For an export, whose topology replaces a file and therefore wins. If both describe the same cluster, the file supplies the recorded
    /// fields that are missing. A script can then create and export its topology on every run.
    /// </summary>
    public static EtcdTopology ResolveExported(EtcdTopology topology, EtcdTopology file)
    {
        // The topology was read from this file, so a field that it lacks was removed on purpose.
        bool isEditOfFile = topology.Path == file.Path && topology.ClusterId == file.ClusterId;
        if (isEditOfFile || !TopologyComparison.IsSameCluster(file, topology))
        {
            return topology;
        }

        bool hasFileRecordedCluster = file.InitialClusterToken is not null || file.ClusterId is not null;
        bool takesToken = HasReplaceableToken(topology) && hasFileRecordedCluster;
        if (!takesToken && topology.InitialClusterToken != file.InitialClusterToken)
        {
            // Another token makes another cluster on the same hosts.
            return topology;
        }

        // So does another name, unless the topology has a cluster ID. The cluster has then only been renamed.
        if (topology.ClusterId is null && topology.Name != file.Name)
        {
            return topology;
        }

        EtcdTopology sourceOfHosts = topology.ControlPlane is null ? file : topology;
        return WithCaKeyHost(topology, file) with
        {
            InitialClusterToken = file.InitialClusterToken,
            InitialClusterTokenGenerated = takesToken ? file.InitialClusterTokenGenerated : topology.InitialClusterTokenGenerated,
            ClusterId = topology.ClusterId ?? file.ClusterId,
            ClusterUid = topology.ClusterUid ?? file.ClusterUid,
            MemberListGuessed = topology.ClusterId is null ? file.MemberListGuessed : topology.MemberListGuessed,
            ControlPlane = sourceOfHosts.ControlPlane,
            ControlPlaneCertificatesDir = sourceOfHosts.ControlPlaneCertificatesDir,
            BackupSchedule = topology.BackupSchedule ?? file.BackupSchedule,
        };
    }
}
