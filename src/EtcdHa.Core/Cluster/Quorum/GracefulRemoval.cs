using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>The part of the <see cref="QuorumGuard"/> that removes a member without failing the requests of its clients.</summary>
internal sealed class GracefulRemoval(
    QuorumGuard guard, DisruptionGate gate, EtcdTopology topology, ClusterHosts hosts, OperationLog log, TimeProvider clock)
{
    private static readonly TimeSpan StoppedVoterTime = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Removes a member. If the quorum allows it, a healthy member is stopped first, because its pending requests would otherwise fail with
    /// "raft: stopped", which clients do not retry. If the removal fails, the member is started again.
    /// </summary>
    /// <param name="id">The member's ID, in hex.</param>
    /// <param name="service">Stops and starts the member if another tool manages it; otherwise null.</param>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>, <c>MembershipChangeFailed</c>.</exception>
    public async Task<ClusterView> RemoveAsync(
        EtcdMember member, string id, CancellationToken cancellationToken, IMemberService? service = null)
    {
        var change = new MemberRemoved(id);
        var removal = new Disruption(EtcdQuorumAction.Remove, member);
        if (!await StopBeforeRemovalAsync(member, id, removal, service, cancellationToken))
        {
            return await guard.ChangeMembersAsync(change, removal, cancellationToken);
        }

        // The cluster tolerates one failure fewer while the stopped member is still a voter. So use a short timeout and no stability
        // period.
        QuorumGuard impatient = guard.WithoutStabilityPeriod(StoppedVoterTime);
        try
        {
            return await impatient.ChangeMembersAsync(change, removal, cancellationToken);
        }
        catch (EtcdHaException)
        {
            log.Warning($"{member} was stopped, but its removal from the cluster was not confirmed. Starting the member again.");
            try
            {
                if (service is not null)
                {
                    await guard.StartAsync(member, service, cancellationToken);
                }
                else
                {
                    await MemberStop.StartAsync(guard, await hosts.OpenAsync(member, cancellationToken), member, cancellationToken);
                }
            }
            catch (EtcdHaException e)
            {
                log.Warning($"{member} did not become healthy again: {e.Message} Run Get-EtcdMember to see its state.");
            }

            throw;
        }
    }

    private async Task<bool> StopBeforeRemovalAsync(
        EtcdMember member, string id, Disruption removal, IMemberService? service, CancellationToken cancellationToken)
    {
        EtcdQuorumMember? found = (await guard.ObserveAsync([], cancellationToken)).Find(member);
        if (found is not { ServingState: EtcdServingState.Serving } || found.Id != id)
        {
            return false;
        }

        (ClusterView view, _) = await gate.WaitUntilSafeAsync(removal, cancellationToken);
        string reason = "";
        try
        {
            if (service is null ? QuorumRule.CanStopBeforeRemoval(member, view) : QuorumRule.CanStopUnmanaged(member, view))
            {
                HostSession session = await hosts.OpenAsync(member, cancellationToken);
                await PeerCertificate.RequireValidAsync(session, topology, member, clock.GetUtcNow(), cancellationToken);
                if (service is not null)
                {
                    await service.StopAsync(cancellationToken);
                }
                else
                {
                    await MemberStop.TakeManifestOutAsync(
                        session, topology, member, view.Hosts[member.Name], mayBeCrashing: false, cancellationToken);
                }

                return true;
            }
        }
        catch (EtcdHaException e) when (e.Id is EtcdError.PeerCertificateExpired or EtcdError.EtcdStopTimeout)
        {
            reason = " " + e.Message;
        }

        log.Warning($"{member} is being removed while it is running, so requests that it is processing may fail.{reason}");
        return false;
    }
}
