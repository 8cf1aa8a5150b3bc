using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>Saves what a command has changed or learned in the staged copy of a topology, and in the operator's file.</summary>
internal static class TopologyRecorder
{
    /// <summary>Saves recorded fields in the staged copy and in the operator's file. A copy that does not exist is skipped.</summary>
    /// <param name="change">Called once for each copy.</param>
    /// <param name="warn">Receives a warning if the operator's file cannot be updated. This failure does not stop the command, because the
    /// cluster has already been changed.</param>
    /// <returns>The changed topology.</returns>
    /// <exception cref="EtcdStagingException">The staging folder cannot be written.</exception>
    public static EtcdTopology Update(
        EtcdTopology topology, string stagingPath, Func<EtcdTopology, EtcdTopology> change, Action<Message> warn)
    {
        if (StagedTopology.Find(stagingPath) is { } staged)
        {
            // Writing an unchanged copy would hide the operator's edits in it.
            EtcdTopology changed = change(staged);
            if (!TopologyComparison.AreEqual(changed, staged))
            {
                WriteStaged(changed, stagingPath);
            }
        }

        UpdateFile(topology, stagingPath, change, warn);
        return change(topology);
    }

    /// <summary>The part of <see cref="Update"/> for a command that writes the staged copy itself.</summary>
    public static void UpdateFile(EtcdTopology topology, string stagingPath, Func<EtcdTopology, EtcdTopology> change, Action<Message> warn)
    {
        if (topology.Path is null || topology.Path == new StagingFolder(stagingPath).TopologyPath)
        {
            return;
        }

        try
        {
            EditFile(topology, stagingPath, change);
        }
        catch (EtcdHaException e)
        {
            warn($"The topology file was not updated. {e.Message} "
                + "Fix this error, then update the file by running:" + CommandText.Refresh(topology, stagingPath));
        }
    }

    /// <summary>
    /// Every command saves the operator's file through this method. If the file lacks the cluster's identity, it gets that of the staged
    /// copy, which has recorded it before.
    /// </summary>
    /// <param name="topology">Must have a file.</param>
    /// <exception cref="EtcdHaException">The file cannot be read or written, or it now describes another cluster.</exception>
    public static void EditFile(EtcdTopology topology, string stagingPath, Func<EtcdTopology, EtcdTopology> change)
    {
        EtcdTopology? staged = StagedTopology.Find(stagingPath);
        TopologyFiles.Edit(topology.Path!, file =>
        {
            EtcdTopology changed = change(file);
            if (!TopologyComparison.IsSameCluster(file, topology) && !TopologyComparison.IsSameCluster(changed, topology))
            {
                throw new EtcdStagingException(EtcdError.TopologyFileUnwritable, topology.Path, "it now describes another cluster");
            }

            return WithIdentityOf(changed, staged);
        });
    }

    private static EtcdTopology WithIdentityOf(EtcdTopology file, EtcdTopology? staged)
    {
        if (staged?.ClusterId is null || file.ClusterUid is not null || !TopologyComparison.IsSameCluster(staged, file))
        {
            return file;
        }

        bool hasSameId = file.ClusterId is null || file.ClusterId == staged.ClusterId;
        bool hasSameToken = PendingToken.IsIn(file) || file.InitialClusterToken == staged.InitialClusterToken;
        return hasSameId && hasSameToken ? file with { ClusterId = staged.ClusterId, ClusterUid = staged.ClusterUid } : file;
    }

    /// <summary>Writes the topology into the staging folder, unless the file already has the same content.</summary>
    public static void WriteStaged(EtcdTopology topology, string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        folder.WriteGenerated(folder.TopologyPath, StagedTopology.Text(topology));
    }

    /// <summary>Checks whether the topology, or its file, has no cluster UID.</summary>
    public static bool LacksIdentity(EtcdTopology topology)
        => topology.ClusterUid is null || TopologyFiles.TryLoadFileOf(topology) is { ClusterUid: null };

    /// <summary>Saves the ID and the UID of a cluster in both copies of the topology. Existing values are kept.</summary>
    public static EtcdTopology RecordIdentity(EtcdTopology topology, string stagingPath, string clusterId, string uid, Action<Message> warn)
    {
        return Update(topology, stagingPath, copy => TopologyComparison.IsSameCluster(copy, topology) ? WithIdentity(copy) : copy, warn);

        EtcdTopology WithIdentity(EtcdTopology copy)
            => copy with { ClusterId = copy.ClusterId ?? clusterId, ClusterUid = copy.ClusterUid ?? uid };
    }

    /// <summary>
    /// Records the cluster ID and UID if a health check shows that the cluster bootstrapped from this staging folder has a quorum.
    /// </summary>
    /// <param name="uid">Null if the caller cannot record a UID on the hosts. The UID is then the one that an import would derive.</param>
    public static EtcdTopology RecordFirstBuild(
        EtcdTopology topology, string stagingPath, IEnumerable<EtcdEndpointHealth> health, Action<Message> warn, string? uid = null)
    {
        if (topology.ClusterId is not null || !EtcdIds.AreKnown(topology))
        {
            return topology;
        }

        string id = EtcdIds.Hex(EtcdIds.ClusterId(topology));
        if (!health.Any(row => row.HasQuorum == true && row.ClusterId == id) || (uid is null && StagedTopology.Find(stagingPath) is null))
        {
            return topology;
        }

        var folder = new StagingFolder(stagingPath);
        uid ??= ClusterUid.Derive(id, StagedMember.ReadCa(folder)?.Document?.Sha256);
        return RecordIdentity(topology, stagingPath, id, uid, warn);
    }

    /// <summary>
    /// Moves the cluster's files from the staging folder to another one, and then removes the identity from the operator's file. Until both
    /// are done, one of the copies still prevents a second bootstrap.
    /// </summary>
    /// <exception cref="EtcdHaException">A file cannot be moved or written.</exception>
    public static EtcdTopology ForgetIdentity(EtcdTopology topology, string stagingPath, string keptPath)
    {
        var folder = new StagingFolder(stagingPath);
        foreach (string entry in folder.ClusterEntries())
        {
            folder.Files.MoveInto(entry, keptPath);
        }

        EtcdTopology fresh = WithoutIdentity(topology);
        if (topology.Path == folder.TopologyPath)
        {
            WriteStaged(fresh, stagingPath);
        }
        else if (topology.Path is not null)
        {
            EditFile(topology, stagingPath, WithoutIdentity);
        }

        return fresh;
    }

    /// <summary>Returns the topology of a new cluster with the same hosts and settings.</summary>
    private static EtcdTopology WithoutIdentity(EtcdTopology topology) => topology with
    {
        ClusterId = null,
        ClusterUid = null,
        InitialClusterToken = null,
        InitialClusterTokenGenerated = true,
        MemberListGuessed = false,
    };
}
