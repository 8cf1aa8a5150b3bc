using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// A topology has one peer URL for each member, but etcd allows several. The others are kept: a manifest gets them from the manifest that
/// it replaces, or from etcd's member list.
/// </summary>
internal static class FurtherPeerUrls
{
    public const string AdvertiseFlag = "initial-advertise-peer-urls";
    public const string ClusterFlag = "initial-cluster";

    /// <summary>Returns the desired manifest with the further URLs that the host's manifest has for the same members.</summary>
    public static string KeepFrom(string desired, string found)
    {
        if (EtcdPod.Parse(found)?.Settings is not { } settings)
        {
            return desired;
        }

        IEnumerable<string[]> listed = Split(settings.GetValueOrDefault(ClusterFlag)).Select(entry => entry.Split('=', 2))
            .Where(pair => pair.Length == 2).GroupBy(pair => pair[0], pair => pair[1], (_, urls) => urls.ToArray());
        return Add(desired, [Split(settings.GetValueOrDefault(AdvertiseFlag)), .. listed]);
    }

    /// <summary>Returns a manifest in which each peer URL is accompanied by the other URLs of the same member.</summary>
    /// <param name="members">The URLs of each member. If several contain a URL, the first counts.</param>
    public static string Add(string manifest, IReadOnlyList<IReadOnlyList<string>> members)
    {
        if (members.All(urls => urls.Count <= 1) || EtcdPod.Parse(manifest)?.Settings is not { } settings)
        {
            return manifest;
        }

        if (settings.GetValueOrDefault(ClusterFlag) is { Length: > 0 } cluster)
        {
            IEnumerable<string> entries =
                from entry in Split(cluster)
                let pair = entry.Split('=', 2)
                from url in UrlsOf(pair[^1])
                select $"{pair[0]}={url}";
            manifest = manifest.Replace(cluster, string.Join(',', entries.Distinct()), StringComparison.Ordinal);
        }

        if (settings.GetValueOrDefault(AdvertiseFlag) is { } advertised)
        {
            string all = string.Join(',', Split(advertised).SelectMany(UrlsOf).Distinct());
            manifest = manifest.Replace($"- --{AdvertiseFlag}={advertised}\n", $"- --{AdvertiseFlag}={all}\n", StringComparison.Ordinal);
        }

        return manifest;

        // A host or a member can list any text, which must not become a part of the manifest.
        IEnumerable<string> UrlsOf(string url)
            => members.FirstOrDefault(urls => urls.Contains(url))?.Where(one => one == url || MemberUrl.Parse(one) is not null) ?? [url];
    }

    /// <summary>Checks whether a pod advertises the peer URLs of the desired one, and perhaps further ones.</summary>
    public static bool Advertises(EtcdPod found, EtcdPod desired)
        => !Split(desired.Settings.GetValueOrDefault(AdvertiseFlag)).Except(Split(found.Settings.GetValueOrDefault(AdvertiseFlag))).Any();

    private static string[] Split(string? list) => (list ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries);
}
