using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of cmdlets that uninstall members. They inspect the hosts, show the effect on the quorum, and prompt for confirmation.
/// </summary>
public abstract class UninstallCommand : ProcedureCommand
{
    /// <summary>
    /// How long to wait for etcd to exit after its manifest is removed. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(90);

    /// <summary>Continues even if the remaining members lose their quorum.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    // The staging folder is optional, because uninstalling only renames files on the hosts and copies nothing to them.
    private protected sealed override StagingUse Staging => StagingUse.IfPresent;

    private protected sealed override OperationSettings Limits => new()
    {
        HealthTimeout = Timeout,
        StopTimeout = Timeout,
        MayLoseQuorum = AllowQuorumLoss,
    };
}
