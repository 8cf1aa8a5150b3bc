using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Membership;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Commands;

/// <summary>Adds a member to a running cluster: prepares its host, lets it copy the data as a learner, and gives it a vote.</summary>
/// <remarks>
/// <para>A learner takes nothing from the quorum: whatever goes wrong before it votes, the cluster goes on as before, and the same command
/// goes on where it was; one that never starts is taken out again. It votes once it is at most a hundredth of the entries behind and the
/// cluster is steady, and then all members must have the same data. Members that run are not restarted.</para>
/// <para>Add members one at a time, up to 3, 5 or 7: an even number survives no more losses than one less. While a member is down none can
/// be added; replace it with Repair-EtcdMember, or remove it first. etcd 3.3 and older know no learners and are refused.</para>
/// <para>The result carries the new topology; the staging folder has it, too, and its file is updated in place. API
/// servers learn of the new member by Update-EtcdExternalConfig.</para>
/// </remarks>
/// <example>
/// <summary>From three members to five</summary>
/// <code>'infra3=10.0.0.9', 'infra4=10.0.0.10' | ForEach-Object { $topology = ($topology | Add-EtcdMember $_).Topology }</code>
/// <para>One after the other; each asks first, and ends when the member votes.</para>
/// </example>
[Cmdlet(VerbsCommon.Add, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMembershipChange))]
public sealed class AddEtcdMemberCommand : MembershipCommand
{
    /// <summary>The topology, or the result of any earlier step, which carries it.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true), ValidateNotNull]
    [TopologyTransformation]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The new member: name=address, or what New-EtcdMember makes.</summary>
    [Parameter(Mandatory = true, Position = 0), ValidateNotNull]
    [MadeBy(typeof(NewEtcdMemberCommand))]
    public EtcdMember NewMember { get; set; } = null!;

    /// <summary>Seconds the new member has to get the cluster's data.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int CatchUpTimeoutSec { get; set; } = 600;

    private protected override string Activity => "Adding a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.AddMember, members);

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.RequireAllMembers(MyInvocation.MyCommand.Name);
        EtcdMember added = TopologyRules.ValidateMember(NewMember);
        EtcdQuorum now = await ObserveAsync(cluster, added, cancellationToken);
        EtcdTopology desired = Desired(cluster, added, now);
        await using ClusterWork work = cluster.With(desired, added.Name);
        await cluster.Guard!.CheckNewHostAsync(work.Hosts, added, cancellationToken);
        string effect = $"Add it to {cluster.Topology}: {desired.Members.Count} members, quorum {(desired.Members.Count / 2) + 1}";
        if (await cluster.Pipeline.ShouldProcessAsync($"{added} ({work.Hosts.NameOf(added)})", effect))
        {
            string finish = $"Add-EtcdMember '{added.Name}={added.Address}'";
            await ChangeAsync(work, desired, EtcdMembershipStatus.Joined, finish, JoinAsync, cancellationToken);
            if (now.Members.Count == 1)
            {
                cluster.Pipeline.WriteWarning(
                    $"If {cluster.Topology.Members[0]} still has initial-cluster-state=new and loses its data, it starts an empty cluster "
                    + "by itself. Once there are three members, run Install-EtcdCluster -DisableBootstrap.");
            }
        }

        async Task<ClusterView?> JoinAsync(ClusterMembership membership)
        {
            // What a member of this very cluster left is of no use: who was removed is never let in again.
            if (Find(now, added) is null && await membership.HasOldDataAsync(cancellationToken))
            {
                await membership.ClearHostAsync(isForGood: false, cancellationToken);
            }

            return await membership.JoinAsync(TimeSpan.FromSeconds(CatchUpTimeoutSec), cancellationToken);
        }
    }

    // An earlier run may have come as far as to the topology, or to the cluster's list.
    private static EtcdTopology Desired(ClusterWork cluster, EtcdMember added, EtcdQuorum now)
    {
        EtcdTopology topology = cluster.Topology;
        bool isThere = topology.Members.Any(m => m.Name == added.Name);
        if (isThere && Find(now, added) is { IsLearner: false } found)
        {
            throw new EtcdClusterException(EtcdError.EtcdMemberExists, added.Name, topology) { Subject = found };
        }

        if (now.Members.FirstOrDefault(m => EtcdImage.VersionOf(m.Health?.Version ?? "") is { Major: 3, Minor: < 4 }) is { } old)
        {
            throw new EtcdClusterException(EtcdError.EtcdLearnersUnknown, old.Name, old.Health!.Version) { Subject = old };
        }

        return Validated(cluster, topology with
        {
            ClusterId = now.ClusterId,
            Members = isThere ? [.. topology.Members.Select(m => m.Name == added.Name ? added : m)] : [.. topology.Members, added],
        });
    }
}
