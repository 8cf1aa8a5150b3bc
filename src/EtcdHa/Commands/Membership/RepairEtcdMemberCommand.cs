using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;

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
/// <para>The result is one EtcdOperation. Its Details are one EtcdMembershipChange.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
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
[OutputType(typeof(EtcdOperation))]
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
    [Parameter, Duration(1, 86400)]
    public TimeSpan CatchUpTimeout { get; set; } = TimeSpan.FromSeconds(600);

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
