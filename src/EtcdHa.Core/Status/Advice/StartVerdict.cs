using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Whether a member may start. The kubelet starts etcd as soon as a cause is removed, so no command can refuse that.</summary>
internal static class StartVerdict
{
    public const string RestoreIsUnfinished = "the unfinished restore must be resumed or abandoned first";

    /// <summary>Returns why the members must not start now, as a clause; null if they may.</summary>
    public static string? WhyUnsafe(StatusFacts facts, IEnumerable<EtcdMember> members)
    {
        if (UnfinishedRule.IsRestoring(facts))
        {
            return RestoreIsUnfinished;
        }

        if (members.FirstOrDefault(facts.Data.MayKeepLostData) is { } withLostData)
        {
            return $"that would start {withLostData}, and mix its data with that of the running members";
        }

        if (members.FirstOrDefault(member => !HasUsableData(facts, member)) is { } empty)
        {
            return $"that would start {empty} without usable data";
        }

        return WhyNotYet(facts);
    }

    /// <summary>Returns what must happen on other hosts before any member starts; null if nothing must.</summary>
    public static string? WhyNotYet(StatusFacts facts)
    {
        ExaminedHost[] voters = EmptyVoters(facts);
        if (voters.Length == 0 || HasNeverServed(facts))
        {
            return null;
        }

        return $"etcd must first be stopped on {Proposals.Names(voters.Select(host => host.Member))}, where it has no data";
    }

    /// <summary>Checks whether a member's etcd runs with the flags, the data and the version of a manifest.</summary>
    public static bool RunsFrom(StatusFacts facts, ExaminedHost host, string manifest)
    {
        Version? running = EtcdImage.VersionOf(facts.View.Find(host.Member)?.Health?.Version ?? "");
        Version? next = EtcdImage.VersionIn(ManifestDifference.ImageOf(manifest) ?? "");
        return host.Etcd.RunsFrom(manifest, facts.Topology) && (running is null || next is null || running == next);
    }

    /// <summary>Checks whether a member may run with the data that it has.</summary>
    public static bool MayRun(StatusFacts facts, EtcdMember member)
        => !UnfinishedRule.IsRestoring(facts) && !facts.Data.MayKeepLostData(member) && HasUsableData(facts, member);

    /// <summary>Also true for a member that needs no data, because it has not joined yet.</summary>
    public static bool HasUsableData(StatusFacts facts, EtcdMember member)
    {
        ExaminedHost? host = facts.HostOf(member);
        if (host is null || host.Etcd.IsDisplaced || HasNeverServed(facts))
        {
            return true;
        }

        return facts.StatusOf(member).State
            is not (EtcdMemberState.DataLost or EtcdMemberState.DataUnavailable or EtcdMemberState.Removed or EtcdMemberState.NotAdded);
    }

    /// <summary>An import records the ID of a cluster in which only one member has ever run. That cluster has no data to lose.</summary>
    public static bool HasNeverServed(StatusFacts facts)
    {
        if (facts.HasQuorum || facts.Unreachable.Any() || !facts.OwnHosts.All(HasNoWrites))
        {
            return false;
        }

        bool mayBeWiped = facts.IsBootstrapped && facts.OwnHosts.All(host => host.ClusterId is null);
        bool hasRecordedWrites = facts.History.Highest > KnownRevision.Empty;
        return !mayBeWiped && !hasRecordedWrites;

        bool HasNoWrites(ExaminedHost host)
        {
            if (host.Etcd.MissingMount is not null || host.Etcd.ReadFailure is not null)
            {
                return false;
            }

            // The Raft log of a new cluster has one entry for each member.
            return host.ClusterId is null || host.Position?.Index <= (ulong)facts.Topology.Members.Count;
        }
    }

    /// <summary>
    /// Returns the members without data that must be stopped before another member starts. Such a member votes for any candidate, so it
    /// can give the quorum to a member that lacks acknowledged writes. Empty if all other members are known to have the same data.
    /// </summary>
    public static ExaminedHost[] EmptyVoters(StatusFacts facts)
    {
        if (facts.HasQuorum)
        {
            return [];
        }

        // A member that has accepted writes since its empty start can become the leader itself.
        bool mayDiffer = MayOthersHaveDifferentData(facts);
        return [.. facts.OwnHosts.Where(host => (mayDiffer || HasAcceptedWrites(host)) && MayVoteWithoutData(facts, host))];

        static bool HasAcceptedWrites(ExaminedHost host) => host.Position?.Revision > KnownRevision.Empty;
    }

    private static bool MayOthersHaveDifferentData(StatusFacts facts)
    {
        ExaminedHost[] withData = [.. facts.Members.Where(host => !facts.Data.HasStartedEmpty(host) && !IsUnreadable(host))];
        int unreachable = facts.Unreachable.Count();
        if (withData.Length + unreachable < 2)
        {
            return false;
        }

        long?[] revisions = [.. withData.Select(host => host.Position?.Revision).Distinct()];
        bool isAnyUnknown = unreachable > 0 || revisions.Contains(null);
        return isAnyUnknown || revisions.Length > 1;

        static bool IsUnreadable(ExaminedHost host) => host.IsDamaged && host.Position is null;
    }

    // An etcd that runs with deleted files still has its data, so a host without files counts only while etcd is down.
    private static bool MayVoteWithoutData(StatusFacts facts, ExaminedHost host)
    {
        bool keepsTryingToJoin = host.ClusterId is null && host.Etcd.HasExited && host.Etcd.IsKubeletRunning;
        bool waitsForQuorum = facts.Data.HasStartedEmpty(host) && host.Etcd.MayRun;
        return (keepsTryingToJoin || waitsForQuorum) && facts.StatusOf(host.Member).State == EtcdMemberState.DataLost;
    }
}
