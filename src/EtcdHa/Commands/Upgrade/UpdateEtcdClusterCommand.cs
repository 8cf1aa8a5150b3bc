using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Upgrade;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Gives a running cluster another version of etcd, member by member, while it goes on serving.</summary>
/// <remarks>
/// <para>First the gates of Test-EtcdUpgrade: with an error there nothing is touched. Then every host pulls the images, and a snapshot goes
/// into the staging folder and is verified; it holds every secret of the cluster. Members follow one after the other, the leader last,
/// after it has handed over; the next one when the cluster has been healthy again for 5 s.</para>
/// <para>A member whose new etcd does not come back gets its old manifest again, never old data, and the update pauses: no other member is
/// touched. The same command goes on there, and Update-EtcdCluster -Undo goes back.</para>
/// <para>etcd takes one minor at a time, and some only from a certain patch on. A longer way is gone version by version, each begun when
/// all members have the one before. Arguments that have another name in the new etcd are renamed. Nothing else on the hosts changes: where
/// more than etcd differs from the topology and the parameters, it is refused.</para>
/// <para>On the way from etcd 3.5 to 3.6 each member's data is looked through, while it is stopped, for what clients of etcd 2 left: etcd
/// 3.6 would not start with it. Between etcd 3.4 and 3.5 no users may have to log in.</para>
/// <para>With -Downgrade the version may be of the minor before, from etcd 3.6 on: after the snapshot etcd makes its data fit for it, and
/// then members follow one after the other. Until the last one has it, Update-EtcdCluster -Undo takes that back.</para>
/// <para>With -HoldLast one member keeps its version. As long as it does, Update-EtcdCluster -Undo can go back. The topology's file and the staging
/// folder follow; the result has the new topology.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdRun for each version.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>A new patch</summary>
/// <code>$topology = ($topology | Update-EtcdCluster -EtcdVersion 3.5.30).Topology</code>
/// <para>Asks once, and ends when all members run it. What follows must know the new version: so the new topology is kept.</para>
/// </example>
/// <example>
/// <summary>A new minor, with time to think it over</summary>
/// <code>$topology = ($topology | Update-EtcdCluster -EtcdVersion 3.6.11 -HoldLast).Topology</code>
/// <para>One member stays old. Run it again without -HoldLast to end the update, or Update-EtcdCluster -Undo to go back.</para>
/// </example>
/// <example>
/// <summary>Back to the minor before</summary>
/// <code>$topology = ($topology | Update-EtcdCluster -EtcdVersion 3.5.33 -Downgrade).Topology</code>
/// <para>All members run etcd 3.6, and get 3.5 with the data they have.</para>
/// </example>
/// <example>
/// <summary>Before a cluster gets another Kubernetes version</summary>
/// <code>$topology | Update-EtcdCluster -KubernetesVersion v1.36.3 -WhatIf</code>
/// <para>Tells the way to the etcd and the manifest that kubeadm has for it, and changes nothing.</para>
/// </example>
[Cmdlet(VerbsData.Update, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = OfKubernetes)]
[OutputType(typeof(EtcdOperation))]
public sealed class UpdateEtcdClusterCommand : WholeClusterCommand
{
    private const string OfKubernetes = "KubernetesVersion";
    private const string OfEtcd = "EtcdVersion";

    /// <summary>The version of etcd, such as 3.5.30; or the whole image tag, such as 3.5.30-0, taken literally.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OfEtcd), ValidatePattern(TestEtcdUpgradeCommand.VersionPattern)]
    [ArgumentCompleter(typeof(ImageTagCompleter))]
    public string? EtcdVersion { get; set; }

    /// <summary>The Kubernetes version whose etcd and manifest the members are to have. With -EtcdVersion only the manifest follows
    /// it.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OfKubernetes), Parameter(ParameterSetName = OfEtcd), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    public string? KubernetesVersion { get; set; }

    /// <summary>Lets the version be of the minor before: etcd 3.6 and newer make their data fit for it first.</summary>
    [Parameter(ParameterSetName = OfKubernetes), Parameter(ParameterSetName = OfEtcd)]
    public SwitchParameter Downgrade { get; set; }

    /// <summary>Leaves the last member as it is, until the next call.</summary>
    [Parameter(ParameterSetName = OfKubernetes), Parameter(ParameterSetName = OfEtcd)]
    public SwitchParameter HoldLast { get; set; }

    /// <summary>Rolls back an upgrade or downgrade that is not finished. This is possible while at least one member still runs the
    /// previous version, for example after -HoldLast or a failure. If etcd has forgotten a downgrade and the staging folder is lost,
    /// specify the version with -EtcdVersion instead.</summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(Undo))]
    public SwitchParameter Undo { get; set; }

    /// <summary>Seconds a kubelet has to come up after its restart.</summary>
    [Parameter, Duration(1, 600)]
    public TimeSpan KubeletTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Seconds the running cluster has to allow each restart, and to serve again after it.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>Goes on also where the running cluster stops answering by it, such as one of a single member.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>What to do about data that an earlier member left on a host: Refuse (the default), MoveAside or Adopt. See
    /// Install-EtcdCluster. Nothing is deleted.</summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    private protected override OperationSettings Limits => new()
    {
        KubeletTimeout = KubeletTimeout,
        HealthTimeout = HealthTimeout,
        MayLoseQuorum = AllowQuorumLoss,
    };

    private protected override string Activity => Undo ? "Rolling back etcd" : "Upgrading etcd";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Upgrade, members);

    // -Undo:$false selects the parameter set too, and must not roll back.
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
