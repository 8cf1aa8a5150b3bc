namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>The settings an etcd runs with, in whatever form they were given: <c>--name=x</c>, <c>--name x</c>, <c>-name=x</c>,
/// <c>ETCD_NAME=x</c>, or a configuration file. As in etcd a file takes the place of all others, and a flag goes before the environment
/// (server/etcdmain/config.go).</summary>
internal sealed class EtcdCommandLine
{
    public const string ConfigFile = "config-file";
    private const string ForceNewCluster = "force-new-cluster";

    private readonly Dictionary<string, string> _settings;

    private EtcdCommandLine(Dictionary<string, string> settings) => _settings = settings;

    /// <summary>A setting by the flag's name without dashes; null when it is not given. Of several flags the last one counts.</summary>
    public string? this[string name] => _settings.GetValueOrDefault(name);

    /// <summary>True when these settings turn on <c>--force-new-cluster</c>.</summary>
    public bool ForcesNewCluster => IsOn(this[ForceNewCluster]);

    /// <summary>True when a command line turns on <c>--force-new-cluster</c>. A Boolean flag has a value only after an equals
    /// sign.</summary>
    public static bool ForcesNewClusterIn(IEnumerable<string> arguments)
        => IsOn(arguments.SelectMany(word => Flags([word])).LastOrDefault(flag => flag.Name == ForceNewCluster).Value);

    /// <summary>The same settings with host paths in place of container paths.</summary>
    public EtcdCommandLine OnHost(PodVolumes volumes)
        => new(_settings.ToDictionary(s => s.Key, s => volumes.Resolve(s.Key, s.Value), StringComparer.Ordinal));

    /// <summary>kubeadm's certificatesDir, by the file that <c>--trusted-ca-file</c> names; null where that is no place of
    /// kubeadm's.</summary>
    public static string? CertificatesDirectoryOf(string? authorityFile)
    {
        const string AuthorityFile = "/etcd/ca.crt";
        return authorityFile?.EndsWith(AuthorityFile, StringComparison.Ordinal) == true ? authorityFile[..^AuthorityFile.Length] : null;
    }

    public static EtcdCommandLine Read(IEnumerable<string> arguments, IEnumerable<string> environment, IEnumerable<string> configLines)
    {
        Dictionary<string, string> flags = Flags(arguments).GroupBy(f => f.Name, StringComparer.Ordinal)
            .ToDictionary(g => g.Key, g => g.Last().Value, StringComparer.Ordinal);
        Dictionary<string, string> variables = environment.Select(v => v.Split('=', 2)).Where(v => v is [['E', 'T', 'C', 'D', '_', ..], _])
            .DistinctBy(v => v[0])
            .ToDictionary(v => v[0]["ETCD_".Length..].ToLowerInvariant().Replace('_', '-'), v => v[1], StringComparer.Ordinal);
        if (flags.ContainsKey(ConfigFile) || variables.ContainsKey(ConfigFile))
        {
            return new(configLines.Select(l => l.Split(':', 2)).Where(l => l.Length == 2 && !l[0].StartsWith('#'))
                .DistinctBy(l => Unquoted(l[0])).ToDictionary(l => Unquoted(l[0]), l => Unquoted(l[1]), StringComparer.Ordinal));
        }

        foreach ((string name, string value) in variables)
        {
            flags.TryAdd(name, value);
        }

        return new(flags);
    }

    /// <summary>The flags of a command line in their order, without dashes. A flag without a value is true, as Go's flag package has
    /// it.</summary>
    public static IEnumerable<(string Name, string Value)> Flags(IEnumerable<string> arguments)
    {
        string[] words = [.. arguments];
        for (int i = 0; i < words.Length; i++)
        {
            if (words[i].Length < 2 || words[i][0] != '-')
            {
                continue;
            }

            string[] parts = words[i].TrimStart('-').Split('=', 2);
            yield return parts.Length == 2 ? (parts[0], parts[1])
                : i + 1 < words.Length && !words[i + 1].StartsWith('-') ? (parts[0], words[++i])
                : (parts[0], "true");
        }
    }

    // Any value that is not false in Go or YAML counts as true, including a variable that is expanded later.
    private static bool IsOn(string? value)
        => value?.ToUpperInvariant() is not (null or "" or "0" or "F" or "FALSE" or "N" or "NO" or "OFF");

    private static string Unquoted(string text) => text.Trim().TrimEnd(',').Trim('"', '\'', ' ');
}
