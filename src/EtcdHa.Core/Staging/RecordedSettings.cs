using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Reads the current control plane hosts and backup schedule from the topology file and the staging folder. Commands update these settings
/// on disk, so the values in a <c>$topology</c> variable may be outdated.
/// </summary>
internal static class RecordedSettings
{
    /// <summary>
    /// Returns the given topology with two settings reloaded from the topology file: the control plane hosts and the backup schedule. If
    /// the topology file lacks one of these settings, that setting is read from the copy of the topology in the staging folder.
    /// </summary>
    /// <param name="stagingPath">The staging folder. It need not exist.</param>
    public static EtcdTopology Apply(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? file = topology.Path is null ? null : IfSameCluster(TopologyStore.TryLoad(topology.Path), topology);
        EtcdTopology? staged = IfSameCluster(StagedTopology.Find(stagingPath), topology);
        if (file is null && staged is null)
        {
            return topology;
        }

        EtcdTopology controlPlane = file?.ControlPlane is not null ? file
            : staged?.ControlPlane is null || topology.ControlPlane is [] ? topology
            : staged.WithControlPlaneHosts(topology.ControlPlaneHosts());
        EtcdTopology current = topology with
        {
            ControlPlane = controlPlane.ControlPlane,
            ControlPlaneCertificatesDirectory = controlPlane.ControlPlaneCertificatesDirectory,
            BackupSchedule = file?.BackupSchedule ?? staged?.BackupSchedule,
        };
        return current == topology ? topology : current;
    }

    private static EtcdTopology? IfSameCluster(EtcdTopology? copy, EtcdTopology topology)
        => copy is not null && StagedTopology.IsSameCluster(copy, topology) ? copy : null;
}
