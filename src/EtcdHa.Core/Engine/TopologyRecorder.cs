using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Saves a value, such as the cluster ID, in both copies of a topology: the operator's file and the copy in the staging folder.
/// </summary>
internal static class TopologyRecorder
{
    /// <summary>
    /// Updates fields of a topology in the two files that store it: the operator's topology file and the copy in the staging folder. A file
    /// that does not exist is skipped.
    /// </summary>
    /// <param name="topology">The topology that the command works with.</param>
    /// <param name="stagingPath">The absolute path of the staging folder.</param>
    /// <param name="change">Returns a topology with the updated fields. It is called once for each file.</param>
    /// <param name="warn">Receives a warning if the operator's topology file cannot be updated. This failure does not stop the command,
    /// because the cluster has already been changed.</param>
    /// <returns>The updated topology.</returns>
    /// <exception cref="EtcdStagingException">The staging folder cannot be written.</exception>
    public static EtcdTopology Record(
        EtcdTopology topology, string stagingPath, Func<EtcdTopology, EtcdTopology> change, Action<string> warn)
    {
        if (StagedTopology.Find(stagingPath) is { } staged)
        {
            StagedTopology.Write(change(staged), stagingPath);
        }

        RecordInFile(topology, stagingPath, change, warn);
        return change(topology);
    }

    /// <summary>Saves the ID and the UID of a cluster in both copies of the topology. Existing values are kept.</summary>
    /// <inheritdoc cref="Record"/>
    public static EtcdTopology RecordIdentity(EtcdTopology topology, string stagingPath, string clusterId, string uid, Action<string> warn)
        => Record(
            topology, stagingPath, copy => copy with { ClusterId = copy.ClusterId ?? clusterId, ClusterUid = copy.ClusterUid ?? uid },
            warn);

    /// <summary>
    /// Records the cluster ID and UID if a health check shows that the cluster bootstrapped from this staging folder has a quorum.
    /// </summary>
    /// <param name="uid">Null if the caller cannot record a UID on the hosts. The UID is then the one that an import would derive.</param>
    /// <inheritdoc cref="Record"/>
    public static EtcdTopology RecordFirstBuild(
        EtcdTopology topology, string stagingPath, IEnumerable<EtcdEndpointHealth> health, Action<string> warn, string? uid = null)
    {
        if (topology.ClusterId is not null || !EtcdIds.AreKnown(topology))
        {
            return topology;
        }

        string id = EtcdIds.Hex(EtcdIds.ClusterId(topology));
        if (!health.Any(row => row.HasQuorum == true && row.ClusterId == id) || StagedTopology.Find(stagingPath) is null)
        {
            return topology;
        }

        var folder = new StagingFolder(stagingPath);
        uid ??= ClusterUid.Derive(id, StagedMember.ReadCertificate(folder, folder.CaCertificatePath)?.Document?.Sha256);
        return RecordIdentity(topology, stagingPath, id, uid, warn);
    }

    /// <summary>
    /// Applies one change only to the operator's topology file. Used by commands that write the staging folder's copy themselves.
    /// </summary>
    /// <inheritdoc cref="Record" path="/param"/>
    public static void RecordInFile(EtcdTopology topology, string stagingPath, Func<EtcdTopology, EtcdTopology> change, Action<string> warn)
    {
        if (topology.Path is not { } path || path == new StagingFolder(stagingPath).TopologyPath)
        {
            return;
        }

        try
        {
            TopologyStore.Update(path, change);
        }
        catch (EtcdHaException e)
        {
            warn($"The topology file was not updated. {e.Message} "
                + $"Fix this error, then update the file by running: {CommandText.Refresh(topology, stagingPath)}");
        }
    }
}
