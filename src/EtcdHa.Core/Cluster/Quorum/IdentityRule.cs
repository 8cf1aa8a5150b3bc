using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Keeps a member that runs, or has run, the member that it is. Another data directory, peer URL or initial cluster is no change of a
/// file: etcd would start as a new, empty member, or as one that its cluster does not know. Nor is a name that may be another member's.
/// Pure.
/// </summary>
internal static class IdentityRule
{
    private const string PeerUrls = "initial-advertise-peer-urls";
    private const string Cluster = "initial-cluster";
    private static readonly string[] Places = ["data-dir", "wal-dir"];

    /// <summary>What a new manifest would make of a member beside what it is; empty when it stays itself.</summary>
    /// <returns>Each setting with its value now and then, in words.</returns>
    public static IReadOnlyList<string> Changes(EtcdMember member, string manifest, HostEtcd host, ClusterView? view)
    {
        if (host.Settings is not { } now || ObservedPod.Read(manifest) is not { } pod)
        {
            return [];
        }

        EtcdCommandLine then = pod.Settings(host.Volumes.ConfigLines[pod.ConfigFile ?? ""]);
        EtcdQuorumMember? entry = view is { Quorum.IsListKnown: true } ? view.Find(member) : null;

        // The way back: a member that does not serve may return to data that is its own by the IDs it was founded with.
        bool isReturn = host.Data.Owner == EtcdDataOwner.ThisMember && entry?.Service != EtcdMemberService.Serving;

        // With its data and at its peer URL a member stays itself under any name that no other has.
        bool isRenamed = entry?.PeerUrls.Contains(then[PeerUrls]) == true && now[PeerUrls] == then[PeerUrls]
            && !view!.Quorum.Members.Any(m => m != entry && m.Name == then["name"]);
        string[] changed =
        [
            .. Places.Where(name => now[name] != then[name] && !(host.Own is [{ HoldsData: true }] && name == "data-dir")),
            .. now["name"] == then["name"] || entry?.Name == then["name"] || isRenamed ? Array.Empty<string>() : ["name"],
            .. now[PeerUrls] == then[PeerUrls] || entry?.PeerUrls.Contains(then[PeerUrls]) == true ? Array.Empty<string>() : [PeerUrls],
            .. Set(now[Cluster]).SetEquals(Set(then[Cluster])) || IsList(view, entry, then) ? Array.Empty<string>() : [Cluster],
        ];
        return isReturn ? [] : [.. changed.Select(name => $"{name} {Shown(now[name])} → {Shown(then[name])}")];
    }

    // The list has a member's new name once it has started with it.
    private static bool IsList(ClusterView? view, EtcdQuorumMember? entry, EtcdCommandLine then)
        => view is { Quorum.IsListKnown: true } && Set(then[Cluster]).SetEquals(
            view.Quorum.Members.SelectMany(m => m.PeerUrls.Select(url => $"{(m == entry ? then["name"] : m.Name)}={url}")));

    private static string Shown(string? value) => value is null ? "(none)" : RemoteText.Visible(value);

    private static HashSet<string> Set(string? urls) => [.. (urls ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries)];
}
