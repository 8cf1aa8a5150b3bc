using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>One step of the kubeadm guide. It uses the runner as <see cref="ProcedureCommand"/> does, but it is made for the middle of a
/// pipeline: it writes one result for each host and one non-terminating error for each host that fails, so that the next step continues
/// with the other hosts.</summary>
public abstract class StepCommand : ClusterCommand
{
    /// <summary>The timeouts and waivers that the cmdlet's parameters set.</summary>
    private protected virtual OperationSettings Limits => new();

    /// <summary>Creates the procedure from the cmdlet's parameters.</summary>
    /// <param name="members">The members that were chosen with -Member or by the results of an earlier step; all by default.</param>
    private protected abstract Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members);

    /// <summary>Whether the whole plan goes through ShouldProcess. If not, the step asks only before it disrupts a running etcd.</summary>
    private protected virtual bool ConfirmsPlan => true;

    // The plan of a step needs no host. The guard runs after the confirmation, so that -WhatIf and a missing file connect to none.
    private protected sealed override Task GuardAsync(ClusterWork cluster, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Passes the cluster guard. This is the first connection to a host.</summary>
    private protected virtual Task ConnectAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        foreach (EtcdMember member in cluster.Members)
        {
            try
            {
                ResolvedSshTarget target = cluster.Hosts.TargetOf(member);
                target.Notices.Append(ConnectionMessage(target)).ToList().ForEach(text => cluster.Pipeline.WriteVerbose($"{member}: {text}"));
            }
            catch (EtcdHaException)
            {
                // The procedure leaves out a host whose SSH settings are invalid, and reports it.
            }
        }

        return base.GuardAsync(cluster, cancellationToken);
    }

    private protected sealed override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ClusterContext context = cluster.ContextFor(ThisRun.On(cluster.Topology), Limits with { IsDryRun = IsDryRun });
        try
        {
            RunEvents events = context.Events with
            {
                Detail = cluster.Pipeline.WriteObject,
                PhaseEnded = _ => { },
                ConfirmDisruption = ConfirmsPlan ? context.Events.ConfirmDisruption : cluster.ConfirmAsync,
            };
            await Runner.RunAsync(context.With(events), run => Create(run, cluster.Members), ConfirmAsync, cancellationToken);
        }
        catch (ProcedureFailedException e)
        {
            foreach (Failure failure in e.Failures)
            {
                string? host = failure.Member?.Name;
                cluster.Pipeline.WriteError(ErrorRecords.From(failure.Error, (object?)host ?? cluster.Topology, host));
            }
        }

        async Task<bool> ConfirmAsync(string plan)
        {
            bool isConfirmed = !ConfirmsPlan || await cluster.ConfirmAsync(plan);
            await (isConfirmed ? ConnectAsync(cluster, cancellationToken) : Task.CompletedTask);
            return isConfirmed;
        }
    }
}
