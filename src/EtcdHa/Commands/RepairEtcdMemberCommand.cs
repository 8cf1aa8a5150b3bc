using EtcdHa.Core.Quorum;
using EtcdHa.Core.Runs;

namespace EtcdHa.Commands;

/// <summary>Brings a member back that has lost its data, or cannot start with it: it leaves the cluster and joins again, with data copied
/// from the others.</summary>
/// <remarks>
/// <para>For a host that was set up anew on the same address, a data directory that was wiped or is damaged ("has already been
/// bootstrapped", "tocommit … is out of range" in etcd's log), and a member that joined half. Its old data is moved aside. Until it votes
/// again the cluster survives one loss less. A member that is only down, with its data there, needs no repair: start it.</para>
/// <para>A member that serves is repaired only where its data is not that of most others (Compare-EtcdData); the alarm Corrupt is cleared
/// then.</para>
/// <para>The host is checked first as by Test-EtcdHost, and the others' data is saved as a snapshot in the staging folder, and verified; it
/// holds every secret of the cluster. Without one nothing is touched, unless -SkipSnapshot is given. To go on with an interrupted repair,
/// run the same command again, also from another workstation with the staging folder.</para>
/// <para>A new host with another name or address: Remove-EtcdMember the lost one, then Add-EtcdMember the new one.</para>
/// </remarks>
/// <example>
/// <summary>A host was lost and set up anew</summary>
/// <code>$topology | Repair-EtcdMember -Member infra2</code>
/// <para>Asks first, and ends when the member votes again.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Repair, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMembershipChange))]
public sealed class RepairEtcdMemberCommand : MembershipCommand
{
    /// <summary>Seconds the member has to get the cluster's data.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int CatchUpTimeoutSec { get; set; } = 600;

    /// <summary>Saves no snapshot of the others' data first.</summary>
    [Parameter]
    public SwitchParameter SkipSnapshot { get; set; }

    private protected override string Activity => "Repairing a member";

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdMember member = OneOf(cluster);
        EtcdQuorum now = await LookAsync(cluster, member, cancellationToken);
        EtcdQuorumMember? found = Find(now, member);
        bool hasOtherData = found is { Service: EtcdMemberService.Serving } && await HasOtherDataAsync(cluster, member, cancellationToken);
        if (found is { Service: EtcdMemberService.Serving } && !hasOtherData)
        {
            throw new EtcdClusterException("EtcdMemberServes", member.Name) { Subject = found };
        }

        EtcdTopology wanted = cluster.Topology with { ClusterId = now.ClusterId };
        await using ClusterWork work = cluster.With(wanted, member.Name);
        string why = found is null ? "is no member of the cluster" : hasOtherData ? "its data is not the others'" : found.Reason;
        string effect = $"Let it leave and join again with the others' data; its own is moved aside ({why})";
        if (await cluster.Pipeline.ShouldProcessAsync($"{member} ({cluster.Hosts.NameOf(member)})", effect))
        {
            await ChangeAsync(work, wanted, EtcdMembershipStatus.Replaced, ReplaceAsync, cancellationToken);
        }

        async Task<ClusterView?> ReplaceAsync(ClusterMembership membership)
        {
            // A learner that follows has only to go on.
            if (found is not { IsLearner: true, Health.Healthy: true })
            {
                if (!await membership.IsHostFitAsync(cancellationToken))
                {
                    return null;
                }

                if (!SkipSnapshot)
                {
                    await work.SaveFirstAsync(member, [member], cancellationToken);
                }

                if (found?.Id is { } id)
                {
                    await membership.RemoveAsync(id, onlyDead: !hasOtherData, cancellationToken);
                }

                if (await membership.ClearHostAsync(isForGood: false, cancellationToken) is null)
                {
                    work.Events.HostFailed(member, new EtcdClusterException("EtcdMemberNotCleared", member.Name) { Subject = member });
                    return null;
                }

                await membership.ClearCorruptAsync(cancellationToken);
            }

            return await membership.JoinAsync(TimeSpan.FromSeconds(CatchUpTimeoutSec), cancellationToken);
        }
    }

    private static async Task<bool> HasOtherDataAsync(ClusterWork cluster, EtcdMember member, CancellationToken cancellationToken)
    {
        await using ClusterHealth health = cluster.Health(throughSsh: false);
        return (await cluster.CompareDataAsync(health, cancellationToken))
            .Any(row => row.Member?.Name == member.Name && row.State == EtcdDataState.Differs);
    }
}
