using System.Diagnostics;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that changes who the members of a running cluster are, one at a time.</summary>
public abstract class MembershipCommand : PlanCommand
{
    private readonly long _start = Stopwatch.GetTimestamp();

    /// <summary>Time since the command began.</summary>
    private protected TimeSpan Elapsed => Stopwatch.GetElapsedTime(_start);

    /// <summary>Seconds the running cluster has to allow each change, and to serve again after it.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    private protected override StagingUse Staging => StagingUse.Needed;

    /// <summary>True when the loss of the quorum was asked for.</summary>
    private protected virtual bool MayLoseQuorum => false;

    /// <exception cref="EtcdTopologyException"><c>MembersOneAtATime</c>.</exception>
    private protected static EtcdMember OneOf(ClusterWork cluster) => cluster.Members is [{ } one] ? one
        : throw new EtcdTopologyException(EtcdError.MembersOneAtATime, string.Join(", ", cluster.Members)) { Subject = cluster.Topology };

    /// <summary>The running cluster's member at the address that the topology has for one: a name alone may be another's by now.</summary>
    private protected static EtcdQuorumMember? Find(EtcdQuorum now, EtcdMember member)
        => now.Members.FirstOrDefault(m => m.PeerUrls.Contains(member.PeerUrl(now.Topology)));

    /// <summary>Looks at the cluster, which must tell who its members are.</summary>
    /// <param name="changing">The member that is to change; of the others each must be where the topology has it, and vote.</param>
    /// <param name="moved">The same member where an interrupted run may have brought it.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdMembersUnknown</c>, <c>EtcdMembersDiffer</c>: nothing was touched.</exception>
    private protected static async Task<EtcdQuorum> ObserveAsync(
        ClusterWork cluster, EtcdMember changing, CancellationToken cancellationToken, EtcdMember? moved = null)
    {
        EtcdQuorum found = await ListAsync(cluster, cancellationToken);
        // A cluster that runs has one: another, made now, nobody would trust.
        new StagingFolder(cluster.StagingPath).Ca.Read(DateTimeOffset.UtcNow);
        EtcdMember[] expected = [.. cluster.Topology.Members.Where(m => m.Name != changing.Name)];
        string[] others =
        [
            .. found.Members.Except([Find(found, changing), Find(found, moved ?? changing)]).OfType<EtcdQuorumMember>()
                .Where(m => m.IsLearner || !expected.Any(e => Find(found, e) == m))
                .Select(m => $"{m.Name} ({string.Join(", ", m.PeerUrls)}) is {(m.IsLearner ? "a learner" : "not in the topology")}"),
            .. expected.Where(m => Find(found, m) is null).Select(m => $"{m} is no member at {m.PeerUrl(cluster.Topology)}"),
        ];
        return others.Length == 0 ? found : throw MembersDiffer(cluster, found, string.Join("; ", others));
    }

    /// <summary>Looks at the cluster, which must tell who its members are.</summary>
    /// <exception cref="EtcdClusterException"><c>EtcdMembersUnknown</c>.</exception>
    private protected static async Task<EtcdQuorum> ListAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdQuorum found = (await cluster.Context.ObserveAsync([], cancellationToken)).Quorum;
        return found.IsListKnown ? found
            : throw new EtcdClusterException(
                EtcdError.EtcdMembersUnknown, cluster.Topology, string.Join("; ", found.Problems))
            { Subject = found };
    }

    /// <summary>Checks the topology as it is to be; what is allowed and may surprise is told.</summary>
    private protected static EtcdTopology Validated(ClusterWork cluster, EtcdTopology desired)
    {
        ValidatedTopology validated = TopologyRules.Validate(desired);
        foreach (string warning in validated.Warnings)
        {
            cluster.Pipeline.WriteWarning(warning);
        }

        return validated.Topology;
    }

    /// <summary>The topology with a member changed.</summary>
    private protected static EtcdTopology Validated(ClusterWork cluster, EtcdQuorum now, EtcdMember member, EtcdMember changed)
        => Validated(cluster, cluster.Topology with
        {
            ClusterId = now.ClusterId,
            CaKeyHost = cluster.Topology.HoldsCaKey(member) ? changed.Name : cluster.Topology.CaKeyHost,
            Members = [.. cluster.Topology.Members.Select(m => m == member ? changed : m)],
        });

    /// <summary>What -WhatIf and the prompt add for the member whose host gets the CA key.</summary>
    private protected static string CaKeyEffect(EtcdTopology topology, EtcdMember member)
        => topology.HoldsCaKey(member) ? "; its host gets the CA's private key (caKeyHost)" : "";

    /// <summary>The running cluster's member that is to change and stay itself.</summary>
    /// <param name="changed">The member as an interrupted run may have left it.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdMembersDiffer</c>: it is none, or does not vote yet.</exception>
    private protected static EtcdQuorumMember Voter(ClusterWork cluster, EtcdQuorum now, EtcdMember member, EtcdMember changed)
        => (Find(now, member) ?? Find(now, changed)) is { IsLearner: false } found ? found
            : throw MembersDiffer(cluster, now, $"{member} is no voting member");

    private protected static EtcdClusterException MembersDiffer(ClusterWork cluster, EtcdQuorum now, string difference)
        => new(EtcdError.EtcdMembersDiffer, cluster.Topology, difference, RefreshCommand.For(cluster.Topology, cluster.StagingPath))
        {
            Subject = now,
        };

    /// <summary>Works on one member, in a run of its own.</summary>
    /// <param name="work">Gives false when it failed, which was told.</param>
    private protected async Task WorkAsync(ClusterWork cluster, string finishCommand, Func<ClusterMembership, Task<bool>> work)
    {
        var settings = new OperationSettings { HealthTimeout = TimeSpan.FromSeconds(HealthTimeoutSec), MayLoseQuorum = MayLoseQuorum };
        ClusterContext context = cluster.ContextFor(ThisRun.On(cluster.Topology), settings);
        var membership = new ClusterMembership(context, cluster.Request(Settings)) { FinishCommand = finishCommand };
        bool isDone = false;
        try
        {
            isDone = await work(membership);
        }
        finally
        {
            context.Run.HasFailed = !isDone;
        }
    }

    /// <summary>Does it, under the locks of the staging folder and of all hosts that can be reached.</summary>
    /// <param name="cluster">The topology as it is to be, or for a removal as it is, and its one member that changes.</param>
    /// <param name="change">Gives the cluster afterwards; null when it failed, which was told.</param>
    private protected Task ChangeAsync(
        ClusterWork cluster, EtcdTopology desired, EtcdMembershipStatus status, string finishCommand,
        Func<ClusterMembership, Task<ClusterView?>> change, CancellationToken cancellationToken)
        => WorkAsync(cluster, finishCommand, async membership =>
    {
        if (await change(membership) is not { } view)
        {
            return false;
        }

        EtcdMember member = cluster.Members[0];
        await membership.FollowAsync(desired, cancellationToken);
        cluster.FollowFile(desired, member);
        await OperationRecord.EndAsync(cluster.Hosts, OperationKind.MemberChange, cancellationToken);
        if (cluster.Hosts.Guard is ClusterGuard { Request.MayFinishUpgrade: true })
        {
            await OperationRecord.EndAsync(cluster.Hosts, OperationKind.Upgrade, cancellationToken);
        }

        desired = await cluster.Backups().SyncAsync(desired, desired.Members, cancellationToken);
        if (status != EtcdMembershipStatus.Replaced)
        {
            cluster.Pipeline.WriteWarning(
                "The API servers still use the old list of members. To update them, pipe the result into Update-EtcdExternalConfig.");
        }

        bool hasLeft = status == EtcdMembershipStatus.Left;
        EtcdQuorumMember? changed = view.Find(member);
        if (!hasLeft && changed is not { Service: EtcdMemberService.Serving })
        {
            string why = changed?.Reason ?? "the cluster does not tell of it";
            throw new EtcdTimeoutException(EtcdError.EtcdNotBack, member.Name, HealthTimeoutSec, why) { Subject = member };
        }

        cluster.Pipeline.WriteObject(new EtcdMembershipChange
        {
            Topology = desired,
            Member = member,
            StagingPath = cluster.StagingPath,
            Status = status,
            MemberId = membership.MemberId,
            Voters = view.Quorum.Voters,
            Serving = view.Quorum.Serving,
            Duration = Elapsed,
        });
        if (!hasLeft)
        {
            await membership.CompareAsync(view, cancellationToken);
        }

        return true;
    });
}
