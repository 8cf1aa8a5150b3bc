using System.Net;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Features.Migration;

namespace EtcdHa.Commands;

/// <summary>Migrates stacked or systemd-managed etcd to new hosts. Kubernetes keeps running.</summary>
/// <remarks>
/// <para>Import the cluster with Import-EtcdCluster -IncludeCaKey first. The cmdlet takes a snapshot, and adds the new members one at a
/// time as learners, with certificates from the existing CA. It then points the API servers at the new members one at a time, and updates
/// kubeadm's ClusterConfiguration. Finally, it removes the old members, and renames their manifests and data. It does not change the
/// kubelet configuration or the certificates on the old hosts.</para>
/// <para>The cmdlet updates the API servers on the old members' hosts, and on the hosts in the topology's controlPlane field. If there is
/// only one API server, its restart is an outage of the Kubernetes API.</para>
/// <para>To resume after an interruption, run the same command again. Until the first old member is removed, you can add -Undo to go back.
/// Afterwards, the topology lists the new members, and EtcdHa manages the cluster.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdExternalConfigUpdate for each API server, and an
/// EtcdMembershipChange for each removed member. If the operation fails, the cmdlet reports a terminating error. See
/// about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_MigrateToExternalEtcd.</para>
/// </remarks>
/// <example>
/// <summary>Migrate from stacked to external etcd</summary>
/// <code>Move-EtcdCluster ./etcd.yaml -NewMember infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8</code>
/// <para>Shows the plan, asks for confirmation, and migrates the cluster.</para>
/// </example>
/// <example>
/// <summary>Stop before the point of no return</summary>
/// <code>Move-EtcdCluster ./etcd.yaml -NewMember infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 -KeepOldMembers</code>
/// <para>Leaves the old members in the cluster. Run the command again without -KeepOldMembers to finish, or with -Undo to go back.</para>
/// </example>
[Cmdlet(VerbsCommon.Move, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = Forward)]
[OutputType(typeof(EtcdOperation))]
public sealed class MoveEtcdClusterCommand : ProcedureCommand
{
    private const string Forward = "Forward";

    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// All members that the cluster has after the migration, as name=address or objects from New-EtcdMember. Their hosts must not be
    /// Kubernetes nodes. The members get the topology's shared settings, such as the image and the extra arguments.
    /// </summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public EtcdMember[] NewMember { get; set; } = [];

    /// <summary>Stops before the old members are removed, so that you can test the cluster and update other etcd clients.</summary>
    [Parameter(ParameterSetName = Forward)]
    public SwitchParameter KeepOldMembers { get; set; }

    /// <summary>
    /// Points the control plane at the old members again, and removes the new members. This is possible until an old member is removed.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = "Undo")]
    public SwitchParameter Undo { get; set; }

    /// <summary>
    /// The IP addresses of etcd clients that you update yourself. No member is removed while an unknown client is connected to it. If you
    /// specify the address of a control plane host, you must update the API server on that host yourself.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public IPAddress[] KnownClient { get; set; } = [];

    /// <summary>
    /// How long to wait for the cluster or an API server to become healthy. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(240);

    /// <summary>
    /// Restarts an API server even if its EncryptionConfiguration has lost a key that values in etcd need. Those values become unreadable.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowMissingEncryptionKey { get; set; }

    /// <summary>
    /// How long to wait for each new member to receive the cluster's data. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter(ParameterSetName = Forward), Duration(1, 86400)]
    public TimeSpan CatchUpTimeout { get; set; } = TimeSpan.FromSeconds(600);

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    /// <summary>Hides -ClusterThrottleLimit, because every cluster would use the hosts in -NewMember.</summary>
    public override int ClusterThrottleLimit { get; set; } = 1;

    private EtcdMember[] Resolved => field ??= MemberAddresses.Resolve(NewMember);

    private protected override IEnumerable<string?> NamedHosts => NewMember.Select(member => member.SshTargetOrDefault().Host);

    private protected override string Activity => "Migrating the cluster";

    private protected override OperationSettings Limits => new()
    {
        HealthTimeout = HealthTimeout,
        MayLackEncryptionKeys = AllowMissingEncryptionKey,
    };

    private protected override void Check(EtcdTopology topology)
    {
        if (topology.ManagedBy == EtcdManager.EtcdHa)
        {
            throw new EtcdClusterException(EtcdError.MigrationNotNeeded, topology) { Subject = topology };
        }

        MigrationTopologies.Of(topology, Resolved);
    }

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Migrate, members);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => Undo
        ? new UndoMigrationProcedure(context, Resolved) { KnownClients = KnownClient }
        : new MigrationProcedure(context, Resolved)
        {
            KeepsOldMembers = KeepOldMembers,
            KnownClients = KnownClient,
            CatchUpTimeout = CatchUpTimeout,
        };
}
