using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>Checks whether you can restart, stop, add or remove members without losing the quorum.</summary>
/// <remarks>
/// <para>Every command that disrupts a member runs this same check. Allow means that the step is safe now. Wait means that a condition that
/// might be temporary blocks it. Deny means that it is not safe. Members that could not be queried do not count toward the quorum. The cmdlet
/// changes nothing.</para>
/// <para>With -Member, the cmdlet assumes that all named members are down at the same time. Without -Member, it evaluates each member
/// separately. -Step Add needs no member.</para>
/// <para>See about_EtcdHa_HostMaintenance.</para>
/// </remarks>
/// <example>
/// <summary>Reboot a host only if it is safe</summary>
/// <code>if ($topology | Test-EtcdQuorum -Member infra1 -Step Restart -Quiet) { Restart-Computer infra1 }</code>
/// <para>Returns $true only if the other members keep the quorum.</para>
/// </example>
/// <example>
/// <summary>Find out which members can be stopped</summary>
/// <code>$topology | Test-EtcdQuorum -Step Stop</code>
/// <para>Returns one row for each member.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdQuorum", DefaultParameterSetName = Rows)]
[OutputType(typeof(EtcdQuorumDecision), ParameterSetName = [Rows])]
[OutputType(typeof(bool), ParameterSetName = [OneBoolean])]
public sealed class TestEtcdQuorumCommand : ClusterCommand
{
    private const string Rows = "Rows";
    private const string OneBoolean = "Quiet";

    private bool _isAllowed = true;

    /// <summary>The step to evaluate: Restart (the default), Stop, Add or Remove.</summary>
    [Parameter]
    public EtcdQuorumStep Step { get; set; }

    /// <summary>Returns one Boolean instead of rows. It is $true if the step is safe now.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OneBoolean)]
    public SwitchParameter Quiet { get; set; }

    private protected override string Activity => "Inspecting the cluster";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ClusterView view = await cluster.Context.ObserveAsync(cluster.Members, cancellationToken);
        Disruption[] requested = Step == EtcdQuorumStep.Add ? [new(Step, [])]
            : Member is null ? [.. cluster.Members.Select(m => new Disruption(Step, m))]
            : [new(Step, cluster.Members)];
        requested = await Task.WhenAll(requested.Select(d => DataComparison.WithDivergentMembersAsync(d, cluster.Etcd, view, cancellationToken)));
        EtcdQuorumDecision[] decisions = [.. requested.Select(d => NextStartRule.Apply(QuorumRule.Decide(d, view, TimeSpan.Zero), view))];
        _isAllowed &= decisions.All(d => d.IsAllowed);
        cluster.Pipeline.WriteObjects(Quiet ? [] : decisions);
    }

    private protected override object? FinalResult(int failedClusters) => Quiet ? _isAllowed && failedClusters == 0 : null;
}
