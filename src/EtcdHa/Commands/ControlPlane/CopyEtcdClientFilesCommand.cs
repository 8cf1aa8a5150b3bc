using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Errors;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>
/// Copies the etcd client files to control plane hosts. These are the CA certificate, and the API server's client certificate and key.
/// </summary>
/// <remarks>
/// <para>The cmdlet copies three files: etcd/ca.crt (0644), apiserver-etcd-client.crt (0644) and apiserver-etcd-client.key (0600). The
/// destination is /etc/kubernetes/pki, unless you specify -CertificatesDir. The files are owned by root. The CA key is never copied.
/// Each file is uploaded, verified, and then renamed to its final name. Files that are up to date are not changed.</para>
/// <para>The staging folder has one API server client certificate for each member. An API server can use any of these certificates. The
/// cmdlet copies the first member's certificate, unless you select another member with -Member. Before connecting to a host, the cmdlet
/// checks the certificate's chain, private key, validity period and key usage.</para>
/// <para>After Import-EtcdCluster or Remove-EtcdStaging, the staging folder has no private keys. A host then keeps its own
/// certificate if that is valid. Any other host gets a new certificate, or, if the staging folder has no CA key, a member's certificate
/// with the key from that member's host. No key is saved on the workstation.</para>
/// <para>If a host already has a different etcd CA certificate, the cmdlet refuses to change that host, because the host's API server might
/// use another etcd cluster. Use -ReplaceCa to overwrite the CA certificate.</para>
/// <para>The cmdlet records each host that has the three files as a control plane host, both in the topology file and in the staging
/// folder. The cmdlets for certificate renewal, CA rotation, status and reports then include that host. To stop managing a host, delete it
/// from the controlPlane list in the topology file. If the list becomes empty, write controlPlane: [] in the file.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <parameter name="Member" default="the first member">The member whose client certificate is copied.</parameter>
/// <example>
/// <summary>Copy the client files to the control plane</summary>
/// <code>Copy-EtcdClientFiles ./etcd.yaml -SshTarget ubuntu@10.0.0.10, ubuntu@10.0.0.11, ubuntu@10.0.0.12</code>
/// <para>Copies the files to three hosts in parallel, and returns one row for each host.</para>
/// </example>
/// <example>
/// <summary>Copy the files and test the connection to every member</summary>
/// <code>Copy-EtcdClientFiles ./etcd.yaml -SshTarget ubuntu@10.0.0.10 | Test-EtcdClusterHealth -From ubuntu@10.0.0.10 -Client
/// ApiServer</code>
/// <para>Copies the files to 10.0.0.10. Then connects from that host to every member, using the API server's client certificate.</para>
/// </example>
[Cmdlet(VerbsCommon.Copy, "EtcdClientFiles", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdClientFiles))]
public sealed class CopyEtcdClientFilesCommand : GuideCommand
{
    private string? _directory;

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The control plane hosts to copy the files to. Specify each host as [user@]host[:port] or as an object from New-EtcdSshTarget. SSH
    /// settings that you omit are taken from the topology. By default, the cmdlet uses the control plane hosts that the topology lists.
    /// </summary>
    [Parameter(Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("ComputerName"), ValidateNotNullOrEmpty, PSDefaultValue(Help = "the topology's control plane hosts")]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[]? SshTarget { get; set => field = this.BindOnce(value); }

    /// <summary>
    /// The absolute path of the certificates directory on the control plane hosts. The cmdlet saves this path in the topology.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    [PSDefaultValue(Help = "the directory saved in the topology, or /etc/kubernetes/pki if none is saved")]
    public string? CertificatesDir { get; set; }

    /// <summary>Overwrites the etcd CA certificate on a control plane host even if it differs from the CA in the staging folder.</summary>
    [Parameter]
    public SwitchParameter ReplaceCa { get; set; }

    /// <summary>Hides -FailedMembers, because the cmdlet needs the certificate of only one member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    private protected override void Begin()
    {
        if (CertificatesDir is { } directory)
        {
            this.Require(directory, () => _directory = ClientItems.CertificatesDirectory(directory));
        }
    }

    private protected override void Check(EtcdTopology topology)
    {
        if (SshTarget is null)
        {
            ControlPlaneRules.RequireHosts(topology);
        }

        ControlPlaneRules.RequireOneDirectory(topology, SshTarget ?? topology.ControlPlaneHosts(), DirectoryOf(topology));
    }

    // Every cluster in the pipeline would use the hosts that the parameters specify.
    private protected override bool IsSequential => SshTarget is not null;

    private protected override IEnumerable<string?> NamedHosts => SshTarget?.Select(host => host.Host) ?? [];

    private protected override string Activity => "Copying client files";

    // The control plane needs only one client certificate, so only that of the first selected member is copied.
    private protected override bool IsPerTopology => true;

    // The member's host is not changed.
    private protected override void Check(ClusterWork cluster, EtcdMember member)
    {
    }

    // Only the etcd hosts can show whether the staged CA is still the CA that the cluster uses. A topology that was written
    // again for a running cluster looks like a new one, so its CA must not replace another unchecked.
    private protected override async Task GuardHostsAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        bool isNewCluster = cluster.Topology is { ClusterId: null, ManagedBy: EtcdManager.EtcdHa };
        if (!isNewCluster || ReplaceCa)
        {
            // The guard refuses the host of another cluster only if it is a target.
            IReadOnlyList<EtcdMember> targets = isNewCluster ? cluster.Topology.Members : [];
            await cluster.GuardAsync(new(ClusterOperation.ConfigureClients, targets), run: null, cancellationToken);
        }
    }

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ClientFilesProcedure(context, members[0], SshTarget, DirectoryOf(context.Topology)) { ReplacesCa = ReplaceCa };

    private string DirectoryOf(EtcdTopology topology) => _directory ?? topology.ControlPlaneCertificatesDir;
}
