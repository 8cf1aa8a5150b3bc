using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>
/// A YAML node with its one-based start line and column. The other types in this folder read typed fields from these nodes, edit YAML text
/// in place, and write YAML as kubeadm's Go libraries do.
/// </summary>
internal abstract record YamlTree(int Line, int Column)
{
    /// <summary>Prevents a malicious file from overflowing the stack. No topology is nested this deeply.</summary>
    private const int MaxDepth = 32;

    /// <summary>The index of this node's first character in the YAML source text.</summary>
    public int Start { get; init; }

    /// <summary>The index just after this node's last character in the YAML source text.</summary>
    public int End { get; init; }

    /// <summary>Whether the node is in flow style: a list in brackets or a mapping in braces.</summary>
    public bool IsFlow { get; init; }

    /// <summary>
    /// Parses a single YAML document. Anchors, aliases and tags are rejected, because a file that spells out every value is easier to
    /// review.
    /// </summary>
    /// <exception cref="YamlTreeException">The text is not valid YAML or uses unsupported YAML features.</exception>
    public static YamlTree Parse(string text) =>
        Documents(text, onlyOne: true) is [YamlTree root] ? root : throw new YamlTreeException("the file is empty", 1, 1, null);

    /// <summary>
    /// Parses all documents in a YAML text. Unlike <see cref="Parse"/>, this method supports anchors, aliases and merge keys, as kubeadm
    /// does. The node for an alias has the line and column of the anchor that the alias refers to.
    /// </summary>
    /// <exception cref="YamlTreeException">The text is not valid YAML or uses unsupported YAML features.</exception>
    public static IReadOnlyList<YamlTree> ParseAll(string text) => Documents(text, onlyOne: false);

    private static List<YamlTree> Documents(string text, bool onlyOne)
    {
        var parser = new Parser(new StringReader(text));
        try
        {
            parser.Consume<StreamStart>();
            List<YamlTree> documents = [];
            Anchors anchors = new();
            while (!parser.TryConsume<StreamEnd>(out _))
            {
                DocumentStart start = parser.Consume<DocumentStart>();
                anchors.Nodes.Clear();
                if (onlyOne && parser.Current is Scalar { Value: "", Style: ScalarStyle.Plain })
                {
                    // An extra --- starts an empty document.
                    parser.MoveNext();
                }
                else if (onlyOne && documents.Count > 0)
                {
                    throw Refused(start, "a second document");
                }
                else
                {
                    documents.Add(ReadNode(parser, 0, onlyOne ? null : anchors));
                }

                parser.Consume<DocumentEnd>();
            }

            return documents;
        }
        catch (YamlException e)
        {
            // Report a line that is indented with a tab. The parser would point only to the start of the enclosing mapping.
            int tab = Array.FindIndex(text.Split('\n'), line => line.TrimStart(' ').StartsWith('\t'));
            long line = tab < 0 ? e.Start.Line : tab + 1;
            long column = tab < 0 ? e.Start.Column : 1;
            throw new YamlTreeException(e.Message, (int)line, (int)column, e);
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or IndexOutOfRangeException)
        {
            // YamlDotNet 18 throws these general exceptions for some malformed YAML.
            Mark place = parser.Current?.End ?? Mark.Empty;
            throw new YamlTreeException(
                "the YAML cannot be parsed after this position", (int)Math.Max(1, place.Line), (int)Math.Max(1, place.Column), e);
        }
    }

    private static YamlTree ReadNode(IParser parser, int depth, Anchors? anchors)
    {
        ParsingEvent start = parser.Current!;
        if (start is AnchorAlias { Value.Value: ['.', ..] domain } && anchors?.Nodes.ContainsKey(domain) != true)
        {
            throw new YamlTreeException($"a wildcard name needs quotes: '*{domain}'", (int)start.Start.Line, (int)start.Start.Column, null);
        }

        if (anchors is not null && parser.TryConsume<AnchorAlias>(out AnchorAlias? alias))
        {
            if (!anchors.Nodes.TryGetValue(alias.Value, out (YamlTree Node, long Length) anchored))
            {
                throw Refused(start, $"a YAML alias (*{alias.Value}) that refers to no earlier anchor");
            }

            anchors.AddWork(anchored.Length, start);
            return anchored.Node;
        }

        long workBefore = anchors?.Work ?? 0;
        YamlTree node = ReadPlainNode(parser, depth, anchors);
        if (start is NodeEvent { Anchor: { IsEmpty: false } anchor })
        {
            long written = parser.Current!.Start.Index - start.Start.Index;
            anchors!.Nodes[anchor] = (node, written + anchors.Work - workBefore);
        }

        return node;
    }

    private static YamlTree ReadPlainNode(IParser parser, int depth, Anchors? anchors)
    {
        ParsingEvent start = parser.Current!;
        int line = (int)start.Start.Line;
        int column = (int)start.Start.Column;
        if (anchors is null && start is NodeEvent { Anchor.IsEmpty: false } or AnchorAlias)
        {
            throw Refused(start, "an anchor or alias");
        }

        if (start is NodeEvent { Tag.IsEmpty: false })
        {
            throw Refused(start, "a tag");
        }

        if (depth > MaxDepth)
        {
            throw Refused(start, "nesting at this depth");
        }

        if (start is Scalar scalar)
        {
            parser.MoveNext();
            return new YamlScalar(scalar.Value, scalar.Style == ScalarStyle.Plain, line, column)
            {
                Start = (int)start.Start.Index,
                End = (int)start.End.Index,
            };
        }

        if (parser.TryConsume<SequenceStart>(out _))
        {
            List<YamlTree> items = [];
            while (!parser.Accept<SequenceEnd>(out _))
            {
                items.Add(ReadNode(parser, depth + 1, anchors));
            }

            return WithRange(new YamlList(items, line, column), start, parser.Consume<SequenceEnd>(), items.LastOrDefault());
        }

        parser.Consume<MappingStart>();
        List<(YamlScalar Key, YamlTree Value)> entries = [];
        HashSet<string> merged = new(StringComparer.Ordinal);
        while (!parser.Accept<MappingEnd>(out _))
        {
            YamlTree node = ReadNode(parser, depth + 1, anchors);
            YamlScalar key = node as YamlScalar
                ?? throw new YamlTreeException("a field name must be a string", node.Line, node.Column, null);
            YamlTree value = ReadNode(parser, depth + 1, anchors);
            bool isMerge = anchors is not null && key is { Value: "<<", IsPlain: true };
            foreach ((YamlScalar Key, YamlTree Value) entry in isMerge ? Merged(value) : [(key, value)])
            {
                // As in kubeadm, a repeated key replaces the earlier entry if either comes from a merge key (<<). Otherwise both are kept,
                // so that the duplicate can be reported.
                string name = entry.Key.Value;
                if (merged.Remove(name) || isMerge)
                {
                    anchors!.AddWork(entries.Count, start);
                    entries.RemoveAll(e => e.Key.Value == name);
                }

                entries.Add(entry);
                if (isMerge)
                {
                    merged.Add(name);
                }
            }
        }

        return WithRange(new YamlMap(entries, line, column), start, parser.Consume<MappingEnd>(), entries.LastOrDefault().Value);
    }

    // In block style, the parser's end position includes the comments after the last item, so use that item's end.
    private static YamlTree WithRange(YamlTree node, ParsingEvent start, ParsingEvent end, YamlTree? last)
    {
        bool isFlow = start is SequenceStart { Style: SequenceStyle.Flow } or MappingStart { Style: MappingStyle.Flow };
        return node with { Start = (int)start.Start.Index, End = isFlow ? (int)end.Start.Index + 1 : last?.End ?? 0, IsFlow = isFlow };
    }

    // Returns the entries that a merge key (<<) adds. If several merged mappings have the same key, the first one wins.
    private static IEnumerable<(YamlScalar Key, YamlTree Value)> Merged(YamlTree value)
        => (value is YamlList list ? list.Items.Reverse() : [value]).SelectMany(item => item is YamlMap map ? map.Entries
            : throw new YamlTreeException("the value of a YAML merge key (<<) must be a mapping", item.Line, item.Column, null));

    private static YamlTreeException Refused(ParsingEvent place, string what) =>
        new($"{what} is not supported", (int)place.Start.Line, (int)place.Start.Column, null);

    // A limit on the size of a text is no limit on work, because aliases multiply. An alias counts with the characters that it stands
    // for, and a merged entry with the entries that it is compared with.
    private sealed class Anchors
    {
        private const int MaxWork = 200_000;

        public Dictionary<AnchorName, (YamlTree Node, long Length)> Nodes { get; } = [];

        public long Work { get; private set; }

        public void AddWork(long amount, ParsingEvent place)
        {
            Work += amount;
            if (Work > MaxWork)
            {
                throw Refused(place, "such heavy use of aliases and merge keys");
            }
        }
    }
}

/// <summary>A YAML scalar. <see cref="IsPlain"/> is true if the scalar is unquoted.</summary>
internal sealed record YamlScalar(string Value, bool IsPlain, int Line, int Column) : YamlTree(Line, Column);

internal sealed record YamlList(IReadOnlyList<YamlTree> Items, int Line, int Column) : YamlTree(Line, Column);

/// <summary>A YAML mapping. Duplicate keys are preserved.</summary>
internal sealed record YamlMap(IReadOnlyList<(YamlScalar Key, YamlTree Value)> Entries, int Line, int Column) : YamlTree(Line, Column);

/// <summary>An error at a line and column of a text that is not valid YAML or uses unsupported YAML features.</summary>
internal sealed class YamlTreeException(string message, int line, int column, Exception? innerException)
    : Exception(message, innerException)
{
    public int Line { get; } = line;
    public int Column { get; } = column;
}
