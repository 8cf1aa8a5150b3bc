using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Membership;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Removes a member from a running cluster for good, and takes it off its host.</summary>
/// <remarks>
/// <para>The others then count one member less; a leader hands its leadership over first. It is refused where too few others would serve,
/// and under the alarm Corrupt for a member that serves the data which most have.
/// On the member's host the manifest goes out, etcd's end is waited for, and certificates, the kubelet's files and the data are moved
/// aside; nothing is deleted. A host that cannot be reached is told of: it must not run again as it is.</para>
/// <para>A healthy member is stopped before it is removed, so that it finishes the requests it has accepted. If the others would have no
/// quorum meanwhile, as in a cluster of two, it is removed while it runs, with a warning. If the command is interrupted
/// between the two steps, run it again, or run Start-EtcdMember.</para>
/// <para>If the member has the CA key, the topology gets caKeyHost: none. The removal is refused if the staging folder has no copy of the
/// key.</para>
/// <para>Uninstall-EtcdMember takes a member off its host and lets the cluster go on counting it.</para>
/// <para>A member that the topology does not have is named by its ID, which Get-EtcdMember shows (-MemberId). Its host is not
/// touched.</para>
/// <para>The result carries the new topology; the staging folder has it, too, and its file is updated in place. API
/// servers learn of it by Update-EtcdExternalConfig.</para>
/// </remarks>
/// <example>
/// <summary>From five members to three</summary>
/// <code>'infra4', 'infra3' | ForEach-Object { $topology = ($topology | Remove-EtcdMember -Member $_).Topology }</code>
/// <para>One after the other; each asks first.</para>
/// </example>
/// <example>
/// <summary>A member that no topology has</summary>
/// <code>$topology | Remove-EtcdMember -MemberId 8211f1d0f64f3269</code>
/// <para>Somebody added it by etcdctl; Get-EtcdMember showed it as NotInTopology.</para>
/// </example>
[Cmdlet(VerbsCommon.Remove, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMembershipChange))]
public sealed class RemoveEtcdMemberCommand : MembershipCommand
{
    /// <summary>ID, in hex, of a member that the topology does not have.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string? MemberId { get; set; }

    /// <summary>Continues although an upgrade is unfinished and this is the last member with the old version of etcd. The upgrade cannot
    /// be rolled back afterwards.</summary>
    [Parameter]
    public SwitchParameter FinishUpgrade { get; set; }

    private protected override string Activity => "Removing a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RemoveMember, members) { MayFinishUpgrade = FinishUpgrade };

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (MemberId is not null)
        {
            await RemoveOtherAsync(cluster, MemberId, cancellationToken);
            return;
        }

        EtcdMember member = OneOf(cluster);
        EtcdQuorum now = await ObserveAsync(cluster, member, cancellationToken);
        bool hasCaKey = cluster.Topology.HoldsCaKey(member);
        EtcdTopology desired = cluster.Topology with
        {
            CaKeyHost = hasCaKey ? EtcdTopology.NoCaKeyHost : cluster.Topology.CaKeyHost,
            ClusterId = now.ClusterId,
            Members = [.. cluster.Topology.Members.Where(m => m.Name != member.Name)],
        };
        if (desired.Members.Count == 0)
        {
            throw new EtcdClusterException(EtcdError.EtcdMemberIsLast, member.Name) { Subject = member };
        }

        string stagedKey = new StagingFolder(cluster.StagingPath).CaKeyPath;
        if (hasCaKey && !File.Exists(stagedKey))
        {
            throw new EtcdCertificateException(EtcdError.CaKeyOnlyOnMember, member.Name, stagedKey) { Subject = member };
        }

        string? id = Find(now, member)?.Id;
        string effect =
            $"Remove it from the cluster for good: {desired.Members.Count} members, quorum {(desired.Members.Count / 2) + 1}; API "
            + $"servers must no longer name {member.ClientUrl(cluster.Topology)} in --etcd-servers"
            + (hasCaKey ? "; no member has the CA key afterwards" : "");
        if (!await cluster.Pipeline.ShouldProcessAsync($"{member} ({cluster.Hosts.NameOf(member)})", effect))
        {
            return;
        }

        await using ClusterWork work = cluster.With(cluster.Topology with { ClusterId = now.ClusterId }, member.Name);
        string finish = $"Remove-EtcdMember -Member {member}";
        await ChangeAsync(work, desired, EtcdMembershipStatus.Left, finish, LeaveAsync, cancellationToken);

        async Task<ClusterView?> LeaveAsync(ClusterMembership membership)
        {
            ClusterView view = await membership.RemoveGracefullyAsync(id ?? "", cancellationToken);
            await membership.ClearHostAsync(isForGood: true, cancellationToken);
            if (hasCaKey)
            {
                cluster.Pipeline.WriteWarning(
                    $"{member} had the CA key, so the topology now has caKeyHost: none. The key is in {stagedKey}: keep a backup. "
                    + $"The removed host still has a copy under {desired.CertificatesDirectory}*: delete that copy. To put the key on "
                    + "another member, set caKeyHost and run Install-EtcdCluster.");
            }

            return view;
        }
    }

    // The quorum is counted with it like with any other; whose its host is nobody told.
    private async Task RemoveOtherAsync(ClusterWork cluster, string id, CancellationToken cancellationToken)
    {
        EtcdQuorum now = await ListAsync(cluster, cancellationToken);
        EtcdQuorumMember other = now.Members.FirstOrDefault(m => m.Id == id)
            ?? throw new EtcdClusterException(EtcdError.EtcdMemberIdUnknown, id) { Subject = now };

        // After a move an old topology has its address no more. Of two that are one member's the first is it.
        if (other.Member is { } own && now.Members.First(m => m.Member?.Name == own.Name) == other
            && (ClusterView.Works(other) || Find(now, own) == other))
        {
            throw new EtcdClusterException(EtcdError.EtcdMemberIdInTopology, id, own) { Subject = own };
        }

        int voters = now.Voters - (other.IsLearner ? 0 : 1);
        string effect = $"Remove it from the cluster for good: {voters} vote then, quorum {(voters / 2) + 1}; its host is left as it is";
        if (!await cluster.Pipeline.ShouldProcessAsync($"{other.Name} ({string.Join(", ", other.PeerUrls)})", effect))
        {
            return;
        }

        var settings = new OperationSettings { HealthTimeout = TimeSpan.FromSeconds(HealthTimeoutSec) };
        QuorumGuard quorumGuard = cluster.Begin(ThisRun, settings).NewQuorumGuard();
        await quorumGuard.LockAsync([], cancellationToken);
        ClusterView view = await quorumGuard.ChangeMembersAsync(
            new MemberRemoved(id), new Disruption(EtcdQuorumStep.Remove, []) { OtherId = id }, cancellationToken);
        await OperationRecord.EndAsync(cluster.Hosts, OperationKind.MemberChange, cancellationToken);
        if (other.Name != id)
        {
            cluster.Pipeline.WriteWarning(
                $"{other.Name} was removed, and its host was not touched. Take its manifest out there: the kubelet restarts it for ever.");
        }

        cluster.Pipeline.WriteObject(new EtcdMembershipChange
        {
            Topology = cluster.Topology,
            Member = new EtcdMember(other.Name),
            StagingPath = cluster.StagingPath,
            Status = EtcdMembershipStatus.Left,
            MemberId = id,
            Voters = view.Quorum.Voters,
            Serving = view.Quorum.Serving,
            Duration = Elapsed,
        });
    }
}
