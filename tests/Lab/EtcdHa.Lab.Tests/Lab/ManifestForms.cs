using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Rewrites a manifest into the other forms that people use. Every form starts the same member.</summary>
internal static partial class ManifestForms
{
    /// <summary>Where <see cref="ConfigurationFile"/> expects its file.</summary>
    public const string ConfigurationPath = "/etc/etcd/etcd.conf.yaml";

    /// <summary><c>- --name</c>, <c>- infra0</c>. Go accepts the value of a Boolean flag only after an equals sign.</summary>
    public static string TwoWords(string manifest) => Flag().Replace(manifest, flag =>
        IsSwitch(flag) ? flag.Value : $"    - --{flag.Groups["name"].Value}\n    - {Quoted(flag)}\n");

    /// <summary><c>- -name=infra0</c>.</summary>
    public static string OneDash(string manifest) => Flag().Replace(manifest, "    - -${name}=${value}\n");

    /// <summary>Environment variables such as <c>ETCD_NAME</c>, and no flags.</summary>
    public static string Environment(string manifest)
        => WithoutFlags(
            manifest,
            "    env:\n"
                + string.Concat(Flag().Matches(manifest).Select(
                    flag =>
                        $"    - name: ETCD_{flag.Groups["name"].Value.Replace('-', '_').ToUpperInvariant()}\n"
                        + $"      value: \"{flag.Groups["value"].Value}\"\n")));

    /// <summary>A single <c>--config-file</c> flag. Returns the manifest and the content of that file.</summary>
    public static (string Manifest, string Configuration) ConfigurationFile(string manifest)
    {
        string folder = Path.GetDirectoryName(ConfigurationPath)!;
        string changed = WithoutFlags(manifest, "")
            .Replace("    - etcd\n", $"    - etcd\n    - --config-file={ConfigurationPath}\n", StringComparison.Ordinal)
            .Replace(
                "    volumeMounts:\n", $"    volumeMounts:\n    - mountPath: {folder}\n      name: etcd-config\n", StringComparison.Ordinal)
            .Replace(
                "  volumes:\n",
                $"  volumes:\n  - hostPath:\n      path: {folder}\n      type: DirectoryOrCreate\n    name: etcd-config\n",
                StringComparison.Ordinal);
        ILookup<string, string> sections = Flag().Matches(manifest).ToLookup(Section, Setting);
        IEnumerable<string> lines = sections.SelectMany(section =>
            section.Key.Length == 0 ? section : section.Select(line => "  " + line).Prepend(section.Key + ":\n"));
        return (changed, string.Concat(lines));
    }

    private static string WithoutFlags(string manifest, string instead)
        => Flag().Replace(manifest, "").Replace("    - etcd\n", "    - etcd\n" + instead, StringComparison.Ordinal);

    private static string Section(Match flag) => flag.Groups["name"].Value switch
    {
        "cert-file" or "key-file" or "client-cert-auth" or "trusted-ca-file" => "client-transport-security",
        "peer-cert-file" or "peer-key-file" or "peer-client-cert-auth" or "peer-trusted-ca-file" => "peer-transport-security",
        _ => "",
    };

    // In the configuration file, peer settings have no "peer-" prefix, and durations are in nanoseconds.
    private static string Setting(Match flag)
    {
        string name = flag.Groups["name"].Value;
        string value = flag.Groups["value"].Value;
        bool isTime = value.EndsWith('s')
            && int.TryParse(value.AsSpan(0, value.Length - 1), NumberStyles.None, CultureInfo.InvariantCulture, out _);
        string key = Section(flag) == "peer-transport-security" ? name["peer-".Length..] : name;
        string setting = isTime ? value[..^1] + "000000000" : value;
        return $"{key}: {setting}\n";
    }

    private static bool IsSwitch(Match flag) => flag.Groups["value"].Value is "true" or "false";

    // The kubelet rejects an unquoted number as an argument.
    private static string Quoted(Match flag)
    {
        string value = flag.Groups["value"].Value;
        return value.All(char.IsAsciiDigit) ? $"\"{value}\"" : value;
    }

    [GeneratedRegex(@"^    - --(?<name>[a-z-]+)=(?<value>.*)\n", RegexOptions.Multiline)]
    private static partial Regex Flag();
}
