using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Reorders the flags in a generated manifest to match the host's, so that the two can be compared. kubeadm's patch releases write the
/// flags in different orders.
/// </summary>
internal static partial class FlagOrder
{
    /// <summary>
    /// Returns the desired manifest with its flags in the order of the found manifest. Flags that the found manifest lacks come last. The
    /// occurrences of a repeated flag keep their order, because etcd uses the last value.
    /// </summary>
    /// <param name="desired">A manifest that this module or kubeadm wrote.</param>
    public static string Like(string desired, string found)
    {
        Match flags = FlagItems().Match(desired);
        CaptureCollection items = flags.Groups[1].Captures;
        List<(string, int)> desiredKeys = Keys(desired);
        List<(string, int)> foundKeys = Keys(found);
        if (items.Count != desiredKeys.Count)
        {
            return desired;
        }

        IEnumerable<string> ordered = Enumerable.Range(0, items.Count).OrderBy(PlaceInFound).Select(i => items[i].Value);
        return desired[..flags.Index] + string.Concat(ordered) + desired[(flags.Index + flags.Length)..];

        int PlaceInFound(int index)
        {
            int place = foundKeys.IndexOf(desiredKeys[index]);
            return place < 0 ? int.MaxValue : place;
        }
    }

    // The occurrence distinguishes repeats of a flag, and starts at 0.
    private static List<(string Name, int Occurrence)> Keys(string manifest)
    {
        string[] names = [.. (ManifestDifference.CommandOf(manifest) ?? []).Skip(1).Select(argument => argument.Split('=')[0])];
        return [.. names.Select((name, i) => (name, names.Take(i).Count(earlier => earlier == name)))];
    }

    // Matches the list of etcd's flags. Empty lines and more deeply indented lines belong to the item above them.
    [GeneratedRegex(@"(?<=\n  - command:\n    - etcd\n)(    - .*\n(?:(?:      .*)?\n)*)+", RegexOptions.CultureInvariant)]
    private static partial Regex FlagItems();
}
