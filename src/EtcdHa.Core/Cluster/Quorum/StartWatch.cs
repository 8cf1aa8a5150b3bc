using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Repeats the status's search for causes while a command waits for members, and decides when waiting cannot help.</summary>
internal sealed class StartWatch(EtcdTopology topology, ClusterHosts hosts, TimeProvider clock)
{
    // Most members start before the first search, which would only slow them down.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(1.5);

    // A host that could not be inspected is not tried again, because it may block a workstation after several failed logins.
    private readonly HashSet<string> _failedAddresses = [];

    private long _searchedAt = clock.GetTimestamp();
    private FoundCauses _found = FoundCauses.None;
    private HashSet<string> _hopeless = [];

    /// <inheritdoc cref="CauseChecks.IsAddingMember"/>
    public bool IsAddingMember { get; init; }

    /// <summary>Whether the watched member was healthy until its manifest changed. Its peers are then no reason for an exit.</summary>
    public bool FollowsChange { get; init; }

    public bool IsQuorumImpossible => !QuorumRule.IsMajority(topology.Members.Count - _hopeless.Count, topology.Members.Count);

    /// <summary>Returns why waiting for a member cannot help; null if it can.</summary>
    public EtcdHostException? FailureOf(EtcdMember member) => _hopeless.Contains(member.Name) ? CauseOf(member) : null;

    /// <summary>Returns why a member was down at the last search; null if that is unknown.</summary>
    public EtcdHostException? CauseOf(EtcdMember member)
    {
        if (_found.StoppingCauseOf(member) is { } cause)
        {
            Message steps = ShellSteps.For(cause.Member, cause.Remedy, cause.Commands);
            return new(EtcdError.MemberBlocked, member, cause.Member, cause.Evidence.TrimEnd('.'), steps, cause.Id);
        }

        return _found.ExaminationOf(member) is { LastExit: not null } exited
            ? new(EtcdError.StartCrashed, member, exited.LastErrors.TrimEnd('.'), CommandText.Log(topology, member.Name))
            : null;
    }

    /// <summary>Returns a text for the progress bar; null before the first search.</summary>
    public string? ActivityOf(EtcdMember member) => _found.StoppingCauseOf(member)?.Evidence ?? _found.ExaminationOf(member)?.Activity;

    /// <summary>Searches the hosts of the unhealthy members, unless the last search was just now.</summary>
    public Task PollAsync(IEnumerable<EtcdEndpointHealth> rows, CancellationToken cancellationToken)
    {
        EtcdMember[] suspects =
        [
            .. from row in rows
               where !row.Healthy
                   && (hosts.IsConnected(row.Member!) || (row.MemberId is null && !_failedAddresses.Contains(row.Member!.Address)))
               select row.Member!,
        ];
        return PollAsync(suspects, [.. topology.Members.Except(suspects).Where(hosts.IsConnected)], cancellationToken);
    }

    /// <summary>Searches only the member's host, unless the last search was just now, and says whether waiting cannot help.</summary>
    public async Task<bool> HasFailedAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        await PollAsync(hosts.IsConnected(member) ? [member] : [], others: [], cancellationToken);
        return _hopeless.Contains(member.Name);
    }

    public void Add(FoundCauses found)
    {
        _hopeless = [.. topology.Members.Where(member => Repeats(member, found)).Select(member => member.Name)];
        _failedAddresses.UnionWith(found.Failures.Keys);
        _found = found;
        _searchedAt = clock.GetTimestamp();
    }

    private async Task PollAsync(EtcdMember[] suspects, EtcdMember[] others, CancellationToken cancellationToken)
    {
        _hopeless.IntersectWith(suspects.Select(member => member.Name));
        bool awaitsRepeat = suspects.Any(member => _found.StoppingCauseOf(member) is { IsFinal: true } && !_hopeless.Contains(member.Name));
        if (suspects.Length > 0 && clock.GetElapsedTime(_searchedAt) >= (awaitsRepeat ? RepeatInterval : Interval))
        {
            var search = new CauseSearch(topology, hosts, clock) { IsAddingMember = IsAddingMember };
            Add(await search.RunAsync(suspects, others, cancellationToken));
        }
    }

    // One sighting is not enough, because a kubelet or an etcd may just be restarting.
    private bool Repeats(EtcdMember member, FoundCauses now)
    {
        if (FollowsChange && now.ExaminationOf(member) is { IsRunning: true })
        {
            return false;
        }

        bool wasHopeless = _hopeless.Contains(member.Name);
        if (now.StoppingCauseOf(member) is { } cause)
        {
            return cause.IsFinal && _found.StoppingCauseOf(member) is { } last && (last.Id, last.Member) == (cause.Id, cause.Member)
                && (wasHopeless || cause.Occurrence is null || cause.Occurrence != last.Occurrence);
        }

        if (now.ExaminationOf(member) is not { LastExit: { } exit } examined
            || _found.ExaminationOf(member) is not { LastExit: { } earlier } before)
        {
            return false;
        }

        // A member that joins, or that has data, also exits while its peers are not ready.
        bool needsNoPeers = FollowsChange || (topology.ClusterId is null && !examined.HasData);
        return needsNoPeers && before.Messages.SequenceEqual(examined.Messages) && (wasHopeless || exit != earlier);
    }
}
