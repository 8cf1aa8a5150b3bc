using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Watches the kubelet and etcd on the hosts while a command waits for members to become healthy, so that it can stop as soon as waiting
/// is futile.
/// </summary>
internal sealed class StartWatch(EtcdTopology topology, ClusterHosts hosts, TimeProvider clock)
{
    // Most members start within the first delay, and inspections would only slow them down.
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1.5);

    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(6);

    // The other causes also occur for a moment in every start, and EtcdStart knows when they are final.
    private static readonly EtcdFindingId[] Lasting =
    [
        EtcdFindingId.PortBlocked, EtcdFindingId.AddressMissing, EtcdFindingId.PeerCertificateRejected, EtcdFindingId.RuntimeDown,
        EtcdFindingId.CgroupDriverMismatch, EtcdFindingId.SwapEnabled, EtcdFindingId.DiskSpaceLow, EtcdFindingId.DiskReadOnly,
        EtcdFindingId.DataOwnerWrong, EtcdFindingId.ClockWrong,
    ];

    private readonly long _startedAt = clock.GetTimestamp();
    private readonly ConcurrentDictionary<string, Sighting> _sightings = new(StringComparer.Ordinal);
    private long? _searchedAt;
    private HostCause[] _lastCauses = [];
    private HostCause[] _certainCauses = [];

    /// <summary>Whether so many members have failed that the others cannot reach a quorum.</summary>
    public bool IsQuorumImpossible
        => !QuorumRule.IsMajority(topology.Members.Count(member => FailureOf(member) is null), topology.Members.Count);

    /// <summary>Returns why a member cannot start; null if it may still start.</summary>
    public EtcdHostException? FailureOf(EtcdMember member)
    {
        if (Array.Find(_certainCauses, cause => cause.Stops.Contains(member.Name)) is { } found)
        {
            Message steps = ShellSteps.Step(found.Remedy, found.Commands);
            return new(EtcdError.MemberBlocked, member, found.Member, found.Evidence, steps);
        }

        return _sightings.GetValueOrDefault(member.Name) is { IsRepeated: true } ? CauseOf(member) : null;
    }

    /// <summary>Returns why a member was not running at the last inspection, even if it may still start; null if unknown.</summary>
    public EtcdHostException? CauseOf(EtcdMember member) => _sightings.GetValueOrDefault(member.Name)?.Start?.Cause;

    /// <summary>Returns what a member's host was last seen doing; null if unknown.</summary>
    public string? ActivityOf(EtcdMember member) => _sightings.GetValueOrDefault(member.Name)?.Start?.Activity;

    /// <summary>Inspects the hosts of the members that do not respond, unless they were inspected a moment ago.</summary>
    public async Task PollAsync(IEnumerable<EtcdEndpointHealth> rows, CancellationToken cancellationToken)
    {
        EtcdEndpointHealth[] all = [.. rows];
        await Task.WhenAll(all.Select(row => PollAsync(row, cancellationToken)));
        EtcdMember[] suspects = [.. all.Where(row => !row.Healthy).Select(row => row.Member!).Where(IsInspectable)];
        if (suspects.Length == 0 || clock.GetElapsedTime(_searchedAt ?? _startedAt) < SearchInterval)
        {
            return;
        }

        FoundCauses found = await new CauseSearch(topology, hosts, clock)
            .RunAsync(suspects, [.. topology.Members.Except(suspects).Where(IsInspectable)], cancellationToken);
        HostCause[] causes = [.. found.Causes.Where(cause => cause.Stops.Count > 0 && Lasting.Contains(cause.Id))];

        // Like a sighting, a cause counts when it is seen again.
        _certainCauses = [.. causes.Where(cause => _lastCauses.Any(last => (last.Id, last.Member) == (cause.Id, cause.Member)))];
        _searchedAt = causes.Length > _lastCauses.Length ? _searchedAt : clock.GetTimestamp();
        _lastCauses = causes;

        bool IsInspectable(EtcdMember member)
            => _sightings.GetValueOrDefault(member.Name) is { Start: not null } || hosts.IsConnected(member);
    }

    private async Task PollAsync(EtcdEndpointHealth row, CancellationToken cancellationToken)
    {
        EtcdMember member = row.Member!;
        if (row.Healthy || row.MemberId is not null)
        {
            _sightings.TryRemove(member.Name, out _);
            return;
        }

        // A host that could not be inspected is not tried again, because it may block a workstation after several failed logins.
        Sighting? last = _sightings.GetValueOrDefault(member.Name);
        bool isDue = last is null
            ? clock.GetElapsedTime(_startedAt) >= FirstDelay
            : last.Start is not null && clock.GetElapsedTime(last.At) >= Interval;
        if (isDue)
        {
            EtcdStart? start = await new UnhealthyReasons(hosts).StartAsync(topology, member, cancellationToken);
            bool isRepeated = last is not null && start is not null && Repeats(last, start);
            _sightings[member.Name] = new(start, clock.GetTimestamp(), isRepeated);
        }
    }

    // One sighting is not enough, because a kubelet or an etcd may just be restarting. An exit for an unknown reason must happen again
    // during the wait, because its cause may have been fixed since.
    private static bool Repeats(Sighting last, EtcdStart now)
    {
        bool exitsAlike = now.LastExit is not null && last.Start!.LastExit is not null && now.Activity == last.Start.Activity;
        bool hasFailedAgain = now.HasFailed && last.Start!.HasFailed;
        bool hasExitedAgain = exitsAlike && (last.IsRepeated || now.LastExit != last.Start!.LastExit);
        return hasFailedAgain || hasExitedAgain;
    }

    private sealed record Sighting(EtcdStart? Start, long At, bool IsRepeated);
}
