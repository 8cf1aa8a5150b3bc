using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>Finds the current control plane hosts and backup schedule. Commands record them in the topology file and the staging folder,
/// so a <c>$topology</c> variable may be older than both.</summary>
internal static class RecordedSettings
{
    /// <summary>Returns the topology with the settings from its file. Settings that the file lacks come from the staged copy.</summary>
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
