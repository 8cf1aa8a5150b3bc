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
/// <para>A command calls <see cref="Resolve"/> at its start. TopologyResolver.SpecialCases.cs has every deliberate difference.</para>
/// </remarks>
internal static partial class TopologyResolver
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
