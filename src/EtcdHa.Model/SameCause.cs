using System.Text.RegularExpressions;

namespace EtcdHa;

/// <summary>Recognizes messages that report the same problem on different hosts.</summary>
internal static partial class SameCause
{
    /// <summary>Returns a message without the parts that differ from host to host.</summary>
    public static string KeyOf(string message, string host)
    {
        string unnamed = Regex.Replace(message, $@"(?<![\w-]){Regex.Escape(host)}(?![\w-])", "*");
        return HostSpecific().Replace(unnamed.StartsWith("*: ", StringComparison.Ordinal) ? unnamed[3..] : unnamed, "*");
    }

    /// <summary>Groups items by the cause in their messages. Items without a host are grouped only with identical messages.</summary>
    public static IEnumerable<IGrouping<string, T>> Group<T>(IEnumerable<T> items, Func<T, string?> host, Func<T, string> message)
        => items.GroupBy(item => host(item) is { } name ? KeyOf(message(item), name) : message(item));

    /// <summary>Returns the first message of each cause, followed by the other hosts that have the same problem.</summary>
    public static IEnumerable<string> Merge<T>(IEnumerable<T> items, Func<T, string?> host, Func<T, string> message) =>
        from same in Group(items, host, message)
        let others = string.Join(", ", same.Select(host).Distinct().Skip(1))
        select others.Length == 0 ? message(same.First()) : $"{message(same.First()).TrimEnd('.')}. The same happened on {others}.";

    /// <summary>Joins messages that differ only in the host before their first colon into one message that names all hosts.</summary>
    public static IEnumerable<string> MergeEqual(IEnumerable<string> messages) =>
        from message in messages.Distinct()
        let host = LeadingHost().Match(message).Value
        group host by (HasHost: host.Length > 0, Text: message[host.Length..]) into same
        select string.Join(", ", same) + same.Key.Text;

    /// <summary>Returns the messages that <see cref="MergeEqual"/> has joined into this one.</summary>
    public static IEnumerable<string> Split(string message)
    {
        string hosts = LeadingHosts().Match(message).Value;
        return hosts.Split(", ").Select(host => host + message[hosts.Length..]);
    }

    [GeneratedRegex(@"^\S+(, \S+)*(?=: )")]
    private static partial Regex LeadingHosts();

    [GeneratedRegex(@"^\S+(?=: )")]
    private static partial Regex LeadingHost();

    // Fingerprints, IP addresses with the source port of a connection, container and pod IDs, and times.
    [GeneratedRegex(
        @"SHA256:[\w+/]+|(\b\d{1,3}(\.\d{1,3}){3}|\[[0-9a-f:]+\])(:[3-6]\d{4})?|\b[0-9a-f]{32,}\b|\d\d:\d\d:\d\d(\.\d+)?",
        RegexOptions.CultureInvariant)]
    private static partial Regex HostSpecific();
}
