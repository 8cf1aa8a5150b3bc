using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Features.Membership;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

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
/// <para>With -Address it comes back on another host, with certificates for that address, which takes the CA's key. It is taken off its old
/// host as by Remove-EtcdMember, if that can be reached. It keeps its name, its arguments, and a DNS name, which must lead to the new host.
/// The result carries the new topology; API servers learn of it by Update-EtcdExternalConfig.</para>
/// </remarks>
/// <example>
/// <summary>A host was lost and set up anew</summary>
/// <code>$topology | Repair-EtcdMember -Member infra2</code>
/// <para>Asks first, and ends when the member votes again.</para>
/// </example>
/// <example>
/// <summary>Another host takes a lost one's place</summary>
/// <code>$topology = ($topology | Repair-EtcdMember -Member infra2 -Address 10.0.0.9).Topology</code>
/// <para>The topology that comes back has the new address.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Repair, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMembershipChange))]
public sealed class RepairEtcdMemberCommand : MembershipCommand
{
    /// <summary>IPv4 or IPv6 address of another host, on which the member comes back.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the member's")]
    public string? Address { get; set; }

    /// <summary>How its host is reached over SSH from now on: [user@]host[:port], or what New-EtcdSshTarget makes.</summary>
    [Parameter, ValidateNotNull, PSDefaultValue(Help = "as before, at the new address if there is one")]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget? SshTarget { get; set; }

    /// <summary>Seconds the member has to get the cluster's data.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int CatchUpTimeoutSec { get; set; } = 600;

    /// <summary>Saves no snapshot of the others' data first.</summary>
    [Parameter]
    public SwitchParameter SkipSnapshot { get; set; }

    /// <summary>Continues although an upgrade is unfinished and this is the last member with the old version of etcd. The upgrade cannot
    /// be rolled back afterwards.</summary>
    [Parameter]
    public SwitchParameter FinishUpgrade { get; set; }

    private protected override string Activity => "Repairing a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RepairMember, members) { MayFinishUpgrade = FinishUpgrade };

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdMember member = OneOf(cluster);
        EtcdMember repaired = Repaired(member);
        bool isElsewhere = repaired.Address != member.Address;
        EtcdQuorum now = await ObserveAsync(cluster, member, cancellationToken, repaired);
        EtcdTopology before = cluster.Topology with { ClusterId = now.ClusterId };
        EtcdTopology desired = repaired == member ? before : Validated(cluster, now, member, repaired);
        (EtcdQuorumMember? old, EtcdQuorumMember? there) = (Find(now, member), Find(now, repaired));
        if (there is not null && there != old && (old is not null || (there.Name != member.Name && there.Name != there.Id)))
        {
            throw MembersDiffer(cluster, now, $"{there.Name} is at {repaired.Address}");
        }

        bool hasOtherData = old is { Service: EtcdMemberService.Serving } && await HasOtherDataAsync(cluster, member, cancellationToken);
        if (old is { Service: EtcdMemberService.Serving } && !hasOtherData)
        {
            throw new EtcdClusterException(EtcdError.EtcdMemberServes, member.Name) { Subject = old };
        }

        EtcdQuorumMember? found = old ?? there;
        await using ClusterWork work = cluster.With(desired, member.Name);
        await cluster.Guard!.CheckNewHostAsync(work.Hosts, repaired, cancellationToken);
        string finish = $"Repair-EtcdMember -Member {member}{(isElsewhere ? $" -Address {repaired.Address}" : "")}";
        string why = found is null ? "is no member of the cluster" : hasOtherData ? "its data is not the others'" : found.Reason;
        string where = isElsewhere ? $" at {repaired.Address} ({work.Hosts.NameOf(repaired)})" : "";
        string effect = $"Let it leave and join again{where} with the others' data; its own is moved aside ({why})"
            + CaKeyEffect(desired, repaired);
        if (await cluster.Pipeline.ShouldProcessAsync($"{member} ({cluster.Hosts.NameOf(member)})", effect))
        {
            await ChangeAsync(work, desired, EtcdMembershipStatus.Replaced, finish, ReplaceAsync, cancellationToken);
        }

        async Task<ClusterView?> ReplaceAsync(ClusterMembership membership)
        {
            // One that an earlier run has started has only to go on.
            bool isStarted = there is not null && ClusterView.Works(there) && !hasOtherData;
            ClusterView? view = isStarted || await RemoveOldMemberAsync(membership)
                ? await membership.JoinAsync(TimeSpan.FromSeconds(CatchUpTimeoutSec), cancellationToken) : null;
            if (view is not null && repaired.ClientUrl(desired) != member.ClientUrl(before))
            {
                cluster.Pipeline.WriteWarning(
                    $"{member} serves clients at {repaired.ClientUrl(desired)} now: tell the API servers (Update-EtcdExternalConfig).");
            }

            return view;
        }

        async Task<bool> RemoveOldMemberAsync(ClusterMembership membership)
        {
            if (!await membership.PassesPreflightAsync(cancellationToken))
            {
                return false;
            }

            // Until the member votes again, one more loss may cost the quorum.
            if (!SkipSnapshot)
            {
                await work.SaveFirstAsync(member, [member], cancellationToken);
            }

            if (isElsewhere)
            {
                // Nobody leaves who could not get certificates for the new address.
                using StagingLock held = StagingLock.Take(cluster.StagingPath);
                StagedCertificates certificates =
                    new StagingFolder(cluster.StagingPath).Certificates(desired, repaired, DateTimeOffset.UtcNow);
                certificates.RequireSigner();
                await using ClusterWork left = cluster.With(before, member.Name);
                await WorkAsync(left, finish, LeaveOldHostAsync);
                await certificates.EnsureAsync(CertificateReplacement.Wrong, cancellationToken);
            }
            else
            {
                await LostMemberKeys.ReissueAsync(
                    desired, repaired, work.StagingPath, work.Hosts, DateTimeOffset.UtcNow, cancellationToken);
                await LeaveAsync(membership);
            }

            if (await membership.ClearHostAsync(isForGood: false, cancellationToken) is null)
            {
                work.Events.HostFailed(member, new EtcdClusterException(EtcdError.EtcdMemberNotCleared, member.Name) { Subject = member });
                return false;
            }

            await membership.ClearCorruptAsync(cancellationToken);
            return true;
        }

        Task LeaveAsync(ClusterMembership membership)
            => found?.Id is { } id ? membership.RemoveAsync(id, onlyDead: !hasOtherData, cancellationToken) : Task.CompletedTask;

        async Task<bool> LeaveOldHostAsync(ClusterMembership membership)
        {
            await LeaveAsync(membership);
            await membership.ClearHostAsync(isForGood: true, cancellationToken);
            if (before.HoldsCaKey(member))
            {
                cluster.Pipeline.WriteWarning($"The old host of {member} still has a copy of the CA key, in {before.CertificatesDirectory} "
                    + "or in a renamed directory beside it. Delete the key before the host is reused.");
            }

            return true;
        }
    }

    // An SSH target of its own would lead to the old host.
    private EtcdMember Repaired(EtcdMember member)
    {
        string address = Address is null ? member.Address : TopologyRules.ValidateMember(member with { Address = Address }).Address;
        EtcdSshTarget? own = address == member.Address || member.SshTarget is null ? member.SshTarget
            : member.SshTarget with { HostName = address, HostKeyFingerprint = null };
        return member with { Address = address, SshTarget = SshTarget ?? own };
    }

    private static async Task<bool> HasOtherDataAsync(ClusterWork cluster, EtcdMember member, CancellationToken cancellationToken)
    {
        return (await cluster.CompareDataAsync(cancellationToken))
            .Any(row => row.Member?.Name == member.Name && row.State == EtcdDataState.Differs);
    }
}
