using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that takes members off their hosts. It looks first, says what that means for the quorum, and asks.</summary>
public abstract class UninstallCommand : ClusterCommand
{
    /// <summary>Seconds etcd has to end once its manifest is gone.</summary>
    [Parameter, ValidateRange(1, 3600)]
    public int TimeoutSec { get; set; } = 90;

    /// <summary>Goes on also where a running cluster stops answering by it that is to stay.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Refuses members that were named, or not named.</summary>
    /// <returns>True when the whole cluster is to end.</returns>
    private protected abstract bool EndsCluster(ClusterWork cluster);

    // Certificates need no staging folder to be moved aside.
    private protected sealed override StagingUse Staging => StagingUse.IfPresent;

    private protected sealed override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        bool endsCluster = EndsCluster(cluster);
        var settings = new OperationSettings { HealthTimeout = TimeSpan.FromSeconds(TimeoutSec), MayLoseQuorum = AllowQuorumLoss };
        ClusterContext context = cluster.Begin(ThisRun, settings);
        var removal = new ClusterRemoval(context, context.NewQuorumGuard())
        {
            WithoutData = cluster.Guard!.MembersWithoutData,
        };
        IReadOnlyList<EtcdMember> seen = await removal.ObserveAsync(cluster.Members, cancellationToken);

        // A cluster that has members the topology does not know is not this topology's alone to end.
        endsCluster &= !removal.HasOthers;
        if (!endsCluster && !AllowQuorumLoss && removal.Effect is { KeepsQuorum: false })
        {
            throw new EtcdClusterException(EtcdError.RemovalBreaksQuorum, removal.EffectText) { Subject = cluster.Topology };
        }

        IReadOnlyList<EtcdMember> chosen = await cluster.ChooseAsync(seen, removal.Describe);

        // The timers are removed with the members. The topology must know their schedule, so that a restore installs them again.
        await cluster.Backups().AdoptAsync(cluster.Topology, chosen, cancellationToken);
        await removal.RemoveAsync(
            chosen,
            endsCluster,
            TimeSpan.FromSeconds(TimeoutSec),
            result => cluster.Pipeline.WriteObject(result with { StagingPath = cluster.StagingPath }),
            cancellationToken);
    }
}
