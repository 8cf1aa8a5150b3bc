using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// The etcd settings in an API server's static pod manifest. Flags are read in every form that kube-apiserver accepts:
/// <c>--etcd-servers=x</c>, <c>--etcd-servers x</c> and <c>--etcd_servers=x</c>, in <c>command</c> or <c>args</c>, quoted or not.
/// </summary>
internal sealed class ApiServerManifest
{
    public const string CaFileFlag = "etcd-cafile";
    public const string CertFileFlag = "etcd-certfile";
    public const string KeyFileFlag = "etcd-keyfile";

    private const string ServersFlag = "etcd-servers";

    private readonly string _text;
    private readonly IReadOnlyList<Flag> _flags;

    private ApiServerManifest(string text, IReadOnlyList<Flag> flags)
    {
        _text = text;
        _flags = flags;
    }

    /// <summary>The etcd endpoints from all occurrences of <c>--etcd-servers</c>.</summary>
    public IReadOnlyList<string> Servers => ServersOf(_flags.Select(f => (f.Name, f.Value)));

    /// <summary>The etcd endpoints in <c>--etcd-servers-overrides</c>. An override has the form group/resource#url;url.</summary>
    public IReadOnlyList<string> OverrideServers
        => [.. (this["etcd-servers-overrides"] ?? "").Split(',').SelectMany(entry => entry.Split('#', ';').Skip(1))];

    /// <summary>The value of a flag (named without leading dashes), or null if it is not set. The last occurrence wins.</summary>
    public string? this[string name] => _flags.LastOrDefault(f => f.Name == name)?.Value;

    /// <summary>The path of the EncryptionConfiguration on the host; null if the API server encrypts nothing.</summary>
    public string? EncryptionConfigPath => HostPathOf("encryption-provider-config");

    /// <summary>The path of the Kubernetes CA certificate on the host; null if the API server accepts no client certificates.</summary>
    public string? ClientCaPath => HostPathOf("client-ca-file");

    private PodVolumes? Volumes => field ??= ObservedPod.Read(_text)?.Volumes;

    /// <summary>Returns the host's path of the file that a flag names; null if the flag is not set.</summary>
    public string? HostPathOf(string flag) => this[flag] is { Length: > 0 } path ? Volumes?.HostPath(path) ?? path : null;

    /// <returns>Null if no container in the manifest has <c>--etcd-servers</c>.</returns>
    public static ApiServerManifest? Read(string text)
    {
        try
        {
            var containers = Field(Field(YamlTree.Parse(text), "spec"), "containers") as YamlList;
            Flag[]? flags = containers?.Items.Select(c => FlagsOf([.. Words(c, "command"), .. Words(c, "args")]).ToArray())
                .FirstOrDefault(f => f.Any(flag => flag.Name == ServersFlag));
            return flags is null ? null : new(text, flags);
        }
        catch (YamlTreeException)
        {
            return null;
        }
    }

    public static IReadOnlyList<string> ServersOf(IEnumerable<string> arguments)
        => ServersOf(EtcdCommandLine.Flags(arguments).Select(f => (NormalizeName(f.Name), f.Value)));

    /// <summary>Returns the manifest with new etcd endpoints. The rest is preserved byte for byte.</summary>
    /// <param name="files">The flags to add if the manifest lacks them.</param>
    /// <returns>Null if the arguments are not one per line. Such a manifest must be edited by hand.</returns>
    public string? With(IReadOnlyList<string> servers, IReadOnlyList<(string Name, string Value)> files)
    {
        string[] lines = _text.Split('\n');
        Flag[] serverFlags = [.. _flags.Where(f => f.Name == ServersFlag)];
        if (!serverFlags.SelectMany(f => f.Words).All(w => SourceOf(lines, w) is not null))
        {
            return null;
        }

        YamlScalar word = serverFlags[0].Words[^1];
        (string before, string source, string after) = SourceOf(lines, word)!.Value;
        bool hasNameInWord = serverFlags[0].Words.Count == 1;
        string prefix = hasNameInWord ? word.Value[..(word.Value.IndexOf('=', StringComparison.Ordinal) + 1)] : "";
        string value = prefix + string.Join(',', servers);
        string quotedValue = word.IsPlain ? value : source[0] + value + source[0];
        string[] added = [.. files.Where(f => this[f.Name] is null).Select(f => $"{before}--{f.Name}={f.Value}")];
        HashSet<int> removed = [.. serverFlags.Skip(1).SelectMany(f => f.Words).Select(w => w.Line - 1)];
        List<string> result = [];
        for (int i = 0; i < lines.Length; i++)
        {
            if (i == word.Line - 1)
            {
                result.Add(before + quotedValue + after);
                result.AddRange(added);
            }
            else if (!removed.Contains(i))
            {
                result.Add(lines[i]);
            }
        }

        string text = string.Join('\n', result);
        return Read(text) is { } edited && edited.Servers.SequenceEqual(servers) ? text : null;
    }

    private static IReadOnlyList<string> ServersOf(IEnumerable<(string Name, string Value)> flags)
        => [.. flags.Where(f => f.Name == ServersFlag).SelectMany(f => f.Value.Split(',', StringSplitOptions.RemoveEmptyEntries))];

    // Splits the argument's line into three parts. Returns null if the argument is not a list item on its own line.
    private static (string Before, string Source, string After)? SourceOf(string[] lines, YamlScalar word)
    {
        string line = lines[word.Line - 1];
        string before = line[..(word.Column - 1)];
        string rest = line[before.Length..];
        string? source = new[] { word.Value, $"'{word.Value}'", $"\"{word.Value}\"" }
            .FirstOrDefault(s => rest.StartsWith(s, StringComparison.Ordinal));
        return source is null || before.Trim() != "-" ? null : (before, source, rest[source.Length..]);
    }

    // Like kube-apiserver, treats an underscore in a flag name as a hyphen.
    private static IEnumerable<Flag> FlagsOf(YamlScalar[] words)
    {
        for (int i = 0; i < words.Length; i++)
        {
            string[] parts = words[i].Value.Split('=', 2);
            if (!parts[0].StartsWith("--", StringComparison.Ordinal))
            {
                continue;
            }

            string name = NormalizeName(parts[0].TrimStart('-'));
            bool valueFollows = parts.Length == 1 && i + 1 < words.Length && !words[i + 1].Value.StartsWith('-');
            if (valueFollows)
            {
                yield return new(name, words[i + 1].Value, [words[i], words[i + 1]]);
                i++;
            }
            else
            {
                yield return new(name, parts.ElementAtOrDefault(1) ?? "true", [words[i]]);
            }
        }
    }

    private static string NormalizeName(string name) => name.Replace('_', '-');

    private static IEnumerable<YamlScalar> Words(YamlTree container, string name)
        => (Field(container, name) as YamlList)?.Items.OfType<YamlScalar>() ?? [];

    private static YamlTree? Field(YamlTree? tree, string name) => ManifestDifference.Field(tree, name);

    /// <param name="Words">One argument for <c>--name=value</c>, two for <c>--name value</c>.</param>
    private sealed record Flag(string Name, string Value, IReadOnlyList<YamlScalar> Words);
}
