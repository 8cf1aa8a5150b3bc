using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>Reads and changes etcd's settings in a container, wherever the manifest has them: in command, in args or in env.</summary>
internal sealed class PodFlags(JsonObject container)
{
    /// <summary>Whether the container starts etcd itself. Without a command, the image's entry point is etcd.</summary>
    public bool StartsEtcdDirectly
    {
        get
        {
            string first = $"{Words.FirstOrDefault()}";
            return first.StartsWith('-') || first.Split('/')[^1] == "etcd";
        }
    }

    /// <summary>Whether the settings can be changed. They cannot if a shell script or a configuration file has them.</summary>
    public bool IsEditable => StartsEtcdDirectly && this[EtcdCommandLine.ConfigFile] is null;

    /// <summary>All settings, with the paths that the container sees. If a name is repeated, the last value counts.</summary>
    public IEnumerable<EtcdNameValue> All => Occurrences().Select(found => found.Flag);

    private IEnumerable<JsonNode> Words => Items("command").Concat(Items("args"));

    /// <summary>The value of a setting, or null. A setting keeps its place and its form when it is changed. Null removes it.</summary>
    public string? this[string name]
    {
        get => All.LastOrDefault(flag => flag.Name == name)?.Value;
        set
        {
            if (this[name] == value)
            {
                return;
            }

            JsonNode[][] found = [.. Occurrences().Where(o => o.Flag.Name == name).Select(o => o.Nodes)];
            int kept = value is null ? 0 : 1;
            foreach (JsonNode node in found.SkipLast(kept).SelectMany(nodes => nodes))
            {
                node.Parent!.AsArray().Remove(node);
            }

            if (value is null)
            {
                return;
            }

            switch (found.LastOrDefault([]))
            {
                case []:
                    Words.Last().Parent!.AsArray().Add($"--{name}={value}");
                    break;
                case [JsonObject variable]:
                    variable["value"] = value;
                    break;
                case [{ } word]:
                    word.ReplaceWith($"{$"{word}".Split('=')[0]}={value}");
                    break;
                case [_, { } second]:
                    second.ReplaceWith(value);
                    break;
            }
        }
    }

    private IEnumerable<JsonNode> Items(string field) => (container[field] as JsonArray ?? []).OfType<JsonNode>();

    private IEnumerable<(EtcdNameValue Flag, JsonNode[] Nodes)> Occurrences()
    {
        foreach (JsonObject variable in Items("env").OfType<JsonObject>().Where(variable => variable["value"] is not null))
        {
            if (ArgumentRules.FlagOf($"{variable["name"]}") is { } name)
            {
                yield return (new(name, $"{variable["value"]}"), [variable]);
            }
        }

        JsonNode[] words = [.. Words];
        foreach (int i in Enumerable.Range(0, words.Length).Where(i => $"{words[i]}" is ['-', _, ..]))
        {
            bool hasNext = !$"{words[i]}".Contains('=', StringComparison.Ordinal)
                && i + 1 < words.Length && $"{words[i + 1]}" is not ['-', ..];
            JsonNode[] nodes = words[i..(i + (hasNext ? 2 : 1))];
            (string name, string value) = EtcdCommandLine.Flags(nodes.Select(node => $"{node}")).First();
            yield return (new(name, value), nodes);
        }
    }
}
