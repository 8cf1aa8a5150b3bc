using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;

namespace EtcdHa.Commands;

/// <summary>Changes the IP address or the name of a member, and keeps the member's data.</summary>
/// <remarks>
/// <para>With -Address, the member moves to another IP address of the same host. With -NewName, the member is renamed. The member keeps
/// its ID and its data, gets new certificates, and restarts once. The other members do not restart.</para>
/// <para>For -Address, the host must have both addresses, and the member must still respond at the old one. Otherwise, the cmdlet refuses
/// and changes nothing. If the old address is already gone, use Repair-EtcdMember -Address, even for the same host.</para>
/// <para>The host can still connect to the other members from the old address, so the cmdlet adds that address to the member's
/// peerCertSANs. After you have removed the address from the host, delete it from the topology and run Install-EtcdCluster.</para>
/// <para>The cmdlet refuses to continue if the cluster would lose its quorum while the member restarts. If the cmdlet is interrupted, run
/// it again. To move a member to a different host, use Repair-EtcdMember -Address.</para>
/// <para>The cmdlet also refuses if the old address is the last working endpoint of an API server in the topology's controlPlane. Run
/// Update-EtcdExternalConfig first.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdMembershipChange. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <parameter name="Member" default="None">The member to move or rename. You must name exactly one.</parameter>
/// <example>
/// <summary>Change the address of a member</summary>
/// <code>Set-EtcdMember ./etcd.yaml -Member infra1 -Address 10.0.1.7</code>
/// <para>The new address must already be assigned to the member's host. The cmdlet records the new address in etcd.yaml.</para>
/// </example>
/// <example>
/// <summary>Rename a member</summary>
/// <code>Set-EtcdMember ./etcd.yaml -Member infra2 -NewName etcd-c</code>
/// <para>The command finishes when the member is healthy under its new name.</para>
/// </example>
[Cmdlet(VerbsCommon.Set, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = nameof(Address))]
[OutputType(typeof(EtcdOperation))]
public sealed class SetEtcdMemberCommand : ProcedureCommand
{
    /// <summary>Wildcards are allowed. The results of an earlier command select their own members.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true), SupportsWildcards, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public override string[]? Member { get; set; }

    /// <summary>The new IPv4 or IPv6 address. The member's host must already have it, and must still have the old one.</summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(Address)), ValidateNotNullOrEmpty]
    public string? Address { get; set; }

    /// <summary>The member's new name. It must be a lower-case RFC 1123 subdomain.</summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(NewName)), ValidateNotNullOrEmpty]
    public string? NewName { get; set; }

    /// <summary>
    /// Restarts the member even if the cluster loses its quorum during the restart. A single-member cluster always loses its quorum during
    /// a restart. Even with this switch, the cmdlet first waits for temporary health problems to clear. The switch also lets an API server
    /// lose its last working endpoint, until you run Update-EtcdExternalConfig.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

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
    private protected override bool IsSequential => Address is not null;

    private protected override IEnumerable<string?> NamedHosts => [Address];

    private protected override string Activity => NewName is null ? "Moving a member" : "Renaming a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => RequestFor(MembershipRequest.OneOf(members));

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
    {
        ChangeMemberRequest request = RequestFor(MembershipRequest.OneOf(members));
        var install = new EtcdPlanSettings { StaleData = StaleData };
        return NewName is null
            ? new MoveMemberProcedure(context, request) { Install = install }
            : new RenameMemberProcedure(context, request.Member, request.Changed) { Install = install };
    }

    private ChangeMemberRequest RequestFor(EtcdMember member) => NewName is null
        ? new(member, member.At(TopologyRules.ValidateMemberOnHost(member with { Address = Address! }).Address))
        : new(member, TopologyRules.ValidateMember(member with { Name = NewName }));
}
