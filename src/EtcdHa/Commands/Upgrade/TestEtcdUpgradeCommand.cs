using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Features.Upgrade;

namespace EtcdHa.Commands;

/// <summary>Tells whether a running cluster can get another version of etcd, and by which versions. Changes nothing.</summary>
/// <remarks>
/// <para>One row a gate: the versions on the way, the members' health, arguments that the new etcd has under another name or does not know,
/// images, room on the disks, what is known against the version, and how long there is a way back. With an Error Update-EtcdCluster refuses
/// to begin.</para>
/// </remarks>
/// <example>
/// <summary>See the way to a new minor</summary>
/// <code>$topology | Test-EtcdUpgrade -EtcdVersion 3.6.11</code>
/// <para>Names the patches that all members need first.</para>
/// </example>
/// <example>
/// <summary>Is the etcd of a Kubernetes version within reach?</summary>
/// <code>$topology | Test-EtcdUpgrade -KubernetesVersion v1.36.3 -Quiet</code>
/// <para>True when no gate is shut.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdUpgrade", DefaultParameterSetName = OfKubernetes)]
[OutputType(typeof(EtcdUpdateCheck), typeof(bool))]
public sealed class TestEtcdUpgradeCommand : ClusterCommand
{
    /// <summary>What a version, or an image tag that begins with one, looks like.</summary>
    internal const string VersionPattern = @"^v?\d+\.\d+\.\d+([._-][\w.-]*)?$";

    private const string OfKubernetes = "KubernetesVersion";
    private const string OfEtcd = "EtcdVersion";

    private bool _isOpen = true;

    /// <summary>The version of etcd, such as 3.5.30; or the whole image tag, such as 3.5.30-0, taken literally.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OfEtcd), ValidatePattern(VersionPattern)]
    [ArgumentCompleter(typeof(ImageTagCompleter))]
    public string? EtcdVersion { get; set; }

    /// <summary>The Kubernetes version whose etcd and manifest the members are to have. With -EtcdVersion only the manifest follows
    /// it.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OfKubernetes), Parameter(ParameterSetName = OfEtcd), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    public string? KubernetesVersion { get; set; }

    /// <summary>Lets the version be of the minor before, as -Downgrade of Update-EtcdCluster does.</summary>
    [Parameter]
    public SwitchParameter Downgrade { get; set; }

    /// <summary>Gives one Boolean instead of rows.</summary>
    [Parameter]
    public SwitchParameter Quiet { get; set; }

    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Looking at the cluster";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdTopology desired = UpgradePath.Desired(cluster.Topology, EtcdVersion, KubernetesVersion);
        ClusterView view = await cluster.Context.ObserveAsync(cluster.Topology.Members, cancellationToken);
        var update = new ClusterUpgrade(view, desired, cluster.StagingPath) { MayDowngrade = Downgrade };
        IReadOnlyList<EtcdUpdateCheck> checks = await update.CheckAsync(cluster.Hosts, cluster.Etcd, cancellationToken);
        _isOpen &= checks.All(c => c.Severity != EtcdCheckSeverity.Error);
        cluster.Pipeline.WriteObjects(Quiet ? [] : checks);
    }

    private protected override object? Verdict(int failedClusters) => Quiet ? _isOpen && failedClusters == 0 : null;
}
