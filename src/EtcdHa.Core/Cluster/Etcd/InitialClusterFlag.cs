using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Reads <c>--initial-cluster</c>. A value that etcd rejects still shows which hosts the operator meant.</summary>
internal static partial class InitialClusterFlag
{
    private const string Name = FurtherPeerUrls.ClusterFlag;

    /// <summary>Returns one entry for each name, and one without a name for each other URL.</summary>
    public static IReadOnlyList<EtcdClusterMember> Parse(string? value) => Group(Entries(value));

    /// <summary>Like <see cref="Parse"/>, but the member's own settings decide which URLs have its name.</summary>
    public static IReadOnlyList<EtcdClusterMember> MembersOf(EtcdCommandLine settings)
    {
        string own = settings["name"] ?? "default";
        string[] misnamed = UrlsOfOtherHosts(settings);
        return Group(Entries(settings[Name]).Select(entry => (NameOf(entry.Name, entry.Url), entry.Url)));

        string NameOf(string name, string url)
        {
            if (name.Length == 0)
            {
                return new PeerSettings(settings).Advertised.Contains(MemberUrl.Parse(url)) ? own : "";
            }

            return name == own && misnamed.Contains(url) ? "" : name;
        }
    }

    /// <summary>Returns the entries that etcd cannot parse (types.NewURLsMap), as a clause; null if there are none.</summary>
    public static string? SyntaxFault(EtcdCommandLine settings)
    {
        string[] malformed = [.. Pieces(settings[Name]).Where(entry => !IsWellFormed(entry))];
        return malformed.Length == 0 ? null : $"has entries that are not name=URL, with a port: {string.Join(", ", malformed)}";

        static bool IsWellFormed(string entry) => entry.Split('=', 2) is [_, var url]
            && (MemberUrl.Parse(url.Trim()) is not null || url.StartsWith("unix", StringComparison.Ordinal));
    }

    /// <summary>Returns why etcd cannot bootstrap with the flag (ServerConfig.VerifyBootstrap), as a clause; null if it can.</summary>
    public static string? BootstrapFault(EtcdCommandLine settings)
    {
        if (SyntaxFault(settings) is { } fault)
        {
            return fault;
        }

        string[][] pairs = [.. Pieces(settings[Name]).Select(entry => entry.Split('=', 2))];
        if (pairs.Length == 0 || settings["name"] is not { } own || HasVariable(own) || HasVariable(settings[Name]!))
        {
            return null;
        }

        // etcd takes a blank after a comma as a part of the next name.
        if (pairs.All(pair => pair[0] != own))
        {
            string names = string.Join(", ", pairs.Select(pair => $"\"{pair[0]}\"").Distinct());
            return $"lacks the member's name \"{own}\", and has {names}";
        }

        if (UrlsOfOtherHosts(settings) is [_, ..] others)
        {
            return $"gives the name {own} also to {string.Join(", ", others)}";
        }

        string? repeated = pairs.GroupBy(pair => pair[1]).FirstOrDefault(same => same.Count() > 1)?.Key;
        return repeated is null ? null : $"has {repeated} more than once";
    }

    // A template that repeats the host's own name gives it to all members. A DNS name can lead to the member itself.
    private static string[] UrlsOfOtherHosts(EtcdCommandLine settings)
    {
        string[] named = [.. Entries(settings[Name]).Where(entry => entry.Name == settings["name"]).Select(entry => entry.Url)];
        string[] hosts = [.. new PeerSettings(settings).Advertised.Select(url => url.Host)];
        bool namesItself = named.Any(url => hosts.Contains(MemberUrl.Parse(url)?.Host));
        return namesItself ? [.. named.Where(IsOfOtherHost)] : [];

        bool IsOfOtherHost(string text) => MemberUrl.Parse(text) is { IsAddress: true, IsRoutable: true } url && !hosts.Contains(url.Host);
    }

    private static EtcdClusterMember[] Group(IEnumerable<(string Name, string Url)> entries) =>
    [
        .. from entry in entries
           group entry.Url by (entry.Name, Alone: entry.Name.Length == 0 ? entry.Url : null) into urls
           select new EtcdClusterMember("", urls.Key.Name, [.. urls.Distinct()], [], IsLearner: false),
    ];

    private static IEnumerable<(string Name, string Url)> Entries(string? value) =>
        from piece in Pieces(value)
        from word in Separator().Split(piece)
        let pair = word.Split('=', 2)
        where pair[^1].Any(char.IsAsciiLetterOrDigit)
        select (pair.Length == 2 ? pair[0] : "", Completed(pair[^1]));

    // The kubelet expands a variable only when it starts the container.
    private static IEnumerable<string> Pieces(string? value)
        => (value ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Where(piece => !HasVariable(piece));

    private static bool HasVariable(string text) => text.Contains('$', StringComparison.Ordinal);

    // Adds a missing scheme and a missing port. A single word may be a name that has lost its URL, and is left as it is.
    private static string Completed(string url)
    {
        string withScheme = url.Contains("://", StringComparison.Ordinal) ? url : "https://" + url;
        string[] candidates = url.AsSpan().ContainsAny('.', ':') ? [withScheme, withScheme + ":2380"] : [];
        return candidates.FirstOrDefault(candidate => MemberUrl.Parse(candidate) is not null) ?? url;
    }

    // Templates also join the entries with blanks or semicolons, or print them as a quoted list.
    [GeneratedRegex("""[\s;'"]+""")]
    private static partial Regex Separator();
}
