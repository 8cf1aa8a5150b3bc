using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// The order in which all members of a running cluster stop. Each closes its client port, and then waits up to 7 s for watching clients.
/// A leader then waits as long again for a follower to take over, unless the followers have exited. So it gets its signal just after them.
/// </summary>
internal sealed class ClusterShutdown(ClusterContext context, ClusterView view)
{
    /// <param name="stop">Stops members, and waits until they have exited.</param>
    public async Task RunAsync(
        IEnumerable<EtcdMember> members, Func<IEnumerable<EtcdMember>, Task> stop, CancellationToken cancellationToken)
    {
        ILookup<bool, EtcdMember> byLeadership = members.ToLookup(member => view.Find(member)?.IsLeader == true);
        Task followers = stop(byLeadership[false]);
        await Task.WhenAll(followers, StopLeaderAsync());

        // A follower that cannot be stopped keeps the quorum together with the leader.
        async Task StopLeaderAsync()
        {
            bool areClosed = await context.StartPoll(context.Settings.StopTimeout).UntilAsync(
                () => AreClosedAsync(byLeadership[false], cancellationToken), closed => closed || followers.IsCompleted, cancellationToken);
            if (!areClosed || followers.IsCompleted)
            {
                await followers;
            }

            await stop(byLeadership[true]);
        }
    }

    private async Task<bool> AreClosedAsync(IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
    {
        // A member that was unhealthy may take a whole timeout, and is not needed for the quorum.
        IEnumerable<EtcdMember> serving = members.Where(view.IsHealthy);
        var answers = await Task.WhenAll(serving.Select(member => context.Etcd.MembersAsync(context.Topology, member, cancellationToken)));
        return answers.All(answer => answer is null);
    }
}
