using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of cmdlets that perform one step of the kubeadm HA etcd guide and are chained in a pipeline. Unlike
/// <see cref="ProcedureCommand"/>, such a cmdlet writes one result per host, and a non-terminating error for each failed host. The next
/// cmdlet in the pipeline then continues with the remaining hosts.
/// </summary>
public abstract class GuideCommand : ClusterCommand
{
    /// <summary>The timeouts and safety overrides, such as -AllowQuorumLoss, from the cmdlet's parameters.</summary>
    private protected virtual OperationSettings Limits => new();

    private protected sealed override bool ChangesClusters => true;

    /// <summary>Creates the <see cref="Procedure"/> object that performs this cmdlet's work, based on the cmdlet's parameters.</summary>
    /// <param name="members">The members that were selected with -Member or piped in from the previous cmdlet; all members by
    /// default.</param>
    private protected abstract Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members);

    /// <summary>
    /// Whether the cmdlet calls ShouldProcess once to confirm all planned changes together. If false, the cmdlet asks for confirmation only
    /// when it is about to stop or restart a running etcd.
    /// </summary>
    private protected virtual bool ConfirmsPlan => true;

    // Refuses only a read-only cluster. The other safety checks are postponed to ConnectAsync, which runs after the user has confirmed the
    // changes. Those checks need SSH connections. Postponing them means that no host is contacted if -WhatIf is set or a required local
    // file is missing.
    private protected sealed override Task GuardAsync(ClusterWork cluster, CancellationToken cancellationToken)
        => ChangeOf(cluster.Members) is { WorksOnReadOnlyCluster: false } && ReadOnlyRule.Refusal(cluster.Topology) is { } refusal
            ? throw refusal : Task.CompletedTask;

    /// <summary>
    /// Opens the SSH connections to the members' hosts, and runs the cluster's safety checks (see <see cref="ClusterGuard"/>).
    /// </summary>
    private protected virtual Task ConnectAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        foreach (EtcdMember member in cluster.Members)
        {
            try
            {
                ResolvedSshTarget target = cluster.Hosts.TargetOf(member);
                target.Notices.Append(ConnectionMessage(target)).ToList()
                    .ForEach(text => cluster.Pipeline.WriteVerbose($"{member}: {text}"));
            }
            catch (EtcdHaException)
            {
                // This host's SSH settings are invalid. Ignore the error for now: the cmdlet reports it later, when it tries to work on the
                // host, and then skips the host.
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
            await (ConfirmsPlan ? Task.CompletedTask : cluster.BeginChangesAsync());
            bool isConfirmed = !ConfirmsPlan || await cluster.ConfirmAsync(plan);
            await (isConfirmed ? ConnectAsync(cluster, cancellationToken) : Task.CompletedTask);
            return isConfirmed;
        }
    }
}
