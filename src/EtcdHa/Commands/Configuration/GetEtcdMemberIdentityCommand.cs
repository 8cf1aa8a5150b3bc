using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Computes a cluster's IDs, member URLs and etcd image from its topology. The cluster does not have to exist yet.</summary>
/// <remarks>
/// <para>etcd derives each member ID from the member's peer URLs and the initial-cluster-token. It derives the cluster ID from the member
/// IDs. You can compare the computed IDs with the IDs that etcdctl, the etcd logs and Test-EtcdClusterHealth show.</para>
/// <para>The cluster ID is fixed when the cluster is bootstrapped, and does not change when members are added or removed. The cmdlet cannot
/// compute the ID of a member that was added after bootstrap.</para>
/// <para>You can pipe in a topology or specify a topology file. If you do neither, the cmdlet reads the topology from the staging folder.
/// If the topology has no initial-cluster-token yet, the cmdlet uses the token in the staging folder. If that folder has no token either,
/// the cmdlet cannot compute the IDs. You can pipe the output to any cmdlet that takes a topology.</para>
/// </remarks>
/// <example>
/// <summary>Get the IDs of the cluster in the default staging folder</summary>
/// <code>Get-EtcdMemberIdentity</code>
/// <para>Returns one row for each member of the cluster in ./etcd-staging.</para>
/// </example>
/// <example>
/// <summary>Check a cluster when you have only its staging folder</summary>
/// <code>Get-EtcdMemberIdentity -StagingPath ./etcd-staging | Test-EtcdClusterHealth</code>
/// <para>Returns the health of every member.</para>
/// </example>
/// <example>
/// <summary>Get the IDs from a topology file</summary>
/// <code>Get-EtcdMemberIdentity -Path ./etcd.yaml | Select-Object Member, MemberId, ClusterId</code>
/// <para>Validates the file and computes the IDs.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdMemberIdentity", DefaultParameterSetName = ByStaging)]
[OutputType(typeof(EtcdMemberIdentity))]
public sealed class GetEtcdMemberIdentityCommand : PSCmdlet
{
    private const string ByStaging = "Staging";
    private const string ByTopology = "Topology";
    private const string ByPath = "Path";

    private readonly HashSet<(EtcdTopology, string)> _shown = [];

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = ByTopology)]
    [ValidateNotNull]
    [TopologyTransformation]
    public EtcdTopology Topology { get; set; } = null!;

    /// <summary>The paths of topology files. Wildcards are allowed.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByPath), SupportsWildcards, ValidateNotNullOrEmpty]
    public string[] Path { get; set; } = [];

    /// <summary>
    /// The staging folder to read the topology from. If you pass a topology to the cmdlet, the cmdlet reads only the initial-cluster-token
    /// from this folder. The default is the folder etcd-staging next to the topology file. If there is no topology file, the default is
    /// ./etcd-staging.
    /// </summary>
    [Parameter(ParameterSetName = ByStaging)]
    [Parameter(ValueFromPipelineByPropertyName = true, ParameterSetName = ByTopology)]
    [Parameter(ParameterSetName = ByPath)]
    [ValidateNotNullOrEmpty]
    [PSDefaultValue(Help = "etcd-staging")]
    public string? StagingPath { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.RequireValid(Topology);
        if (ParameterSetName == ByPath)
        {
            ShowFiles();
            return;
        }

        string stagingPath = StagingPath ?? MemberCommand.DefaultStagingOf(ParameterSetName == ByTopology ? Topology : null);
        this.Attempt(stagingPath, () =>
        {
            string staging = FilePaths.New(this, stagingPath);
            Show(ParameterSetName == ByTopology ? Topology : StagedTopology.Read(staging), staging);
        });
    }

    private void ShowFiles()
    {
        foreach (string path in Path)
        {
            this.Attempt(path, () =>
            {
                foreach (string file in FilePaths.Existing(this, path, literal: false))
                {
                    this.Attempt(file, () =>
                    {
                        EtcdTopology topology = TopologyRules.Validate(TopologyFiles.Load(file)).Topology;
                        Show(topology, FilePaths.New(this, StagingPath ?? MemberCommand.DefaultStagingOf(topology)));
                    });
                }
            });
        }
    }

    private void Show(EtcdTopology given, string staging)
    {
        // The previous cmdlet in the pipeline may send one object per member. Show each cluster only once.
        if (!_shown.Add((given, staging)))
        {
            return;
        }

        EtcdTopology topology = TopologyResolver.Resolve(given, staging);
        if (!EtcdIds.AreKnown(topology))
        {
            this.Warn(
                $"The member and cluster IDs cannot be calculated, because cluster {topology} has no initial-cluster-token yet. "
                + "Run New-EtcdKubeadmConfig to create the token.");
        }

        WriteObject(MemberIdentities.Of(topology, staging), enumerateCollection: true);
    }
}
