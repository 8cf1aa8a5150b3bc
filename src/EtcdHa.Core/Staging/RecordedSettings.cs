using EtcdHa.Core.Files;
using EtcdHa.Core.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>Finds the current control plane hosts and backup schedule. Commands record them in the topology file and the staging folder,
/// so a <c>$topology</c> variable may be older than both.</summary>
internal static class RecordedSettings
{
    /// <summary>The topology with the settings of its file, and with the staged ones where the file has none.</summary>
    /// <param name="stagingPath">The staging folder. It need not exist.</param>
    public static EtcdTopology Apply(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? file = IfSameCluster(FileOf(topology), topology);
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
        => copy?.Members.Any(m => topology.Members.Any(own => own.Address == m.Address)) == true ? copy : null;

    // Null if there is no file, or if it is no longer a valid topology.
    private static EtcdTopology? FileOf(EtcdTopology topology)
    {
        try
        {
            return topology.Path is null ? null : TopologyRules.Validate(TopologyStore.Load(topology.Path)).Topology;
        }
        catch (EtcdTopologyException)
        {
            return null;
        }
    }
}
