using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of the cmdlets that run one step of the kubeadm guide. Unlike a <see cref="ProcedureCommand"/>, such a cmdlet writes one
/// result or non-terminating error per host, so the next cmdlet continues with the remaining hosts.
/// </summary>
public abstract class GuideCommand : ClusterCommand
{
    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The timeouts and safety overrides, such as -AllowQuorumLoss.</summary>
    private protected virtual OperationSettings Limits => new();

    /// <summary>Whether the cmdlet may stop or restart a running member.</summary>
    private protected virtual bool MayDisruptMembers => false;

    /// <summary>Whether the cmdlet asks for confirmation even if no running member is disrupted.</summary>
    private protected bool ConfirmsRoutinePlan { get; private set; }

    private protected sealed override bool ChangesClusters => true;
    private protected sealed override bool IsGuideStep => true;

    /// <param name="members">The members from -Member or from the pipeline; all members by default.</param>
    private protected abstract Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members);

    /// <inheritdoc/>
    protected sealed override void BeginProcessing()
    {
        base.BeginProcessing();

        // With the default $ConfirmPreference (High), a disruptive cmdlet asks only before it stops or restarts a running etcd.
        bool hasDefaultPreference = !MyInvocation.BoundParameters.ContainsKey("Confirm")
            && LanguagePrimitives.TryConvertTo(GetVariableValue("ConfirmPreference"), out ConfirmImpact preference)
            && preference == ConfirmImpact.High;
        ConfirmsRoutinePlan = !MayDisruptMembers || IsDryRun || !hasDefaultPreference;
    }

    /// <summary>Checks a member without contacting its host. A member that fails is left out.</summary>
    private protected virtual void Check(ClusterWork cluster, EtcdMember member) => cluster.Hosts.TargetOf(member);

    // No host is contacted with -WhatIf, or if no member passes the checks on the workstation.
    private protected sealed override async Task GuardAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (ChangeOf(cluster.Members) is { } request && ManagerRule.Refusal(cluster.Topology, request) is { } refusal)
        {
            throw refusal;
        }

        cluster.KeepPassing(member => Check(cluster, member));
        if (IsDryRun || cluster.Members.Count == 0)
        {
            return;
        }

        if (!ConfirmsRoutinePlan)
        {
            await cluster.BeginChangesAsync();
        }

        await GuardHostsAsync(cluster, cancellationToken);
    }

    /// <summary>Connects to the hosts, and runs the <see cref="ClusterGuard"/>.</summary>
    private protected virtual Task GuardHostsAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        foreach (EtcdMember member in cluster.Members)
        {
            ResolvedSshTarget target = cluster.Hosts.TargetOf(member);
            foreach (string text in target.Notices.Append(ConnectionMessage(target)))
            {
                cluster.Pipeline.WriteVerbose($"{member}: {text}");
            }
        }

        return base.GuardAsync(cluster, cancellationToken);
    }

    private protected sealed override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (cluster.Members.Count == 0)
        {
            return;
        }

        ClusterContext context = cluster.ContextFor(ThisRun.On(cluster.Topology), Limits with { IsDryRun = IsDryRun });
        RunEvents events = context.Events with { Detail = cluster.Pipeline.WriteObject, PhaseEnded = _ => { } };
        try
        {
            await Runner.RunAsync(context.With(events), run => Create(run, cluster.Members), ConfirmAsync, cancellationToken);
        }
        catch (ProcedureFailedException e)
        {
            foreach (EtcdMember member in e.Failures.SelectMany(failure => failure.Member is null ? cluster.Members : [failure.Member]))
            {
                AddFailure(context.StagingPath, member);
            }

            await cluster.WriteErrorsAsync(e.Failures, cancellationToken);
        }

        async Task<bool> ConfirmAsync(PlanPrompt plan) => (plan.IsRoutine && !ConfirmsRoutinePlan) || await cluster.ConfirmAsync(plan);
    }
}
