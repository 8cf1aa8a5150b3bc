namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// The effective settings of an etcd process, with etcd's precedence (server/etcdmain/config.go). Flags (<c>--name=x</c>, <c>--name x</c>,
/// <c>-name=x</c>) override environment variables (<c>ETCD_NAME=x</c>). If there is a configuration file, both are ignored.
/// </summary>
internal sealed class EtcdCommandLine
{
    public const string ConfigFile = "config-file";
    private const string ForceNewCluster = "force-new-cluster";

    private readonly Dictionary<string, string> _settings;

    private EtcdCommandLine(Dictionary<string, string> settings) => _settings = settings;

    /// <summary>The value of a flag (named without leading dashes), or null if it is not set. The last occurrence wins.</summary>
    public string? this[string name] => _settings.GetValueOrDefault(name);

    public IEnumerable<EtcdNameValue> All => _settings.Select(setting => new EtcdNameValue(setting.Key, setting.Value));

    public bool ForcesNewCluster => IsOn(this[ForceNewCluster]);

    /// <summary>Returns the value of a Boolean flag; null if the flag is not set.</summary>
    public bool? Switch(string name) => this[name] is { } value ? IsOn(value) : null;

    /// <summary>A Boolean flag takes a value only after an equals sign.</summary>
    public static bool ForcesNewClusterIn(IEnumerable<string> arguments)
        => IsOn(arguments.SelectMany(word => Flags([word])).LastOrDefault(flag => flag.Name == ForceNewCluster).Value);

    /// <summary>Returns these settings with host paths instead of container paths.</summary>
    public EtcdCommandLine OnHost(PodVolumes volumes)
        => new(_settings.ToDictionary(s => s.Key, s => volumes.Resolve(s.Key, s.Value), StringComparer.Ordinal));

    /// <summary>
    /// Derives kubeadm's certificatesDir from the value of <c>--trusted-ca-file</c>. Returns null if the path does not follow kubeadm's
    /// layout.
    /// </summary>
    public static string? CertificatesDirectoryOf(string? caFile)
    {
        const string CaFileSuffix = "/etcd/ca.crt";
        string? directory = caFile?.EndsWith(CaFileSuffix, StringComparison.Ordinal) == true ? caFile[..^CaFileSuffix.Length] : null;

        // A path such as /etc/etcd/ca.crt only looks like kubeadm's. Its parent folder is shared with other programs.
        return directory is "" or "/etc" or "/etc/kubernetes" or "/etc/pki" or "/etc/ssl" or "/opt" or "/srv" or "/var/lib" ? null
            : directory;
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

    /// <summary>Returns the flags in order, without leading dashes. A flag without a value is "true", as in Go's flag package.</summary>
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
            if (parts.Length == 2)
            {
                yield return (parts[0], parts[1]);
            }
            else if (i + 1 < words.Length && !words[i + 1].StartsWith('-'))
            {
                i++;
                yield return (parts[0], words[i]);
            }
            else
            {
                yield return (parts[0], "true");
            }
        }
    }

    // Any value other than a Go or YAML spelling of false counts as on, including an unexpanded variable such as $(FLAG).
    private static bool IsOn(string? value)
        => value?.ToUpperInvariant() is not (null or "" or "0" or "F" or "FALSE" or "N" or "NO" or "OFF");

    private static string Unquoted(string text) => text.Trim().TrimEnd(',').Trim('"', '\'', ' ');
}
