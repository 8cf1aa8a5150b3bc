using System.Text;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>
/// Edits a hand-written YAML file so that it has the desired values. Everything else in the file is kept: comments, key order, quoting,
/// indentation and line endings. The caller parses the edited text to verify it.
/// </summary>
internal sealed partial class YamlEditor
{
    // A new list item matches an old one if both have the same value in one of these fields. They are tried in order.
    private static readonly string[] IdentityFields = ["name", "address", "host", "value"];

    private readonly List<(int Start, int End, string Text)> _edits = [];
    private readonly string _text;
    private readonly string _newline;

    private YamlEditor(string text)
    {
        _text = text;
        _newline = text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
    }

    /// <param name="text">YAML whose root is a mapping.</param>
    /// <param name="before">The text's current content. It may be normalized, for example without default values.</param>
    /// <param name="after">The desired content, normalized in the same way.</param>
    /// <exception cref="YamlTreeException">The text is not YAML, or its layout cannot be edited.</exception>
    public static string Apply(string text, YamlTree before, YamlTree after)
    {
        var editor = new YamlEditor(text);
        YamlTree root = YamlTree.Parse(text);
        if (!editor.TryEdit(root, before, after, inFlow: false))
        {
            throw Uneditable(root);
        }

        var result = new StringBuilder();
        int position = 0;
        foreach ((int start, int end, string replacement) in editor._edits.OrderBy(e => (e.Start, e.End)))
        {
            result.Append(text, position, Math.Max(0, start - position)).Append(replacement);
            position = Math.Max(position, end);
        }

        return result.Append(text, position, text.Length - position).ToString();
    }

    private static YamlTreeException Uneditable(YamlTree node)
        => new("the YAML formatting at this position cannot be edited automatically", node.Line, node.Column, null);

    // Edits only parts of the node's text. Returns false and changes nothing if the whole node must be replaced.
    private bool TryEdit(YamlTree node, YamlTree? before, YamlTree after, bool inFlow)
    {
        if (before is not null && AreEqual(before, after))
        {
            return true;
        }

        switch (node, after)
        {
            case (YamlScalar, YamlScalar value) when node.End > node.Start:
                _edits.Add((node.Start, EndOf(node), ScalarInStyleOf(node, value, inFlow)));
                return true;
            case (YamlMap map, YamlMap desired):
                return TryEditMap(map, before as YamlMap ?? map, desired);
            case (YamlMap map, YamlList list):
                YamlMap? old = before is YamlList pairs ? AsMap(pairs) : map;
                if (old is null || AsMap(list) is not { } now)
                {
                    return false;
                }

                bool keepsOrder = Keys(old).Intersect(Keys(now)).SequenceEqual(Keys(now).Intersect(Keys(old)));
                return keepsOrder && TryEditMap(map, old, now);
            case (YamlList list, YamlList desired):
                return TryEditList(list, before is YamlList known && known.Items.Count == list.Items.Count ? known : list, desired);
            default:
                return false;
        }
    }

    private string ScalarInStyleOf(YamlTree node, YamlScalar value, bool inFlow) => _text[node.Start] switch
    {
        '\'' when !value.Value.EnumerateRunes().Any(YamlText.NeedsEscape)
            => $"'{value.Value.Replace("'", "''", StringComparison.Ordinal)}'",
        '\'' or '"' => YamlText.Quoted(value.Value),
        _ => Scalar(value, inFlow),
    };

    private bool TryEditMap(YamlMap map, YamlMap before, YamlMap after)
    {
        string[] keys = [.. Keys(map)];
        Child[] children =
        [
            .. map.Entries.Select(e => new Child(e.Key.Start, Math.Max(e.Key.End, EndOf(e.Value)))
            {
                IsRemoved = Find(before, e.Key.Value) is not null && Find(after, e.Key.Value) is null,
            }),
        ];
        if (children.All(c => c.IsRemoved))
        {
            return false;
        }

        int previous = -1;
        foreach ((YamlScalar key, YamlTree value) in after.Entries)
        {
            int index = Array.IndexOf(keys, key.Value);
            YamlTree? old = Find(before, key.Value);
            if (index >= 0)
            {
                previous = index;
                if (!TryEdit(map.Entries[index].Value, old, value, map.IsFlow))
                {
                    Replace(map, children[index], key, value);
                }
            }
            else if (old is null || !AreEqual(old, value))
            {
                Insert(map, children, previous, key, value);
            }
        }

        Remove(map, children);
        return true;
    }

    private bool TryEditList(YamlList list, YamlList before, YamlList after)
    {
        int[] sources = Match(before.Items, after.Items);
        Child[] children =
        [
            .. list.Items.Select((item, i) => new Child(list.IsFlow ? item.Start : DashOf(list, i), EndOf(item))
            {
                IsRemoved = !sources.Contains(i),
            }),
        ];
        if (children.All(c => c.IsRemoved))
        {
            return false;
        }

        int previous = -1;
        foreach ((YamlTree item, int source) in after.Items.Zip(sources))
        {
            if (source < 0)
            {
                Insert(list, children, previous, null, item);
                continue;
            }

            previous = source;
            if (!TryEdit(list.Items[source], before.Items[source], item, list.IsFlow))
            {
                Replace(list, children[source], null, item);
            }
        }

        Remove(list, children);
        return true;
    }

    // Returns the index of the matching old item for each new item, or -1. Items are never reordered, so the indexes ascend.
    private static int[] Match(IReadOnlyList<YamlTree> before, IReadOnlyList<YamlTree> after)
    {
        Func<YamlTree, YamlTree, bool>[] rules =
        [
            AreEqual,
            .. IdentityFields.Select(field => (Func<YamlTree, YamlTree, bool>)(
                (a, b) => Find(a, field) is { } x && Find(b, field) is { } y && AreEqual(x, y))),
            (a, b) => a is YamlScalar && b is YamlScalar,
        ];
        int[] sources = [.. after.Select(_ => -1)];
        foreach (Func<YamlTree, YamlTree, bool> matches in rules)
        {
            foreach (int i in Enumerable.Range(0, sources.Length).Where(i => sources[i] < 0))
            {
                int first = sources[..i].Append(-1).Max() + 1;
                int end = sources[i..].FirstOrDefault(s => s >= 0, before.Count);
                sources[i] = Enumerable.Range(first, end - first).FirstOrDefault(j => matches(before[j], after[i]), -1);
            }
        }

        return sources;
    }

    private void Replace(YamlTree parent, Child child, YamlScalar? key, YamlTree value)
        => _edits.Add((child.Start, child.End, Render(parent, child, key, value)));

    private void Insert(YamlTree parent, Child[] children, int previous, YamlScalar? key, YamlTree value)
    {
        Child neighbor = previous < 0 ? children.First(c => !c.IsRemoved) : children[previous];
        string separator = parent.IsFlow ? ", " : LineBreak(neighbor);
        string text = Render(parent, neighbor, key, value);
        if (previous < 0)
        {
            _edits.Add((neighbor.Start, neighbor.Start, text + separator));
            return;
        }

        int position = parent.IsFlow ? neighbor.End : EndOfLine(neighbor.End);
        _edits.Add((position, position, separator + text));
    }

    // Comments above a removed entry are kept, because they may also describe the entries that follow.
    private void Remove(YamlTree parent, Child[] children)
    {
        foreach (int i in Enumerable.Range(0, children.Length).Where(i => children[i].IsRemoved))
        {
            (int start, int end) = parent.IsFlow ? FlowRange(children, i) : BlockRange(children, i);
            _edits.Add((start, end, ""));
        }
    }

    private (int Start, int End) FlowRange(Child[] children, int i)
    {
        bool isTail = children[i..].All(c => c.IsRemoved);
        int start = isTail ? children[i - 1].End : children[i].Start;
        int end = isTail ? children[i].End : children[i + 1].Start;
        string gap = isTail ? _text[start..children[i].Start] : _text[children[i].End..end];
        if (gap.Contains('#', StringComparison.Ordinal))
        {
            return (children[i].Start, children[i].End + Comma().Match(_text, children[i].End).Length);
        }

        return (start, end);
    }

    private (int Start, int End) BlockRange(Child[] children, int i)
    {
        int line = StartOfLine(children[i].Start);
        int end = EndOfLine(children[i].End);
        if (line > 0 && string.IsNullOrWhiteSpace(_text[line..children[i].Start]))
        {
            return (line - (_text[..line].EndsWith("\r\n", StringComparison.Ordinal) ? 2 : 1), end);
        }

        // The key follows a list item's dash, as in "- name: x". Move the next key up, so that the dash is still followed by a key.
        bool canMoveUp = i + 1 < children.Length && !children[i + 1].IsRemoved
            && string.IsNullOrWhiteSpace(_text[end..children[i + 1].Start]);
        return (children[i].Start, canMoveUp ? children[i + 1].Start : end);
    }

    private int DashOf(YamlList list, int index)
    {
        int from = index == 0 ? StartOfLine(list.Start) : EndOfLine(EndOf(list.Items[index - 1]));
        System.Text.RegularExpressions.Match dash = Dash().Match(_text, from);
        return dash.Success ? dash.Index + dash.Length - 1 : throw Uneditable(list);
    }

    // The parser's end position includes the line breaks after a block scalar.
    private int EndOf(YamlTree node) => _text.AsSpan(0, node.End).TrimEnd().Length;

    private int StartOfLine(int position) => _text.AsSpan(0, position).LastIndexOf('\n') + 1;

    private int EndOfLine(int position) => _text.IndexOfAny(['\r', '\n'], position) is var end and >= 0 ? end : _text.Length;

    private string LineBreak(Child child) => _newline + new string(' ', child.Start - StartOfLine(child.Start));

    // Renders a mapping entry, or a list item if the key is null.
    private string Render(YamlTree parent, Child neighbor, YamlScalar? key, YamlTree value)
        => parent.IsFlow ? Flow(key, value) : string.Join(LineBreak(neighbor), Block(key, value));

    private static string Flow(YamlScalar? key, YamlTree value) => (key is null ? "" : Scalar(key, inFlow: true) + ": ") + value switch
    {
        YamlMap map => $"{{{string.Join(", ", map.Entries.Select(e => Flow(e.Key, e.Value)))}}}",
        YamlList list => $"[{string.Join(", ", list.Items.Select(item => Flow(null, item)))}]",
        _ => Scalar((YamlScalar)value, inFlow: true),
    };

    private static string[] Block(YamlScalar? key, YamlTree value)
    {
        string head = key is null ? "-" : Scalar(key, inFlow: false) + ":";
        string[] lines = value switch
        {
            YamlMap map => [.. map.Entries.SelectMany(e => Block(e.Key, e.Value))],
            YamlList list => [.. list.Items.SelectMany(item => Block(null, item))],
            _ => [],
        };
        if (lines.Length == 0)
        {
            string inline = value is YamlScalar scalar ? Scalar(scalar, inFlow: false) : Flow(null, value);
            return [$"{head} {inline}"];
        }

        if (key is null)
        {
            return [.. lines.Select((line, i) => (i == 0 ? "- " : "  ") + line)];
        }

        return [head, .. lines.Select(line => value is YamlMap ? "  " + line : line)];
    }

    private static string Scalar(YamlScalar scalar, bool inFlow)
        => scalar.IsPlain && !(inFlow && scalar.Value.Any(",:?[]{}".Contains)) ? scalar.Value : YamlText.Quoted(scalar.Value);

    // Converts a list of names and values to a mapping. Returns null if an item lacks either field, or if a name is repeated.
    private static YamlMap? AsMap(YamlList list)
    {
        (YamlScalar Key, YamlTree Value)[] entries =
        [
            .. list.Items.Where(item => Find(item, "name") is YamlScalar && Find(item, "value") is not null)
                .Select(item => ((YamlScalar)Find(item, "name")!, Find(item, "value")!)),
        ];
        return entries.DistinctBy(e => e.Key.Value).Count() == list.Items.Count ? new(entries, list.Line, list.Column) : null;
    }

    private static IEnumerable<string> Keys(YamlMap map) => map.Entries.Select(e => e.Key.Value);

    private static YamlTree? Find(YamlTree node, string key) => (node as YamlMap)?.Entries.FirstOrDefault(e => e.Key.Value == key).Value;

    private static bool AreEqual(YamlTree a, YamlTree b) => (a, b) switch
    {
        (YamlScalar x, YamlScalar y) => x.Value == y.Value,
        (YamlList x, YamlList y) => x.Items.Count == y.Items.Count && x.Items.Zip(y.Items, AreEqual).All(equal => equal),
        (YamlMap x, YamlMap y) => x.Entries.Count == y.Entries.Count
            && x.Entries.All(e => Find(y, e.Key.Value) is { } other && AreEqual(e.Value, other)),
        _ => false,
    };

    [GeneratedRegex(@"\G\s*,")]
    private static partial Regex Comma();

    [GeneratedRegex(@"\G(?>\s|#[^\n]*)*-")]
    private static partial Regex Dash();

    /// <summary>The start and end position, in the YAML text, of a mapping entry or a list item. A list item includes its dash.</summary>
    private sealed record Child(int Start, int End)
    {
        public bool IsRemoved { get; init; }
    }
}
