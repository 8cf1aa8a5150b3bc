using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Detects manifest changes that would change the identity of an existing member. With a different data directory, peer URL or
/// initial-cluster flag, etcd would start as a new, empty member, or as a member that the cluster does not know. Renaming a member also
/// counts as an identity change if another member might already have the new name.
/// </summary>
internal static class IdentityRule
{
    private const string PeerUrls = "initial-advertise-peer-urls";
    private const string Cluster = "initial-cluster";
    private static readonly string[] DirectoryFlags = ["data-dir", "wal-dir"];

    /// <summary>
    /// Checks whether a new manifest would change settings that identify a member, such as the data directory or the peer URL.
    /// </summary>
    /// <returns>One description per changed setting, with the old and the new value. Empty if no such setting changes.</returns>
    public static IReadOnlyList<string> Changes(EtcdMember member, string manifest, HostEtcd host, ClusterView? view)
    {
        if (host.Settings is not { } now || ObservedPod.Read(manifest) is not { } pod)
        {
            return [];
        }

        EtcdCommandLine then = pod.Settings(host.Volumes.ConfigLines[pod.ConfigFile ?? ""]);
        EtcdQuorumMember? entry = view is { Quorum.IsMemberListKnown: true } ? view.Find(member) : null;

        // Allow a new manifest to change the data directory of an unhealthy member if the new directory already holds this member's data.
        // This lets the operator correct a manifest that points etcd to the wrong data directory.
        bool isReturn = host.Data.Owner == EtcdDataOwner.ThisMember && entry?.ServingState != EtcdServingState.Serving;

        // A new manifest may rename a member if the member keeps its data and its peer URL, and no other member already has the new name.
        bool isRenamed = entry?.PeerUrls.Contains(then[PeerUrls]) == true && now[PeerUrls] == then[PeerUrls]
            && !view!.Quorum.Members.Any(m => m != entry && m.Name == then["name"]);
        string[] changed =
        [
            .. DirectoryFlags.Where(name => now[name] != then[name] && !(host.Own is [{ HoldsData: true }] && name == "data-dir")),
            .. now["name"] == then["name"] || entry?.Name == then["name"] || isRenamed ? Array.Empty<string>() : ["name"],
            .. now[PeerUrls] == then[PeerUrls] || entry?.PeerUrls.Contains(then[PeerUrls]) == true ? Array.Empty<string>() : [PeerUrls],
            .. Set(now[Cluster]).SetEquals(Set(then[Cluster])) || MatchesMemberList(view, entry, then) ? Array.Empty<string>() : [Cluster],
        ];
        return isReturn ? [] : [.. changed.Select(name => $"{name} {Shown(now[name])} → {Shown(then[name])}")];
    }

    // Checks whether the initial-cluster flag of a new manifest matches etcd's member list. If the manifest renames the member, etcd's list
    // keeps the old name until the member restarts. For that member, this method therefore uses the new name in the comparison.
    private static bool MatchesMemberList(ClusterView? view, EtcdQuorumMember? entry, EtcdCommandLine then)
        => view is { Quorum.IsMemberListKnown: true } && Set(then[Cluster]).SetEquals(
            view.Quorum.Members.SelectMany(m => m.PeerUrls.Select(url => $"{(m == entry ? then["name"] : m.Name)}={url}")));

    private static string Shown(string? value) => value is null ? "(none)" : TerminalText.Sanitize(value);

    private static HashSet<string> Set(string? urls) => [.. (urls ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries)];
}
