using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Features.Restore;

namespace EtcdHa.Commands;

/// <summary>Restores a backup as a separate cluster on spare hosts, to rehearse a recovery.</summary>
/// <remarks>
/// <para>The copy consists of the members in -Address. It has its own name, UID, CA, topology file and staging folder. It has no control
/// plane and no backup schedule.</para>
/// <para>The cmdlet never connects to the original cluster, and changes none of its files. It refuses a host that the original's topology
/// lists, or that has the data or the certificates of another cluster.</para>
/// <para>Without -Topology, the copy gets the settings in the backup, and the plan shows them. Of the SSH settings, it gets only the user
/// and the port. Your OpenSSH configuration supplies the rest, such as a key or a jump host.</para>
/// <para>The checks and the phases are those of Restore-EtcdCluster. To resume after an interruption, run the same command again with
/// -Destination. To remove the copy, run Uninstall-EtcdCluster with its topology.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdClusterRestore. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_RestoreDrill.</para>
/// </remarks>
/// <example>
/// <summary>Restore the newest backup on one spare host</summary>
/// <code>New-EtcdDrillCluster -BackupPath ./backups -ClusterName prod -Name drill -Address infra0=10.0.2.6</code>
/// <para>Creates the cluster drill with one member, and its topology in ./drill/etcd.yaml.</para>
/// </example>
[Cmdlet(
    VerbsCommon.New, "EtcdDrillCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = BackupSet)]
[OutputType(typeof(EtcdOperation))]
public sealed class NewEtcdDrillClusterCommand : RestoreCommand
{
    /// <summary>The topology of the original cluster, or the path of its file. The default is the topology in the backup.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true), ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The name of the copy. It must differ from the name of the original.</summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public string Name { get; set; } = "";

    /// <summary>The members of the copy and their spare hosts, as NAME=ADDRESS. Use the original's member names.</summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public string[] Address { get; set; } = [];

    /// <summary>The folder for the copy's etcd.yaml and staging folder. The cmdlet uses existing files only if you name it.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "a folder with the name of the copy")]
    public string? Destination { get; set; }

    private protected override string Activity => "Creating a cluster for a drill";

    private protected override IEnumerable<string> ConfirmedHosts => Address.Select(pair => new EtcdNameValue(pair).Value);

    private protected override RestoreRequest Complete(RestoreRequest request)
    {
        // A piped result brings the original's staging folder along.
        if (StagingPath == TopologyTransformationAttribute.ResultsOf(Topology)?.StagingPath)
        {
            StagingPath = null;
        }

        EtcdNameValue[] addresses = [.. Address.Select(pair => new EtcdNameValue(pair))];
        (string file, string staging, EtcdTopology? existing) = FilesIn(Destination, Name);
        EtcdTopology original = GivenTopology ?? TopologyIn(request.SnapshotPath!);
        EtcdTopology copy = existing ?? RestoreTopology.CopyOf(original, Name, addresses) with { Path = file };
        RestoreTopology.RequireSeparate(original, copy, Name, staging);
        Topology = RestoreTopology.WithAddresses(copy, addresses);
        RestoreTopology.RequireSeparate(original, Topology, Name, staging);
        return request with { IsCopy = true, Original = original, NewFile = existing is null ? copy : null };
    }
}
