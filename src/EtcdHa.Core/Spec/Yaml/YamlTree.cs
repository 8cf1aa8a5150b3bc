using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace EtcdHa.Core.Spec.Yaml;

/// <summary>A YAML node and where it begins, from 1.</summary>
internal abstract record YamlTree(int Line, int Column)
{
    /// <summary>Deeper than any topology; keeps a hostile file from exhausting the stack.</summary>
    private const int MaxDepth = 32;

    /// <summary>The index in the text at which the node starts.</summary>
    public int Start { get; init; }

    /// <summary>The index in the text after the node's last character.</summary>
    public int End { get; init; }

    /// <summary>True for a list in brackets or a mapping in braces.</summary>
    public bool IsFlow { get; init; }

    /// <summary>Reads the one document of a text. Anchors, aliases and tags are refused: a file that says the same thing in its own words
    /// everywhere is readable in a review.</summary>
    /// <exception cref="YamlTreeException">Not YAML, or YAML of a kind not read here.</exception>
    public static YamlTree Parse(string text) =>
        Documents(text, onlyOne: true) is [YamlTree root] ? root : throw new YamlTreeException("the file is empty", 1, 1, null);

    /// <summary>Reads every document of a text, by the rules of <see cref="Parse"/>, but with anchors, aliases and merge keys, as kubeadm
    /// has them: what an alias stands for keeps the place where it is written.</summary>
    /// <exception cref="YamlTreeException">Not YAML, or YAML of a kind not read here.</exception>
    public static IReadOnlyList<YamlTree> ParseAll(string text) => Documents(text, onlyOne: false);

    private static List<YamlTree> Documents(string text, bool onlyOne)
    {
        var parser = new Parser(new StringReader(text));
        try
        {
            parser.Consume<StreamStart>();
            List<YamlTree> documents = [];
            while (!parser.TryConsume<StreamEnd>(out _))
            {
                if (onlyOne && documents.Count > 0)
                {
                    throw Refused(parser.Current!, "a second document");
                }

                parser.Consume<DocumentStart>();
                documents.Add(ReadNode(parser, 0, onlyOne ? null : []));
                parser.Consume<DocumentEnd>();
            }

            return documents;
        }
        catch (YamlException e)
        {
            // A tab in the place of spaces; the scanner tells where the mapping around it began.
            int tab = Array.FindIndex(text.Split('\n'), line => line.TrimStart(' ').StartsWith('\t'));
            (long line, long column) = tab < 0 ? (e.Start.Line, e.Start.Column) : (tab + 1, 1);
            throw new YamlTreeException(e.Message, (int)line, (int)column, e);
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or IndexOutOfRangeException)
        {
            // YamlDotNet 18's scanner fails so on some malformed texts; the last thing it understood is the best place there is.
            Mark place = parser.Current?.End ?? Mark.Empty;
            throw new YamlTreeException(
                "the text cannot be followed any further", (int)Math.Max(1, place.Line), (int)Math.Max(1, place.Column), e);
        }
    }

    private static YamlTree ReadNode(IParser parser, int depth, Dictionary<AnchorName, YamlTree>? anchors)
    {
        ParsingEvent start = parser.Current!;
        if (anchors is not null && parser.TryConsume<AnchorAlias>(out AnchorAlias? alias))
        {
            return anchors.GetValueOrDefault(alias.Value) ?? throw Refused(start, $"the alias {alias.Value}, without an anchor before it,");
        }

        YamlTree node = ReadPlainNode(parser, depth, anchors);
        if (start is NodeEvent { Anchor: { IsEmpty: false } anchor })
        {
            anchors![anchor] = node;
        }

        return node;
    }

    private static YamlTree ReadPlainNode(IParser parser, int depth, Dictionary<AnchorName, YamlTree>? anchors)
    {
        ParsingEvent start = parser.Current!;
        (int line, int column) = ((int)start.Start.Line, (int)start.Start.Column);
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
            throw Refused(start, "such deep nesting");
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
                ?? throw new YamlTreeException("a field's name must be a text", node.Line, node.Column, null);
            YamlTree value = ReadNode(parser, depth + 1, anchors);
            bool isMerge = anchors is not null && key is { Value: "<<", IsPlain: true };
            foreach ((YamlScalar Key, YamlTree Value) entry in isMerge ? Merged(value) : [(key, value)])
            {
                // As in kubeadm's go-yaml, of a merged field and another one the later holds. Two that are not merged are the file's fault.
                string name = entry.Key.Value;
                if (merged.Remove(name) || isMerge)
                {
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

    // The end event of a block collection is at the next token, after any comments. The collection ends with its last child.
    private static YamlTree WithRange(YamlTree node, ParsingEvent start, ParsingEvent end, YamlTree? last)
    {
        bool isFlow = start is SequenceStart { Style: SequenceStyle.Flow } or MappingStart { Style: MappingStyle.Flow };
        return node with { Start = (int)start.Start.Index, End = isFlow ? (int)end.Start.Index + 1 : last?.End ?? 0, IsFlow = isFlow };
    }

    // The first of several mappings holds.
    private static IEnumerable<(YamlScalar Key, YamlTree Value)> Merged(YamlTree value)
        => (value is YamlList list ? list.Items.Reverse() : [value]).SelectMany(item => item is YamlMap map ? map.Entries
            : throw new YamlTreeException("what is merged must be a mapping", item.Line, item.Column, null));

    private static YamlTreeException Refused(ParsingEvent place, string what) =>
        new($"{what} is not read here", (int)place.Start.Line, (int)place.Start.Column, null);
}

/// <summary>A scalar; <see cref="IsPlain"/>: without quotes.</summary>
internal sealed record YamlScalar(string Value, bool IsPlain, int Line, int Column) : YamlTree(Line, Column);

internal sealed record YamlList(IReadOnlyList<YamlTree> Items, int Line, int Column) : YamlTree(Line, Column);

/// <summary>A mapping, repeated keys included.</summary>
internal sealed record YamlMap(IReadOnlyList<(YamlScalar Key, YamlTree Value)> Entries, int Line, int Column) : YamlTree(Line, Column);

/// <summary>A text that is not the YAML wanted, and where.</summary>
internal sealed class YamlTreeException(string message, int line, int column, Exception? innerException)
    : Exception(message, innerException)
{
    public int Line { get; } = line;
    public int Column { get; } = column;
}
