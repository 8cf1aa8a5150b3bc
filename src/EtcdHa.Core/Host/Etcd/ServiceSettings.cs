using System.Buffers.Text;
using System.Globalization;
using System.Text;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>All settings of an etcd that runs as a service, under the names of etcd's flags.</summary>
internal sealed record ServiceSettings(IReadOnlyList<EtcdNameValue> All)
{
    /// <summary>Shell functions that filter their input. Passwords and tokens never leave the host.</summary>
    public const string Functions = """
        encoded() { sed -E 's/((password|secret|discovery.token)[a-z_"-]*(=|: )).*/\1hidden/I' | base64 -w0; }
        config_file() {
            sed -n -e 's/^--*config-file=//p' -e '/^--*config-file$/{' -e n -e p -e '}' -e 's/^ETCD_CONFIG_FILE=//p' | head -n 1
        }
        """;

    /// <summary>The flags that the import reads from the process itself, because they identify the member and its files.</summary>
    public static readonly string[] MemberFlags =
    [
        .. BootstrapFlags.Names, .. EtcdUrls.Flags, .. CertificatePaths.Flags.Values, CertificatePaths.PeerCaFlag, "name", "data-dir",
        WalVolume.Flag, EtcdQuota.Flag,
    ];

    // Every generated manifest has these settings.
    private static readonly EtcdNameValue[] Implied =
        [new("client-cert-auth", "true"), new("peer-client-cert-auth", "true"), new(EtcdFlags.ListenMetricsUrls, "http://127.0.0.1:2381")];

    // Flags with these words refer to the bootstrap, or to files on the old hosts.
    private static readonly string[] HostSpecific = ["discovery", "proxy", "log-rotation", "-file"];

    public static HostQuery<ServiceSettings> Query(EtcdProcess process) => new(
        string.Create(CultureInfo.InvariantCulture, $$"""
            process=/proc/{{process.Id}}
            {{Functions}}
            words() { { tr '\000\n' '\n ' < "$process/$1"; } 2>/dev/null || :; }
            printf 'service-variables|%s\n' "$(words environ | sed -n '/^ETCD_/p' | encoded)"
            file=$({ words cmdline; words environ; } | config_file)
            case $file in '') ;; /*) file=$process/root$file ;; *) file=$process/cwd/$file ;; esac
            [ -z "$file" ] || printf 'service-config|%s\n' "$(regular_text "$file" | encoded)"

            """).ReplaceLineEndings("\n"),
        answer => Read(
            process.Arguments, (Decode(answer.Value("service-variables")) ?? "").Split('\n'), Decode(answer.Value("service-config"))));

    /// <param name="config">The text of etcd's configuration file; null if there is none. If there is a file, etcd ignores its arguments
    /// and its environment.</param>
    public static ServiceSettings Read(IEnumerable<string> arguments, IEnumerable<string> environment, string? config)
    {
        IEnumerable<EtcdNameValue> all = config is not null ? ReadConfig(config) : EtcdCommandLine.Read(arguments, environment, []).All;
        return new([.. all.Where(setting => setting.Value.Length > 0).OrderBy(setting => setting.Name, StringComparer.Ordinal)]);
    }

    /// <summary>Divides the settings other than <see cref="MemberFlags"/> by whether a static pod on another host can use them.</summary>
    /// <param name="image">The image that the static pod runs.</param>
    public (EtcdNameValue[] Portable, string[] LeftOut) Partition(string image)
    {
        var topology = new EtcdTopology
        {
            Members = [],
            KubernetesVersion = KubernetesReleases.NewestVersion,
            ImageTag = EtcdImage.Parse(image)?.Tag,
        };
        IEnumerable<EtcdNameValue> candidates = All.Except(Implied)
            .Where(s => !MemberFlags.Contains(s.Name) && s.Name is not ("initial-advertise-peer-urls" or "force-new-cluster" or "version"));
        ILookup<bool, EtcdNameValue> settings = candidates.ToLookup(IsPortable);
        return ([.. settings[true]], [.. settings[false].Select(s => s.Name)]);

        bool IsPortable(EtcdNameValue setting)
        {
            if (EtcdFlags.Find(setting.Name) is not { } versions || EtcdImage.VersionIn(image) is not { } etcd || !versions.Includes(etcd))
            {
                return false;
            }

            bool isHostSpecific = setting.Value.Contains('/', StringComparison.Ordinal)
                || HostSpecific.Any(word => setting.Name.Contains(word, StringComparison.Ordinal));
            if (ArgumentRules.IsOwned(setting.Name) || isHostSpecific)
            {
                return false;
            }

            // etcd 3.6 exits if a flag is set under both its experimental name and its new name.
            return etcd.Minor < 6 || EtcdFlagConflicts.Find([setting, .. VersionGate.DefaultArguments(topology)]) is null;
        }
    }

    public static string? Decode(string? text)
        => text is not null && Base64.IsValid(text) ? Encoding.UTF8.GetString(Convert.FromBase64String(text)) : null;

    private static EtcdNameValue[] ReadConfig(string text)
    {
        EtcdNameValue[] unreadable = [new(EtcdCommandLine.ConfigFile, "unreadable")];
        try
        {
            return YamlTree.Parse(text) is YamlMap map ? [.. ReadMap(map, "")] : unreadable;
        }
        catch (YamlTreeException)
        {
            return unreadable;
        }
    }

    private static IEnumerable<EtcdNameValue> ReadMap(YamlMap map, string prefix) => map.Entries.SelectMany(entry => entry.Value switch
    {
        YamlMap inner => ReadMap(inner, entry.Key.Value switch
        {
            "client-transport-security" => "",
            "peer-transport-security" => "peer-",
            var other => $"{prefix}{other}.",
        }),
        YamlList list =>
            [new(FlagOf(prefix + entry.Key.Value), string.Join(',', list.Items.OfType<YamlScalar>().Select(item => item.Value)))],
        YamlScalar { IsPlain: true, Value: "null" or "~" } => [],
        YamlScalar scalar => [new EtcdNameValue(prefix + entry.Key.Value, WithUnit(entry.Key.Value, scalar.Value))],
        _ => [],
    });

    // These lists are named differently as flags (securityConfig in etcd's server/embed/config.go).
    private static string FlagOf(string key) => key switch
    {
        "allowed-hostname" => "client-cert-allowed-hostname",
        "peer-allowed-hostname" => "peer-cert-allowed-hostname",
        "peer-allowed-cn" => "peer-cert-allowed-cn",
        _ => key,
    };

    // The configuration file has durations as numbers of nanoseconds, but the flags need a unit. The two Raft timers are milliseconds.
    private static string WithUnit(string name, string value)
    {
        bool isRaftTimer = name is "heartbeat-interval" or "election-timeout";
        bool isDuration = name.Split('-')[^1] is "interval" or "time" or "timeout" or "duration";
        bool isNumber = value.Length > 0 && value.All(char.IsAsciiDigit);
        return isDuration && isNumber && !isRaftTimer ? value + "ns" : value;
    }
}
