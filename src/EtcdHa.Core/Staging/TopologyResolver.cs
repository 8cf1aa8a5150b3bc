using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Makes one topology from its three copies: the operator's variable, the file that it was read from, and topology.yaml in the
/// staging folder. With the staged copy, a script can call New-EtcdTopology on every run, and still get the same token and the same files.
/// </summary>
/// <remarks>
/// <para>Commands record some fields in the file and in the staged copy. They cannot update a variable, and may fail to update the file.
/// So each recorded field has a rule, and all other fields are those of the variable.</para>
/// <list type="bullet">
/// <item>UID and caKeyHost: the file's, or else the variable's, or else the staged one.</item>
/// <item>Cluster ID: the file's, unless the staged copy confirms the variable's. The staged ID fills a gap.</item>
/// <item>Token: it goes with the cluster ID. A generated token gives way to the file's or the staged one.</item>
/// <item>Control plane hosts: the file's, or else the staged hosts together with the variable's.</item>
/// <item>Backup schedule: the file's, or else the staged one. The variable may still have a schedule that a command has removed, so its
/// schedule counts only if neither copy exists.</item>
/// </list>
/// <para>If the staged copy then has another ID or token, one of the copies is outdated, and the command is refused.</para>
/// <para>A command calls <see cref="Resolve"/> at its start. Each other public method is a special case, and says why it differs.</para>
/// </remarks>
internal static class TopologyResolver
{
    /// <exception cref="EtcdStagingException"><c>StagingTokenMismatch</c>, <c>StagingClusterIdMismatch</c>: the topology and the staging
    /// folder have a different token or cluster ID, so one of them is outdated. <c>StagingFolderClusterMismatch</c>: the staging folder
    /// belongs to another cluster.</exception>
    public static EtcdTopology Resolve(EtcdTopology topology, string stagingPath)
    {
        topology = WithFile(topology, stagingPath);
        topology = WithStaged(topology, stagingPath);
        return WithSettings(topology, StagedTopology.Find(stagingPath));
    }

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

    /// <summary>For the facts of a restore, which starts without the recorded backup schedule, but installs it.</summary>
    public static EtcdTopology ResolveForRestoreGuard(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology recorded = WithSettings(topology, StagedTopology.Find(stagingPath));
        return ResolveLeniently(topology, stagingPath) with { BackupSchedule = recorded.BackupSchedule };
    }

    // Takes the ID, the UID, the token and caKeyHost. A file that now describes another cluster is ignored.
    private static EtcdTopology WithFile(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? file = IfSameCluster(TopologyFiles.TryLoadFileOf(topology), topology);
        if (file is null)
        {
            return topology;
        }

        // An export fixes the token in the file, and may keep the one that the file already has.
        if (HasReplaceableToken(topology) && !PendingToken.IsIn(file))
        {
            topology = WithTokenOf(file, topology);
        }

        if (file.CaKeyHost is not null && CanTakeCaKeyHost(topology, file))
        {
            topology = topology with { CaKeyHost = file.CaKeyHost };
        }

        bool confirmsMemberList = !file.MemberListGuessed && TopologyComparison.HasSameAddresses(file, topology);
        topology = topology with
        {
            ClusterUid = file.ClusterUid ?? topology.ClusterUid,
            MemberListGuessed = topology.MemberListGuessed && !confirmsMemberList,
        };
        return KeepsClusterId(topology, file, stagingPath) ? topology : WithClusterIdOf(file, topology);
    }

    // The cluster ID is computed from the token, so both come from the file.
    private static EtcdTopology WithClusterIdOf(EtcdTopology file, EtcdTopology topology)
    {
        if (PendingToken.IsIn(file))
        {
            // The file has no token yet. The variable's stays, but counts as generated, so that the staged token can replace it.
            return topology with { ClusterId = file.ClusterId, InitialClusterTokenGenerated = true };
        }

        return WithTokenOf(file, topology) with { ClusterId = file.ClusterId };
    }

    private static EtcdTopology WithTokenOf(EtcdTopology file, EtcdTopology topology) => topology with
    {
        InitialClusterToken = file.InitialClusterToken,
        InitialClusterTokenGenerated = file.InitialClusterTokenGenerated,
    };

    // A token that was generated for the variable means nothing until a cluster has started with it.
    private static bool HasReplaceableToken(EtcdTopology topology) => topology.InitialClusterTokenGenerated && topology.ClusterId is null;

    private static bool KeepsClusterId(EtcdTopology topology, EtcdTopology file, string stagingPath)
    {
        if (file.ClusterId == topology.ClusterId)
        {
            return true;
        }

        if (topology.ClusterId is null)
        {
            return false;
        }

        // The file is from before the installation, and an earlier cmdlet of the pipeline has found the cluster on the hosts.
        if (file.ClusterId is null && file.InitialClusterToken == topology.InitialClusterToken)
        {
            return true;
        }

        // An earlier command may have written the ID to the staged copy, and then failed to write it to the file.
        EtcdTopology? staged = TopologyFiles.TryLoad(new StagingFolder(stagingPath).TopologyPath);
        return staged?.ClusterId == topology.ClusterId;
    }

    // Fills in the ID, the UID, the token and caKeyHost.
    private static EtcdTopology WithStaged(EtcdTopology topology, string stagingPath)
    {
        if (StagedTopology.FindOwn(topology, stagingPath) is not { } staged)
        {
            return topology;
        }

        topology = WithCaKeyHost(topology, staged);
        if (topology.ClusterUid is null && staged.ClusterUid is not null)
        {
            topology = topology with { ClusterUid = staged.ClusterUid };
        }

        bool hasSameToken = !PendingToken.IsIn(topology) && staged.InitialClusterToken == topology.InitialClusterToken;
        if (hasSameToken || PendingToken.IsIn(staged))
        {
            return WithStagedClusterId(topology, staged, stagingPath);
        }

        return WithStagedToken(topology, staged, stagingPath);
    }

    private static EtcdTopology WithStagedClusterId(EtcdTopology topology, EtcdTopology staged, string stagingPath)
    {
        if (staged.ClusterId is null || staged.ClusterId == topology.ClusterId)
        {
            return topology;
        }

        if (topology.ClusterId is null)
        {
            return topology with { ClusterId = staged.ClusterId };
        }

        CommandLine refresh = CommandText.Refresh(topology, stagingPath);
        throw new EtcdStagingException(EtcdError.StagingClusterIdMismatch, stagingPath, staged.ClusterId, topology.ClusterId, refresh);
    }

    private static EtcdTopology WithStagedToken(EtcdTopology topology, EtcdTopology staged, string stagingPath)
    {
        // Only a generated token gives way. The operator has chosen any other.
        if (!topology.InitialClusterTokenGenerated || staged.InitialClusterToken is null)
        {
            CommandLine refresh = CommandText.Refresh(topology, stagingPath);
            throw new EtcdStagingException(
                EtcdError.StagingTokenMismatch, stagingPath, DescribeToken(staged), DescribeToken(topology), refresh);
        }

        // The cluster ID is computed from the token, so an ID that belongs to the replaced token is dropped.
        string? ownId = PendingToken.IsIn(topology) ? topology.ClusterId : null;
        return topology with { InitialClusterToken = staged.InitialClusterToken, ClusterId = staged.ClusterId ?? ownId };
    }

    // Takes the control plane hosts and the backup schedule.
    private static EtcdTopology WithSettings(EtcdTopology topology, EtcdTopology? staged)
    {
        EtcdTopology? file = IfSameCluster(TopologyFiles.TryLoadFileOf(topology), topology);
        staged = IfSameCluster(staged, topology);
        if (file is null && staged is null)
        {
            return topology;
        }

        // An empty list in the variable says that the cluster has no control plane, so the staged hosts are not added to it.
        EtcdTopology sourceOfHosts = topology;
        if (file?.ControlPlane is not null)
        {
            sourceOfHosts = file;
        }
        else if (staged?.ControlPlane is not null && topology.ControlPlane is not [])
        {
            sourceOfHosts = staged.WithControlPlaneHosts(topology.ControlPlaneHosts());
        }

        EtcdTopology current = topology with
        {
            ControlPlane = sourceOfHosts.ControlPlane,
            ControlPlaneCertificatesDir = sourceOfHosts.ControlPlaneCertificatesDir,
            BackupSchedule = file?.BackupSchedule ?? staged?.BackupSchedule,
        };
        return current == topology ? topology : current;
    }

    private static EtcdTopology? IfSameCluster(EtcdTopology? copy, EtcdTopology topology)
        => copy is not null && TopologyComparison.IsSameCluster(copy, topology) ? copy : null;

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

    // Fills in a missing caKeyHost from another copy, if the topology has that member.
    private static EtcdTopology WithCaKeyHost(EtcdTopology topology, EtcdTopology? other)
    {
        if (topology.CaKeyHost is null && other is not null && CanTakeCaKeyHost(topology, other))
        {
            return topology with { CaKeyHost = other.CaKeyHost };
        }

        return topology;
    }

    private static bool CanTakeCaKeyHost(EtcdTopology topology, EtcdTopology other)
        => other.CaKeyHost == EtcdTopology.NoCaKeyHost || topology.Members.Any(other.HasCaKey);

    private static string DescribeToken(EtcdTopology topology)
    {
        if (PendingToken.IsIn(topology))
        {
            return "a new token";
        }

        return topology.InitialClusterToken ?? TopologyFile.NoToken;
    }
}
