using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Detects manifest changes that would change a member's identity. With a different data directory, peer URL or initial-cluster flag, etcd
/// would start empty, or as a member that the cluster does not know. A new name counts too if another member might have it.
/// </summary>
internal static class IdentityRule
{
    private const string PeerUrls = FurtherPeerUrls.AdvertiseFlag;
    private const string Cluster = FurtherPeerUrls.ClusterFlag;
    private static readonly string[] DirectoryFlags = ["data-dir", "wal-dir"];

    /// <summary>Describes each identifying setting that the new manifest changes, with its old and new value.</summary>
    public static IReadOnlyList<string> Changes(EtcdMember member, string manifest, HostEtcd host, ClusterView? view)
    {
        if (host.Settings is not { } now || ObservedPod.Read(manifest) is not { } pod)
        {
            return [];
        }

        EtcdCommandLine then = pod.Settings(host.Volumes.ConfigLines[pod.ConfigFile ?? ""]);
        EtcdQuorumMember? entry = view is { Quorum.IsMemberListKnown: true } ? view.Find(member) : null;

        // An unhealthy member may return to a directory that already holds its data. This lets the operator correct a wrong manifest.
        bool isReturn = host.Data.Owner == EtcdDataOwner.ThisMember && entry?.ServingState != EtcdServingState.Serving;

        // A member may be renamed if it keeps its data and its peer URL, and no other member has the new name.
        bool isListed = entry is not null && Set(then[PeerUrls]).Overlaps(entry.PeerUrls);
        bool isRenamed = isListed && Set(now[PeerUrls]).Overlaps(Set(then[PeerUrls]))
            && !view!.Quorum.Members.Any(m => m != entry && m.Name == then["name"]);

        List<string> changed =
            [.. DirectoryFlags.Where(name => now[name] != then[name] && !(host.Own is [{ UsesOwnData: true }] && name == "data-dir"))];
        if (now["name"] != then["name"] && entry?.Name != then["name"] && !isRenamed)
        {
            changed.Add("name");
        }

        if (now[PeerUrls] != then[PeerUrls] && !isListed)
        {
            changed.Add(PeerUrls);
        }

        if (!Set(now[Cluster]).SetEquals(Set(then[Cluster])) && !MatchesMemberList(view, entry, then))
        {
            changed.Add(Cluster);
        }

        return isReturn ? [] : [.. changed.Select(name => $"{name} {Shown(now[name])} → {Shown(then[name])}")];
    }

    // One URL of each member is enough, because a topology has no more.
    private static bool MatchesMemberList(ClusterView? view, EtcdQuorumMember? entry, EtcdCommandLine then)
    {
        if (view is not { Quorum.IsMemberListKnown: true })
        {
            return false;
        }

        HashSet<string> entries = Set(then[Cluster]);
        return entries.IsSubsetOf(view.Quorum.Members.SelectMany(EntriesOf))
            && view.Quorum.Members.All(member => entries.Overlaps(EntriesOf(member)));

        // The member list keeps a renamed member's old name until it restarts, so compare with the new name.
        IEnumerable<string> EntriesOf(EtcdQuorumMember member)
            => member.PeerUrls.Select(url => $"{(member == entry ? then["name"] : member.Name)}={url}");
    }

    private static string Shown(string? value) => value is null ? "(none)" : TerminalText.Line(value);

    private static HashSet<string> Set(string? urls) => [.. (urls ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries)];
}
