using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;

namespace EtcdHa.Commands;

/// <summary>Replaces a dead host, or repairs a member whose data is lost or corrupt.</summary>
/// <remarks>
/// <para>The cmdlet removes the member from the cluster and adds it again, so that it copies the data from the other members. Its old data
/// directory is renamed, not deleted. Until the member is a voter again, the cluster tolerates one failure fewer.</para>
/// <para>Use it for a reinstalled host, a member that did not finish joining, or a wiped or damaged data directory ("has already been
/// bootstrapped" or "tocommit … is out of range" in the etcd log). A member that is down but still has its data needs only to be
/// started.</para>
/// <para>A healthy member is repaired only if its data differs from the majority (see Compare-EtcdData). The Corrupt alarm is then
/// cleared.</para>
/// <para>The cmdlet first runs the checks of Test-EtcdHost and saves a verified snapshot in the staging folder. The snapshot contains every
/// secret of the cluster. If the snapshot fails, nothing is changed; -SkipSnapshot skips it. To resume an interrupted repair, run the same
/// command on any workstation that has the staging folder.</para>
/// <para>With -Address, the member moves to a replacement host. It needs new certificates, which requires the CA key. If the old host is
/// reachable, the member is uninstalled from it, as with Remove-EtcdMember. The member keeps its name, its arguments and any DNS name,
/// which must resolve to the new host.</para>
/// <para>The result contains the new topology. Run Update-EtcdExternalConfig to update the API servers.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdMembershipChange.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_ReplaceHost.</para>
/// </remarks>
/// <example>
/// <summary>Repair a member after its host was reinstalled</summary>
/// <code>$topology | Repair-EtcdMember -Member infra2</code>
/// <para>Prompts for confirmation and finishes when the member is a voter again.</para>
/// </example>
/// <example>
/// <summary>Replace a dead host with a new one</summary>
/// <code>$topology = ($topology | Repair-EtcdMember -Member infra2 -Address 10.0.0.9).Topology</code>
/// <para>The returned topology has the new address.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Repair, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class RepairEtcdMemberCommand : MembershipCommand
{
    /// <summary>The IPv4 or IPv6 address of the replacement host.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the member's current address")]
    public string? Address { get; set; }

    /// <summary>The new SSH target of the member's host, as [user@]host[:port] or an object from New-EtcdSshTarget.</summary>
    [Parameter, ValidateNotNull, PSDefaultValue(Help = "the current SSH settings, with the new address if one is given")]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget? SshTarget { get; set; }

    /// <summary>
    /// How long to wait for the member to catch up with the cluster's data. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan CatchUpTimeout { get; set; } = TimeSpan.FromSeconds(600);

    /// <summary>Skips the safety snapshot before the repair.</summary>
    [Parameter]
    public SwitchParameter SkipSnapshot { get; set; }

    /// <summary>Continues although an upgrade is unfinished and this is the last member with the old version of etcd. The upgrade cannot
    /// be rolled back afterwards.</summary>
    [Parameter]
    public SwitchParameter FinishUpgrade { get; set; }

    private protected override string Activity => "Repairing a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RepairMember, members) { MayFinishUpgrade = FinishUpgrade };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new RepairMemberProcedure(context, MemberList.OneOf(context, members))
        {
            Address = Address,
            SshTarget = SshTarget,
            SkipSnapshot = SkipSnapshot,
            Install = Install,
            CatchUpTimeout = CatchUpTimeout,
        };
}
