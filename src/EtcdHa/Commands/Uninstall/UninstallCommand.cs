using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that takes members off their hosts. It looks first, says what that means for the quorum, and asks.</summary>
public abstract class UninstallCommand : ProcedureCommand
{
    /// <summary>Seconds etcd has to end once its manifest is gone.</summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(90);

    /// <summary>Goes on also where a running cluster stops answering by it that is to stay.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    // Certificates need no staging folder to be moved aside.
    private protected sealed override StagingUse Staging => StagingUse.IfPresent;

    private protected sealed override OperationSettings Limits => new()
    {
        HealthTimeout = Timeout,
        StopTimeout = Timeout,
        MayLoseQuorum = AllowQuorumLoss,
    };
}
