using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Reorders a manifest's flags to avoid needless restarts. kubeadm's flag order differs between patch releases. etcd ignores the order of
/// different flags, but the kubelet restarts a pod whose command changes in any way.
/// </summary>
internal static partial class FlagOrder
{
    /// <summary>
    /// Returns the desired manifest with its flags in the order of the manifest on a host. The values of a repeated flag keep their order,
    /// because etcd uses the last one. Flags that the host does not have come last.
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

    // Returns each argument's name and the number of earlier arguments with that name.
    private static List<(string Name, int Occurrence)> Keys(string manifest)
    {
        string[] names = [.. (ManifestDifference.CommandOf(manifest) ?? []).Skip(1).Select(argument => argument.Split('=')[0])];
        return [.. names.Select((name, i) => (name, names.Take(i).Count(earlier => earlier == name)))];
    }

    // A list item continues on the lines that are empty or indented further.
    [GeneratedRegex(@"(?<=\n  - command:\n    - etcd\n)(    - .*\n(?:(?:      .*)?\n)*)+", RegexOptions.CultureInvariant)]
    private static partial Regex FlagItems();
}
