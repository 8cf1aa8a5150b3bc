using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Commands;

/// <summary>Breaks an EtcdHa command's lock on a host. Another command can then change the host.</summary>
/// <remarks>
/// <para>You rarely need this cmdlet. If the command that holds the lock loses its workstation or its SSH connection, the lock expires by
/// itself after 40 seconds. Use this cmdlet if the command is still connected but hangs. If the hung command resumes after you break its
/// lock, it stops before making any further change.</para>
/// <para>If the hung command is still running a script on the host, this cmdlet waits up to ten seconds for the script to finish. If the
/// script does not finish, the host stays locked. This prevents two commands from changing the host at the same time.</para>
/// </remarks>
/// <parameter name="Member">The members whose hosts are unlocked. By default, the control plane hosts are unlocked too.</parameter>
/// <example>
/// <summary>Break the lock of one host</summary>
/// <code>Unlock-EtcdHost ./etcd.yaml -Member infra1</code>
/// <para>Prompts for confirmation, and breaks the lock on the host of infra1. Returns the journal entry of the command that held the
/// lock.</para>
/// </example>
[Cmdlet(VerbsCommon.Unlock, "EtcdHost", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdRunJournal))]
public sealed class UnlockEtcdHostCommand : ClusterCommand
{
    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The new members of an unfinished Move-EtcdCluster, as name=address or objects from New-EtcdMember. Their hosts are unlocked too,
    /// although the topology does not list them yet.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public EtcdMember[]? NewMember { get; set; }

    private protected override string Activity => "Breaking locks";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override string TargetOf(MemberWork work) => $"{work.Member.Name} ({Targets.Resolve(work.Member, work.Topology)})";

    private protected override IEnumerable<EtcdMember> UnlistedMembers(EtcdTopology topology)
    {
        IEnumerable<EtcdMember> newMembers = MemberAddresses.Resolve(NewMember ?? []).Select(TopologyRules.ValidateMemberOnHost)
            .ExceptBy(topology.Members.Select(m => m.Address), m => m.Address);
        return Member is null ? newMembers.Concat(ControlPlaneOf(topology)) : newMembers;
    }

    // The prompts and the sessions are per member, so each control plane host takes the form of one.
    private static IEnumerable<EtcdMember> ControlPlaneOf(EtcdTopology topology)
        => topology.WithoutStackedNodes().Select(host => new EtcdMember($"{host}", host.Host) { Ssh = host });

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Auxiliary, members);
    private protected override string Effect => "Break the lock that another EtcdHa command holds on the host";

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        // The cluster guard may have locked a host to clean up after a restore.
        await Task.WhenAll(cluster.Topology.Members.Select(cluster.Hosts.ReleaseLockAsync));
        await ForEachHostAsync(
            cluster,
            async (member, session, output, token) =>
            {
                if (await HostRuns.BreakLockAsync(session, token) is { } run)
                {
                    EtcdMember? owner = ControlPlaneOf(cluster.Topology).Contains(member) ? null : member;
                    output.Write(run with { Topology = cluster.Topology, Member = owner, StagingPath = cluster.StagingPath });
                }
            },
            cancellationToken);
    }
}
