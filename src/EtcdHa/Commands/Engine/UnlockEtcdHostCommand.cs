using EtcdHa.Async;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Host;

namespace EtcdHa.Commands;

/// <summary>Breaks the lock on hosts so that another run can change them before the lock expires.</summary>
/// <remarks>
/// <para>You rarely need this cmdlet. If a workstation or connection is lost, the lock expires after 40 seconds. Use this cmdlet for a run
/// that is still connected but hangs. That run stops before its next step.</para>
/// <para>A step that is still running gets ten seconds to finish. If it does not finish, the host is not unlocked, because two runs would
/// change it at the same time.</para>
/// </remarks>
/// <example>
/// <summary>Break the lock of one host</summary>
/// <code>$topology | Unlock-EtcdHost -Member infra1</code>
/// <para>Prompts for confirmation, breaks the lock, and returns the run that held it.</para>
/// </example>
[Cmdlet(VerbsCommon.Unlock, "EtcdHost", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdRunJournal))]
public sealed class UnlockEtcdHostCommand : HostCommand
{
    private protected override string Activity => "Breaking locks";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Auxiliary, members);
    private protected override string Effect => "Break the lock that another run holds on the host";

    private protected override async Task RunAsync(
        MemberWork work, HostSession session, HostOutput output, CancellationToken cancellationToken)
    {
        if (await HostRuns.BreakLockAsync(session, cancellationToken) is { } run)
        {
            output.Write(run with { Topology = work.Topology, Member = work.Member, StagingPath = work.StagingPath });
        }
    }
}
