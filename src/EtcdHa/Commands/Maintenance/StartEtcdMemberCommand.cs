using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Starts members again that Stop-EtcdMember stopped, and waits until they serve: then they have what the others have.</summary>
/// <remarks>
/// <para>The manifest comes back as it was, byte for byte. Members that serve are left alone, and one that an earlier run started is
/// only waited for. When the whole cluster was stopped, start its members together.</para>
/// <para>A member that cannot go on with the data it has is refused, with the cmdlet that mends it: the cluster removed it meanwhile, or
/// was founded anew, or its data is gone.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdMemberStatus for each member that was started.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>After the work on a host</summary>
/// <code>$topology | Start-EtcdMember</code>
/// <para>Starts whatever is stopped.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Start, "EtcdMember", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdOperation))]
public sealed class StartEtcdMemberCommand : ProcedureCommand
{
    /// <summary>Seconds a member has to serve again; one that was away for long has much to copy. If etcd is in the kubelet's crash
    /// back-off, the kubelet is restarted to clear it; that stops no container.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Starting members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new StartMembersProcedure(context, members);
}
