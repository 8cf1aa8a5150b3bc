using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>Tells whether a running cluster can do without some members, with the arithmetic: what every command that disturbs a member
/// asks itself.</summary>
/// <remarks>
/// <para>Go: it may be done now. Wait: not yet, and what keeps it may pass. No: it may not. Members that could not be asked never count for
/// those that stay. Nothing is changed.</para>
/// <para>With -Member the named members are away at the same time; without it each member of the topology is judged by itself. Add needs no
/// member.</para>
/// </remarks>
/// <example>
/// <summary>May this host be restarted?</summary>
/// <code>if ($topology | Test-EtcdQuorum -Member infra1 -Step Restart -Quiet) { Restart-Computer infra1 }</code>
/// <para>True only where the others keep the cluster up.</para>
/// </example>
/// <example>
/// <summary>See which members can be missed</summary>
/// <code>$topology | Test-EtcdQuorum -Step Stop</code>
/// <para>One row a member.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdQuorum", DefaultParameterSetName = Rows)]
[OutputType(typeof(EtcdQuorumDecision), ParameterSetName = [Rows])]
[OutputType(typeof(bool), ParameterSetName = [OneBoolean])]
public sealed class TestEtcdQuorumCommand : ClusterCommand
{
    private const string Rows = "Rows";
    private const string OneBoolean = "Quiet";

    private bool _isAllowed = true;

    /// <summary>What is to be done: Restart (default), Stop, Add or Remove.</summary>
    [Parameter]
    public EtcdQuorumStep Step { get; set; }

    /// <summary>Gives one Boolean instead of rows.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OneBoolean)]
    public SwitchParameter Quiet { get; set; }

    private protected override string Activity => "Looking at the cluster";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ClusterView view = await cluster.Context.ObserveAsync(cluster.Members, cancellationToken);
        Disruption[] asked = Step == EtcdQuorumStep.Add ? [new(Step, [])]
            : Member is null ? [.. cluster.Members.Select(m => new Disruption(Step, m))]
            : [new(Step, cluster.Members)];
        asked = await Task.WhenAll(asked.Select(d => DataComparison.WithDivergentMembersAsync(d, cluster.Etcd, view, cancellationToken)));
        EtcdQuorumDecision[] decisions = [.. asked.Select(d => NextStartRule.Apply(QuorumRule.Decide(d, view, TimeSpan.Zero), view))];
        _isAllowed &= decisions.All(d => d.IsAllowed);
        cluster.Pipeline.WriteObjects(Quiet ? [] : decisions);
    }

    private protected override object? Verdict(int failedClusters) => Quiet ? _isAllowed && failedClusters == 0 : null;
}
