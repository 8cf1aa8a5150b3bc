using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Membership;

/// <summary>A warning at the end of a membership change.</summary>
/// <param name="FollowUp">Null if no command does the task.</param>
internal sealed record RemainingTask(Message Warning, FollowUp? FollowUp = null);

/// <summary>
/// The phases that the procedures to add, remove, repair, rename and move a member share. <see cref="ClusterMembership"/> has their checks
/// and actions. This folder has one procedure for each of these changes.
/// </summary>
internal abstract class MembershipProcedure<TState>(ClusterContext context) : Procedure<TState>(context)
{
    /// <summary>The settings for the member's installation. They decide what happens to any etcd data on its host.</summary>
    public EtcdPlanSettings Install { get; init; } = new();

    /// <summary>How long to wait for a joining member to catch up with the cluster.</summary>
    public TimeSpan CatchUpTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The topology before the change, with the ID that the running cluster reports.</summary>
    protected EtcdTopology Current => Context.Topology with { ClusterId = Context.Facts.Quorum.ClusterId };

    private bool CanReissue => File.Exists(Context.Staging.CaKeyPath);

    protected static string SizeOf(EtcdTopology topology)
        => $"{topology.Members.Count} members, quorum {QuorumRule.MajorityOf(topology.Members.Count)}";

    /// <summary>Returns the member's entry in the member list before the change; null if it has none.</summary>
    protected EtcdQuorumMember? Listed(EtcdMember member) => MemberListRule.Find(Context.Facts.Quorum, member);

    /// <summary>Returns the validated topology in which one member is replaced.</summary>
    protected EtcdTopology Replaced(EtcdMember before, EtcdMember after) => Validated(Current with
    {
        CaKeyHost = Current.HasCaKey(before) ? after.Name : Current.CaKeyHost,
        Members = [.. Current.Members.Select(m => m == before ? after : m)],
    });

    /// <summary>Validates the desired topology and reports its warnings. Also checks that the staged CA is valid.</summary>
    protected EtcdTopology Validated(EtcdTopology desired)
    {
        Context.Staging.Ca.Read(Context.Clock.GetUtcNow());
        ValidatedTopology validated = TopologyRules.Validate(desired);
        foreach (string warning in validated.RepeatedWarnings)
        {
            Context.Events.Warning(warning);
        }

        return validated.Topology;
    }

    protected ClusterMembership For(EtcdTopology topology, EtcdMember member)
        => new(Context.With(topology), topology.Members.First(m => m.Name == member.Name), Install);

    protected Phase RecordChange(MemberChangeRecord record)
        => new("record-change", "Record on the hosts that a membership change is in progress, so that other commands can detect it")
        {
            Pending = Change.On(Context.Topology.Members, "record the unfinished change"),
            Apply = token => record.BeginAsync(Context.Hosts, token),
        };

    /// <summary>
    /// Adds a member as a learner, starts it, and promotes it. A learner does not count toward the quorum, so the quorum is not at risk
    /// while it receives the data.
    /// </summary>
    /// <param name="isListed">Whether an interrupted run has already added the member to etcd's member list.</param>
    /// <param name="idle">The work that earlier phases have done.</param>
    protected Phase[] Join(ClusterMembership joining, bool isListed, InstallWork idle = InstallWork.None) =>
    [
        new("add-learner", $"Add {joining.Member} as a learner")
        {
            Pending = isListed ? [] : Change.OnCluster($"add a learner at {joining.Member.PeerUrl(joining.Topology)}"),
            Apply = joining.AddLearnerAsync,
        },
        .. joining.Install(CatchUpTimeout, isListed ? idle : idle | InstallWork.Restarts).Select(phase => phase with
        {
            Preconditions = [joining.RequireSafeJoinAsync],
            OnFailure = joining.RemoveUnstartedLearnerAsync,
        }),
        new("promote-learner", "Wait until the learner has the cluster's data, and promote it")
        {
            Pending = Change.OnCluster($"make {joining.Member} a voter"),
            Apply = token => joining.PromoteAsync(CatchUpTimeout, token),
        },
    ];

    /// <summary>Returns the last two phases of a membership change.</summary>
    /// <param name="desired">The topology after the change.</param>
    /// <param name="tasks">What remains for the operator to do.</param>
    protected Phase[] Finish(
        ClusterMembership changed, EtcdTopology desired, EtcdMembershipStatus status, params RemainingTask?[] tasks) =>
    [
        new("update-topology", "Record the new list of members. No member is restarted")
        {
            Pending =
            [
                .. Change.OnWorkstation("update the topology"),
                .. status == EtcdMembershipStatus.Removed && CanReissue
                    ? Change.OnWorkstation($"delete the configuration, certificates and keys of {changed.Member}")
                    : [],
                .. Change.On(
                    desired.Members, $"update the file {MemberItems.KubeadmConfigPath} and, if installed, the backup timer",
                    "delete the record of the unfinished membership change"),
            ],
            Apply = token => UpdateTopologyAsync(changed, desired, tasks, token),
        },
        new(
            "verify-cluster",
            status == EtcdMembershipStatus.Removed ? "Count the healthy members" : "Verify the member's health and its data")
        {
            Verify = token => VerifyAsync(changed, status, token),
        },
    ];

    protected void Report(EtcdMember member, string id, EtcdMembershipStatus status, ClusterView view) => Context.Events.Detail(
        new EtcdMembershipChange
        {
            Topology = Topology,
            Member = member,
            StagingPath = Context.StagingPath,
            Status = status,
            MemberId = id,
            Voters = view.Quorum.Voters,
            Healthy = view.Quorum.Healthy,
            Duration = Context.Run.Timer.Elapsed,
        });

    /// <summary>Returns the task of updating the API servers, whose hosts the topology may not list yet.</summary>
    protected RemainingTask ForApiServers(string warning) => Topology.ControlPlaneHosts().Count > 0
        ? new(warning, new FollowUp.UpdateApiServers())
        : new($"{warning} The topology lists no control plane hosts. If API servers use this cluster, Copy-EtcdClientFiles adds their "
            + "hosts to the topology, so that Update-EtcdExternalConfig can update them.");

    /// <summary>
    /// Deletes the staged files of members that have left, because their keys still give full access to etcd. Without the CA key they
    /// stay, because the members could not be added again.
    /// </summary>
    protected void DeleteStagedFiles(IEnumerable<EtcdMember> left)
    {
        if (!CanReissue)
        {
            return;
        }

        foreach (EtcdMember member in left)
        {
            try
            {
                Context.Staging.RemoveMember(member);
            }
            catch (EtcdStagingException e)
            {
                Context.Events.Warning($"The private keys of {member} were not deleted from the staging folder. {e.Message}");
            }
        }
    }

    private void Report(RemainingTask task)
    {
        Context.Events.Warning(task.Warning);
        if (task.FollowUp is { } followUp)
        {
            Context.Events.Recommend(followUp);
        }
    }

    private async Task UpdateTopologyAsync(
        ClusterMembership changed, EtcdTopology desired, IEnumerable<RemainingTask?> tasks, CancellationToken cancellationToken)
    {
        await ClusterMembership.UpdateConfigsAsync(
            Context, desired, desired.Members.Where(m => m.Name != changed.Member.Name), cancellationToken);
        TopologyRecorder.UpdateFile(
            changed.Topology, Context.StagingPath, file => file.WithMemberOf(desired, changed.Member), Context.Events.Warning);
        Topology = desired;
        DeleteStagedFiles(Context.Topology.Members.ExceptBy(desired.Members.Select(m => m.Name), m => m.Name));
        await OperationRecord.EndAsync(Context.Hosts, OperationKind.MemberChange, cancellationToken);
        if (Context.Guard is { Request.MayFinishUpgrade: true })
        {
            await OperationRecord.EndAsync(Context.Hosts, OperationKind.Upgrade, cancellationToken);
        }

        Topology = await new BackupSchedule(Context.With(changed.Topology)).SyncAsync(desired, desired.Members, cancellationToken);
        foreach (RemainingTask task in tasks.OfType<RemainingTask>())
        {
            Report(task);
        }
    }

    private async Task VerifyAsync(ClusterMembership changed, EtcdMembershipStatus status, CancellationToken cancellationToken)
    {
        if (status is EtcdMembershipStatus.Joined or EtcdMembershipStatus.Removed && Topology.ManagedBy == EtcdManager.EtcdHa)
        {
            Report(ForApiServers("The API servers still use the old list of members."));
        }

        if (status == EtcdMembershipStatus.Removed)
        {
            Report(changed.Member, changed.RemovedId, status, await Context.With(Topology).ObserveAsync([], cancellationToken));
            return;
        }

        ClusterView view = await changed.RequireHealthyAsync(cancellationToken);
        Report(changed.Member, view.Find(changed.Member)!.Id!, status, view);
        try
        {
            await DataComparison.CheckAsync(Context.Etcd, view, Context.Events.Warning, cancellationToken);
        }
        catch (EtcdClusterException e)
        {
            // The membership change does not fail, because it is complete, and the data may have differed before it.
            Context.Events.Incomplete(e);
        }
    }
}
