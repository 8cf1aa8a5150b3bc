using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;

namespace EtcdHa.Commands;

/// <summary>Replaces a dead host, or repairs a member whose data is lost or corrupt.</summary>
/// <remarks>
/// <para>The cmdlet removes the member from the cluster and adds it again. The member then copies the data from the other members. Its old
/// data directory is renamed, not deleted. Until the member is a voter again, the cluster tolerates one failure fewer.</para>
/// <para>Use this cmdlet if a host was reinstalled, if a member did not finish joining the cluster, or if a data directory was wiped or
/// damaged. With a wiped or damaged data directory, the etcd log shows "has already been bootstrapped" or "tocommit … is out of range". If
/// a member is down but still has its data, start the member instead of repairing it.</para>
/// <para>The cmdlet refuses to repair a healthy member, unless that member's data files were deleted, or its data differs from the data of
/// the majority (see Get-EtcdMember). After repairing a member with differing data, the cmdlet clears etcd's Corrupt alarm.</para>
/// <para>A majority without the cluster's UID key may have started empty. The cmdlet then refuses to discard a member's differing data,
/// unless you specify -AllowDataLoss.</para>
/// <para>Before the repair, the cmdlet runs the checks of Test-EtcdHost and saves a verified etcd snapshot in the staging folder. The
/// snapshot contains every secret of the cluster. If the snapshot cannot be saved, the cmdlet stops without changing anything. To repair
/// without a snapshot, specify -SkipSnapshot. To resume an interrupted repair, run the same command on any workstation that has the staging
/// folder.</para>
/// <para>With -Address, the cmdlet moves the member to a replacement host. The member then needs new certificates, so the CA's private key
/// must be available. If the old host is reachable, the cmdlet uninstalls the member from that host, as Remove-EtcdMember does. The member
/// keeps its name and its etcd arguments. If the member has a DNS name, it keeps that name too, and the cmdlet refuses unless the
/// other members resolve the name to the new host.</para>
/// <para>After you move a member with -Address, run Update-EtcdExternalConfig to update the etcd endpoints of the API servers. The updated
/// topology is in the Topology property of the object that this cmdlet returns.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdMembershipChange. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_ReplaceHost.</para>
/// </remarks>
/// <parameter name="Member" default="None">The member to repair. You must name exactly one.</parameter>
/// <example>
/// <summary>Repair a member after its host was reinstalled</summary>
/// <code>Repair-EtcdMember ./etcd.yaml -Member infra2</code>
/// <para>Prompts for confirmation and finishes when the member is a voter again.</para>
/// </example>
/// <example>
/// <summary>Replace a dead host with a new one</summary>
/// <code>Repair-EtcdMember ./etcd.yaml -Member infra2 -Address 10.0.0.9</code>
/// <para>The cmdlet records the new address in etcd.yaml.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Repair, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class RepairEtcdMemberCommand : ProcedureCommand
{
    /// <summary>Wildcards are allowed. The results of an earlier command select their own members.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true), SupportsWildcards, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public override string[]? Member { get; set; }

    /// <summary>The IPv4 or IPv6 address of the replacement host.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the member's current address")]
    public string? Address { get; set; }

    /// <summary>The new SSH target of the member's host, as [user@]host[:port] or an object from New-EtcdSshTarget.</summary>
    [Parameter, ValidateNotNull, PSDefaultValue(Help = "the member's current SSH settings, with the address from -Address if specified")]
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

    /// <summary>
    /// Repairs the member even if it is the last one with the old etcd version in an unfinished upgrade. The upgrade cannot be rolled back
    /// afterwards.
    /// </summary>
    [Parameter]
    public SwitchParameter FinishUpgrade { get; set; }

    /// <summary>
    /// Repairs the member even if its data differs and may be the correct data, because the majority may have started empty. You lose the
    /// data that only this member has. Get-EtcdCluster shows both sides.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowDataLoss { get; set; }

    /// <summary>
    /// Specifies what to do if a host still has the etcd data of an earlier member. Refuse (the default) reports an error. MoveAside
    /// renames the data directory. Adopt reuses the data if its member ID and cluster ID match the topology. No option deletes data. For
    /// details, see Install-EtcdCluster.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>
    /// How long to wait for the cluster to become healthy. The timeout applies separately before and after each change to the cluster.
    /// Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    // Every cluster in the pipeline would use the host that the parameters specify.
    private protected override bool IsSequential => Address is not null || SshTarget is not null;

    private protected override IEnumerable<string?> NamedHosts => [Address, SshTarget?.Host];

    private protected override string Activity => "Repairing a member";

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => RequestFor(MembershipRequest.OneOf(members));

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new RepairMemberProcedure(context, RequestFor(MembershipRequest.OneOf(members)))
        {
            SkipSnapshot = SkipSnapshot,
            Install = new() { StaleData = StaleData },
            CatchUpTimeout = CatchUpTimeout,
        };

    private RepairMemberRequest RequestFor(EtcdMember member)
    {
        EtcdMember repaired = Address is null ? member : member.OnHost(Address);
        return new(member, repaired with { Ssh = SshTarget ?? repaired.Ssh })
        {
            MayFinishUpgrade = FinishUpgrade,
            MayLoseData = AllowDataLoss,
        };
    }
}
