using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Errors;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Copies what an API server needs to reach etcd to control plane hosts: the CA's certificate and the API servers' client
/// certificate with its key.</summary>
/// <remarks>
/// <para>Exactly three files: etcd/ca.crt (0644), apiserver-etcd-client.crt (0644) and apiserver-etcd-client.key (0600), owned by root,
/// below /etc/kubernetes/pki or -CertificatesDirectory. The CA's key is never copied. They are staged, verified and renamed in as by
/// Copy-EtcdMemberFiles; files that are already right are left alone.</para>
/// <para>The client certificate is the first member's, or that of the member -Member names: every member's is as good. Before a host is
/// connected to, chain, key, validity and usage are checked. A host that holds another etcd CA is refused without -ReplaceCa: its API server
/// may use the etcd that goes with it.</para>
/// <para>Each host that has the files is recorded as a control plane host in the topology file and in the staging folder. Certificate
/// renewal, CA rotation, status and reports then include it. To remove a host, delete it from controlPlane in the topology file. To
/// remove the last one, write controlPlane: [].</para>
/// </remarks>
/// <example>
/// <summary>Hand the cluster to a control plane</summary>
/// <code>$topology | Copy-EtcdClientFiles -SshTarget ubuntu@10.0.0.10, ubuntu@10.0.0.11, ubuntu@10.0.0.12</code>
/// <para>Copies to three hosts at once; one row a host.</para>
/// </example>
/// <example>
/// <summary>Then see that a host reaches every member with it</summary>
/// <code>$topology | Copy-EtcdClientFiles -SshTarget ubuntu@10.0.0.10 | Test-EtcdClusterHealth -From ubuntu@10.0.0.10 -Client
/// ApiServer</code>
/// <para>Asks every member from that host, as the API server's client.</para>
/// </example>
[Cmdlet(VerbsCommon.Copy, "EtcdClientFiles", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdClientFiles))]
public sealed class CopyEtcdClientFilesCommand : StepCommand
{
    private string? _directory;

    /// <summary>The topology, or the result of any earlier step, which carries it.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The control plane's hosts: [user@]host[:port], or what New-EtcdSshTarget makes. Settings left out are the
    /// topology's. Default: the control plane hosts that the topology lists.</summary>
    [Parameter(Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("ComputerName"), ValidateNotNullOrEmpty, PSDefaultValue(Help = "the topology's control plane hosts")]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[]? SshTarget { get; set; }

    /// <summary>The certificates directory on the control plane's hosts, absolute. It is recorded in the topology.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the topology's, or /etc/kubernetes/pki")]
    public string? CertificatesDirectory { get; set; }

    /// <summary>Replaces an etcd CA certificate on a host that is another one.</summary>
    [Parameter]
    public SwitchParameter ReplaceCa { get; set; }

    private protected override void Begin()
    {
        if (CertificatesDirectory is { } directory)
        {
            this.Require(directory, () => _directory = ClientSteps.CertificatesDirectory(directory));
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

    private protected override string Activity => "Copying client files";

    // One client certificate a cluster: the first of the members chosen.
    private protected override bool IsPerTopology => true;

    // Only the members' hosts show whether the staging folder still has the cluster's CA.
    private protected override Task ConnectAsync(ClusterWork cluster, CancellationToken cancellationToken)
        => cluster.Topology.ClusterId is null
            ? Task.CompletedTask
            : cluster.GuardAsync(new(ClusterOperation.ConfigureClients, []), run: null, cancellationToken);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ClientFilesProcedure(context, members[0], SshTarget, DirectoryOf(context.Topology)) { ReplacesCa = ReplaceCa };

    private string DirectoryOf(EtcdTopology topology) => _directory ?? topology.ControlPlaneCertificatesDirectory;
}
