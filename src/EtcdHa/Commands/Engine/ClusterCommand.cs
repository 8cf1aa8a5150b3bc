using EtcdHa.Async;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that works on whole clusters over SSH: all hosts of one in parallel, one cluster after the other.</summary>
public abstract class ClusterCommand : SshCommand
{
    /// <summary>How many hosts are worked on at the same time.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    private protected abstract string Activity { get; }

    // What happens is asked about when it is known: what Effect is to a member is the plan to a cluster.
    private protected sealed override string? Effect => null;

    private protected override StagingUse Staging => StagingUse.Needed;

    private protected sealed override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        ISshConnector connector = Connector(pipeline);
        IGrouping<(EtcdTopology, string), MemberWork>[] clusters = [.. members.GroupBy(w => (w.Topology, w.StagingPath))];
        int failed = 0;
        foreach (IGrouping<(EtcdTopology, string), MemberWork> cluster in clusters)
        {
            (EtcdTopology topology, string staging) = cluster.Key;
            EtcdMember[] chosen = [.. topology.Members.Where(m => cluster.Any(w => w.Member == m))];
            try
            {
                await using var work = new ClusterWork(
                    topology, chosen, staging, ThrottleLimit, Activity, pipeline, connector, Targets);
                await GuardAsync(work, cancellationToken);
                await work.FinishAsync(RunAsync(work, cancellationToken));
            }
            catch (Exception e) when (e is EtcdHaException or ProcedureFailedException && clusters.Length > 1)
            {
                // The other clusters have nothing to do with it.
                failed++;
                pipeline.WriteError(ErrorRecords.From(e, topology, topology.ToString()));
            }
        }

        if (Verdict(failed) is { } verdict)
        {
            pipeline.WriteObject(verdict);
        }
    }

    /// <summary>Works on one cluster, off the pipeline thread.</summary>
    private protected abstract Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken);

    /// <summary>What is written after all clusters, or null.</summary>
    private protected virtual object? Verdict(int failedClusters) => null;
}
