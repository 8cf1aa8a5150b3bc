using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Reorders the etcd flags in a new manifest to match the manifest on the host, so that etcd is not restarted needlessly. Different kubeadm
/// patch releases write the flags in different orders. The order does not matter to etcd, unless a flag is repeated. However, the kubelet
/// restarts a pod whenever the pod's command line changes.
/// </summary>
internal static partial class FlagOrder
{
    /// <summary>
    /// Reorders the etcd flags in the desired manifest to match their order in the manifest on the host. Flags that the host's manifest
    /// does not have are placed last. If a flag occurs several times, its occurrences keep their order, because etcd uses the last value.
    /// </summary>
    /// <param name="desired">A manifest that this module or kubeadm wrote.</param>
    public static string Like(string desired, string found)
    {
        Match flags = FlagItems().Match(desired);
        CaptureCollection items = flags.Groups[1].Captures;
        List<(string, int)> ours = Keys(desired);
        List<(string, int)> theirs = Keys(found);
        if (items.Count != ours.Count)
        {
            return desired;
        }

        IEnumerable<string> ordered = items.Zip(ours, (item, key) => (item.Value, Place: theirs.IndexOf(key)))
            .OrderBy(item => item.Place < 0 ? int.MaxValue : item.Place).Select(item => item.Value);
        return desired[..flags.Index] + string.Concat(ordered) + desired[(flags.Index + flags.Length)..];
    }

    // Returns the name of each etcd flag in a manifest, with a counter that distinguishes repeats of the same flag (0 for the first).
    private static List<(string Name, int Occurrence)> Keys(string manifest)
    {
        string[] names = [.. (ManifestDifference.CommandOf(manifest) ?? []).Skip(1).Select(argument => argument.Split('=')[0])];
        return [.. names.Select((name, i) => (name, names.Take(i).Count(earlier => earlier == name)))];
    }

    // Matches the YAML list of etcd's flags in a static pod manifest. A list item can span several lines: empty lines and more deeply
    // indented lines belong to the item above them.
    [GeneratedRegex(@"(?<=\n  - command:\n    - etcd\n)(    - .*\n(?:(?:      .*)?\n)*)+", RegexOptions.CultureInvariant)]
    private static partial Regex FlagItems();
}
