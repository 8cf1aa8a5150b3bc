using EtcdHa.Async;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Checks whether an action on members, such as a restart, keeps the quorum.</summary>
/// <remarks>
/// <para>Every cmdlet that stops or restarts a member runs this same check first. Test-EtcdQuorum only runs the check and changes nothing.
/// Members that could not be queried do not count toward the quorum.</para>
/// <para>Use -Action to choose the action to check. The verdict is Allow, Wait or Deny. Allow means that the action is safe now. Wait means
/// that the action is blocked by a problem that might be temporary. Deny means that the action is not safe.</para>
/// <para>With -Member, the cmdlet assumes that all named members are down at the same time. Without -Member, the cmdlet evaluates each
/// member separately. -Action Add does not accept -Member.</para>
/// <para>Each result has the property Passed. Failed checks also cause one non-terminating error, after the results. With -Quiet, the
/// cmdlet returns one Boolean instead of both.</para>
/// <para>See about_EtcdHa_HostMaintenance.</para>
/// </remarks>
/// <parameter name="Member" default="each member in turn">The members that would be down at the same time.</parameter>
/// <example>
/// <summary>Reboot a host only if it is safe</summary>
/// <code>if (Test-EtcdQuorum ./etcd.yaml -Member infra1 -Action Restart -Quiet) { Restart-Computer infra1 }</code>
/// <para>With -Quiet, the cmdlet returns $true only if the other members keep the quorum while infra1 restarts.</para>
/// </example>
/// <example>
/// <summary>Find out which members can be stopped</summary>
/// <code>Test-EtcdQuorum ./etcd.yaml -Action Stop -ErrorAction Ignore</code>
/// <para>Returns one row for each member.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdQuorum", DefaultParameterSetName = RowsSet)]
[OutputType(typeof(EtcdQuorumDecision), ParameterSetName = [RowsSet])]
[OutputType(typeof(bool), ParameterSetName = [QuietSet])]
public sealed class TestEtcdQuorumCommand : ClusterCommand
{
    private const string RowsSet = "Rows";
    private const string QuietSet = "Quiet";

    /// <summary>
    /// The action to check: Restart (the default), Stop, Add, Remove, Promote (make a learner a voter) or Defragment. Add checks the
    /// addition of one new member.
    /// </summary>
    [Parameter]
    public EtcdQuorumAction Action { get; set; }

    /// <summary>Returns one Boolean instead of rows. It is $true if the action that -Action names is safe now.</summary>
    [Parameter(Mandatory = true, ParameterSetName = QuietSet)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>Hides -ThrottleLimit, because a decision needs the state of all members at the same time.</summary>
    public override int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    private protected override string Activity => "Inspecting the cluster";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Begin()
    {
        Verdict = new(Quiet);
        if (Action == EtcdQuorumAction.Add)
        {
            this.RefuseParameter(nameof(Member), "with -Action Add, because the new member is not in the topology yet");
        }
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ClusterView view = await cluster.Context.ObserveAsync(cluster.Members, cancellationToken);
        Disruption[] disruptions = await Task.WhenAll(
            DisruptionsOf(cluster.Members).Select(d => DataComparison.WithDivergentMembersAsync(d, cluster.Etcd, view, cancellationToken)));
        EtcdQuorumDecision[] decisions = [.. disruptions.Select(d => NextStartRule.Apply(QuorumRule.Decide(d, view, TimeSpan.Zero), view))];
        cluster.Pipeline.WriteObjects(decisions);
    }

    private Disruption[] DisruptionsOf(IReadOnlyList<EtcdMember> members)
    {
        if (Action == EtcdQuorumAction.Add)
        {
            return [new(Action, [])];
        }

        return Member is null ? [.. members.Select(member => new Disruption(Action, member))] : [new(Action, members)];
    }
}
