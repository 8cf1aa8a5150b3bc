using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Features.Upgrade;

namespace EtcdHa.Commands;

/// <summary>Checks whether a cluster is ready for an etcd upgrade or downgrade, and shows the upgrade path.</summary>
/// <remarks>
/// <para>The cmdlet returns one row for each check. It checks the upgrade path, member health, container images and free disk space. It
/// also reports etcd arguments that the target version renames or removes, known problems of the target version, and how long a rollback is
/// possible.</para>
/// <para>If a check has the severity Error, Update-EtcdCluster refuses to start. This cmdlet changes nothing.</para>
/// <para>See about_EtcdHa_UpgradeRollback.</para>
/// </remarks>
/// <example>
/// <summary>Show the upgrade path to a new etcd minor version</summary>
/// <code>$topology | Test-EtcdUpgrade -EtcdVersion 3.6.11</code>
/// <para>The output lists any etcd patch releases that all members must run before they can be upgraded to 3.6.11.</para>
/// </example>
/// <example>
/// <summary>Check an upgrade to the default etcd version of a Kubernetes release</summary>
/// <code>$topology | Test-EtcdUpgrade -KubernetesVersion v1.36.3 -Quiet</code>
/// <para>With -Quiet, the cmdlet returns $true if no check found an error.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdUpgrade", DefaultParameterSetName = OfKubernetes)]
[OutputType(typeof(EtcdUpgradeCheck), typeof(bool))]
public sealed class TestEtcdUpgradeCommand : ClusterCommand
{
    /// <summary>A regular expression that matches an etcd version, such as 3.5.30, or an etcd image tag, such as 3.5.30-0.</summary>
    internal const string VersionPattern = @"^v?\d+\.\d+\.\d+([._-][\w.-]*)?$";

    private const string OfKubernetes = "KubernetesVersion";
    private const string OfEtcd = "EtcdVersion";

    /// <summary>The target etcd version, such as 3.5.30, or an exact image tag, such as 3.5.30-0.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OfEtcd), ValidatePattern(VersionPattern)]
    [ArgumentCompleter(typeof(ImageTagCompleter))]
    public string? EtcdVersion { get; set; }

    /// <summary>
    /// The Kubernetes version whose etcd version you want to upgrade to. The cmdlet checks an upgrade to the etcd version and the static
    /// pod manifest that kubeadm uses for this Kubernetes version. If you also specify -EtcdVersion, the Kubernetes version determines only
    /// the manifest.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = OfKubernetes), Parameter(ParameterSetName = OfEtcd), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    public string? KubernetesVersion { get; set; }

    /// <summary>
    /// Checks whether the cluster is ready for a downgrade (Update-EtcdCluster -Downgrade). With this switch, the target etcd version may
    /// be one minor version older than the current etcd version.
    /// </summary>
    [Parameter]
    public SwitchParameter Downgrade { get; set; }

    /// <summary>
    /// Makes the cmdlet return a single Boolean instead of one result per check. The value is $true if no check found an error.
    /// </summary>
    [Parameter]
    public SwitchParameter Quiet { get; set; }

    /// <summary>Removes the inherited -Member parameter, because this cmdlet always checks the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Inspecting the cluster";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdTopology desired = UpgradePath.Desired(cluster.Topology, EtcdVersion, KubernetesVersion);
        ClusterView view = await cluster.Context.ObserveAsync(cluster.Topology.Members, cancellationToken);
        var update = new ClusterUpgrade(view, desired, cluster.StagingPath) { MayDowngrade = Downgrade };
        IReadOnlyList<EtcdUpgradeCheck> checks = await update.CheckAsync(cluster.Hosts, cluster.Etcd, cancellationToken);
        cluster.HasPassed = checks.All(c => c.Severity != EtcdCheckSeverity.Error);
        cluster.Pipeline.WriteObjects(Quiet ? [] : checks);
    }

    private protected override object? FinalResult(bool hasSucceeded) => Quiet ? hasSucceeded : null;
}
