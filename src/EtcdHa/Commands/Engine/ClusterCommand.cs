using EtcdHa.Async;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of cmdlets that work on whole clusters over SSH. Clusters are processed one at a time, and their hosts in parallel.
/// </summary>
public abstract class ClusterCommand : SshCommand
{
    /// <summary>The maximum number of hosts to process in parallel.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    private protected abstract string Activity { get; }

    // The base class uses this text to ask for confirmation once per member. Return null to disable those prompts, because a cmdlet that
    // works on whole clusters asks once per cluster instead.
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
                await work.FinishAsync(RunAsync(work, cancellationToken), cancellationToken);
            }
            catch (Exception e) when (e is EtcdHaException or ProcedureFailedException && clusters.Length > 1)
            {
                // Report this cluster's failure as a non-terminating error, so that the remaining clusters are still processed.
                failed++;
                pipeline.WriteError(ErrorRecords.From(e, topology, topology.ToString()));
            }
        }

        if (FinalResult(failed) is { } verdict)
        {
            pipeline.WriteObject(verdict);
        }
    }

    /// <summary>Processes one cluster. Runs on the thread pool.</summary>
    private protected abstract Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken);

    /// <summary>Returns an object to write to the pipeline after all clusters have been processed; null to write nothing.</summary>
    private protected virtual object? FinalResult(int failedClusters) => null;
}
