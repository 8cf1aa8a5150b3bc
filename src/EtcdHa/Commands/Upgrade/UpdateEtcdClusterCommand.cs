using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Upgrade;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Upgrades or downgrades etcd, one member at a time. With -Undo, performs a rollback of an unfinished upgrade.</summary>
/// <remarks>
/// <para>The cmdlet first checks the upgrade path, member health, container images and free disk space, and changes nothing if a check
/// fails. It warns about known problems of the target version. With -WhatIf, the cmdlet shows every check and the plan, including the etcd
/// arguments that the target version renames, and how long a rollback is possible.</para>
/// <para>The cmdlet then pulls the required container images on every host and saves a verified etcd snapshot in the staging folder. The
/// snapshot contains every secret of the cluster.</para>
/// <para>The cluster stays available during the upgrade. Before it restarts a member, the cmdlet waits until the cluster has been healthy
/// for 5 seconds. The leader is restarted last, after it has transferred the leadership to another member.</para>
/// <para>If a member does not start with the new version, the cmdlet restores that member's old manifest and stops the upgrade. The
/// member's data is never replaced with older data, and the remaining members are not changed. To resume, run the same command again. To
/// roll back, run Update-EtcdCluster -Undo.</para>
/// <para>etcd can be upgraded by only one minor version at a time, and some upgrades must start from a minimum patch release. If
/// intermediate etcd versions are needed, the cmdlet installs each one on all members before it installs the next. The cmdlet also renames
/// etcd flags that have a different name in the new version.</para>
/// <para>The cmdlet changes no other settings on the hosts. It keeps the rest of each manifest, and refuses the upgrade if the topology
/// would also change the certificates or the kubelet's files.</para>
/// <para>etcd 3.6 does not start if its data directory has leftover data from the v2 API. During an upgrade from 3.5 to 3.6, the cmdlet
/// therefore checks each member for v2 data while that member is stopped. For an upgrade from 3.4 to 3.5, etcd user authentication must be
/// disabled.</para>
/// <para>With -Downgrade, you can go from etcd 3.6 or later to the previous etcd minor version. The cmdlet saves a snapshot, has etcd
/// convert its data to the older format, and then downgrades the members one at a time. Until the last member is downgraded, you can roll
/// back with -Undo.</para>
/// <para>With -HoldLast, one member keeps the old version, so that you can still roll back with -Undo.</para>
/// <para>The cmdlet records the new version in the topology file and in the staging folder. The Topology property of the returned object
/// contains the updated topology.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property has the health and the version of each member afterwards. If
/// the operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_UpgradeRollback.</para>
/// </remarks>
/// <example>
/// <summary>Upgrade to a new patch release</summary>
/// <code>Update-EtcdCluster ./etcd.yaml -EtcdVersion 3.5.30</code>
/// <para>Asks for confirmation once and finishes when all members run the new version. The cmdlet records the new version in
/// etcd.yaml.</para>
/// </example>
/// <example>
/// <summary>Upgrade to a new minor version and keep the option to roll back</summary>
/// <code>Update-EtcdCluster ./etcd.yaml -EtcdVersion 3.6.11 -HoldLast</code>
/// <para>One member keeps the old version. Run the command again without -HoldLast to finish the upgrade.</para>
/// </example>
/// <example>
/// <summary>Roll back an unfinished upgrade</summary>
/// <code>Update-EtcdCluster ./etcd.yaml -Undo</code>
/// <para>Returns the upgraded members to the previous version. At least one member must still run that version.</para>
/// </example>
/// <example>
/// <summary>Downgrade to the previous minor version</summary>
/// <code>Update-EtcdCluster ./etcd.yaml -EtcdVersion 3.5.37 -Downgrade</code>
/// <para>Downgrades all members from etcd 3.6 to 3.5 and keeps their data.</para>
/// </example>
/// <example>
/// <summary>Preview the upgrade for a new Kubernetes version</summary>
/// <code>Update-EtcdCluster ./etcd.yaml -KubernetesVersion v1.36.3 -WhatIf</code>
/// <para>Shows the checks, the upgrade path and the plan, and changes nothing. The target is the etcd version and the manifest that kubeadm
/// uses for Kubernetes v1.36.3.</para>
/// </example>
[Cmdlet(VerbsData.Update, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = ByKubernetes)]
[OutputType(typeof(EtcdOperation))]
public sealed class UpdateEtcdClusterCommand : ProcedureCommand
{
    private const string ByKubernetes = "KubernetesVersion";
    private const string ByEtcd = "EtcdVersion";

    // An etcd version, such as 3.5.30, or an image tag, such as 3.5.30-0.
    private const string VersionPattern = @"^v?\d+\.\d+\.\d+([._-][\w.-]*)?$";

    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The target etcd version, such as 3.5.30, or an exact image tag, such as 3.5.30-0.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByEtcd), ValidatePattern(VersionPattern)]
    [ArgumentCompleter(typeof(ImageTagCompleter))]
    public string? EtcdVersion { get; set; }

    /// <summary>
    /// The target Kubernetes version. The members get the etcd version and the static pod manifest that kubeadm uses for that Kubernetes
    /// version. If you also specify -EtcdVersion, the members get the etcd version from -EtcdVersion, and -KubernetesVersion determines
    /// only the format of the manifest.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = ByKubernetes), Parameter(ParameterSetName = ByEtcd), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    public string? KubernetesVersion { get; set; }

    /// <summary>
    /// Allows a downgrade to the previous etcd minor version. The cluster must currently run etcd 3.6 or later. etcd converts its data to
    /// the older format before the older version is installed.
    /// </summary>
    [Parameter(ParameterSetName = ByKubernetes), Parameter(ParameterSetName = ByEtcd)]
    public SwitchParameter Downgrade { get; set; }

    /// <summary>
    /// Upgrades or downgrades all members except one, so that you can still roll back with -Undo. To finish, run the command again without
    /// -HoldLast.
    /// </summary>
    [Parameter(ParameterSetName = ByKubernetes), Parameter(ParameterSetName = ByEtcd)]
    public SwitchParameter HoldLast { get; set; }

    /// <summary>
    /// Rolls back an unfinished upgrade or downgrade. At least one member must still run the original etcd version, as is the case after
    /// -HoldLast or after a failure. To roll back a downgrade, the cmdlet needs a record of that downgrade, either in etcd or in the
    /// staging folder. If there is no such record, omit -Undo and pass the original etcd version to -EtcdVersion.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(Undo))]
    public SwitchParameter Undo { get; set; }

    /// <summary>
    /// How long to wait for a kubelet to start after its restart. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 600)]
    public TimeSpan KubeletTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long to wait until it is safe to restart each member, and for the cluster to become healthy afterwards. Specify a duration such
    /// as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>
    /// Restarts a member even if the cluster loses its quorum during the restart. A single-member cluster loses its quorum during every
    /// restart. Even with this switch, the cmdlet first waits for temporary health problems to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// Specifies what to do if a host still has the etcd data of an earlier member. Refuse (the default) reports an error. MoveAside
    /// renames the data directory. Adopt reuses the data if its member ID and cluster ID match the topology. No option deletes data. For
    /// details, see Install-EtcdCluster.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    private protected override OperationSettings Limits => new()
    {
        KubeletTimeout = KubeletTimeout,
        HealthTimeout = HealthTimeout,
        MayLoseQuorum = AllowQuorumLoss,
    };

    private protected override string Activity => Undo ? "Rolling back etcd" : "Upgrading etcd";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Upgrade, members);

    // Check the value of -Undo, because -Undo:$false also selects the Undo parameter set but must not start a rollback.
    private protected override void Begin()
    {
        if (ParameterSetName == nameof(Undo) && !Undo)
        {
            this.Terminate(ErrorRecords.From(new EtcdTopologyException(EtcdError.UpgradeTargetMissing), null));
        }
    }

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new UpgradeProcedure(
        context, new(EtcdVersion, KubernetesVersion, new() { StaleData = StaleData }) { HoldLast = HoldLast, MayDowngrade = Downgrade });
}
