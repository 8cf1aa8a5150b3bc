using System.Text;
using Markdig;
using Markdig.Extensions.Tables;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace EtcdHa.HelpBuilder;

/// <summary>Converts a Markdown page to an about topic. Prose is wrapped to 80 columns, and code blocks are copied unchanged.</summary>
internal sealed class AboutTopic
{
    private const int Columns = 80;
    private const int Indent = 4;
    private const int ColumnGap = 2;

    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder().UsePipeTables().Build();

    private readonly DocPage _page;
    private readonly DocSet _docs;

    private AboutTopic(DocPage page, DocSet docs)
    {
        _page = page;
        _docs = docs;
    }

    /// <exception cref="InvalidDataException">The page does not start with a title and a summary.</exception>
    public static string Write(DocPage page, DocSet docs) => string.Join('\n', new AboutTopic(page, docs).Lines()) + '\n';

    private static bool IsVisible(Block block) => block is not (HtmlBlock or LinkReferenceDefinitionGroup or ThematicBreakBlock);

    private static IEnumerable<string> Indented(IEnumerable<string> lines, int indent)
        => lines.Select(line => line.Length == 0 ? "" : new string(' ', indent) + line);

    private static IEnumerable<string> Separated(IEnumerable<IEnumerable<string>> blocks)
        => blocks.SelectMany(lines => lines.Prepend("")).Skip(1);

    private static List<string> Wrap(string text, int width)
    {
        List<string> lines = [];
        foreach (string word in text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
        {
            if (lines.Count > 0 && lines[^1].Length + 1 + word.Length <= width)
            {
                lines[^1] += " " + word;
            }
            else
            {
                lines.Add(word);
            }
        }

        return lines;
    }

    private List<string> Lines()
    {
        Block[] blocks = [.. Markdown.Parse(_page.Markdown, Pipeline).Where(IsVisible)];
        if (blocks is not [HeadingBlock { Level: 1 } title, ParagraphBlock summary, .. Block[] body])
        {
            throw new InvalidDataException(
                $"The page {_page.Path} is marked as a help topic, so it must start with '# Title' and a summary paragraph.");
        }

        List<string> lines =
        [
            "TOPIC", .. Indented([_page.Topic!], Indent), "",
            "SHORT DESCRIPTION", .. Indented(Render(summary, Columns - Indent), Indent), "",
            "LONG DESCRIPTION", .. Indented(Render(title, Columns - Indent), Indent),
        ];
        int indent = Indent;
        foreach (Block block in body)
        {
            lines.Add("");
            switch (block)
            {
                case HeadingBlock { Level: <= 2 } section:
                    lines.AddRange(Wrap(Text(section.Inline, upperCase: true), Columns));
                    indent = Indent;
                    break;
                case HeadingBlock subsection:
                    lines.AddRange(Indented(Render(subsection, Columns - Indent), Indent));
                    indent = 2 * Indent;
                    break;
                default:
                    lines.AddRange(Indented(Render(block, Columns - indent), indent));
                    break;
            }
        }

        return lines;
    }

    private IEnumerable<string> Render(Block block, int width) => block switch
    {
        CodeBlock code => Indented(code.Lines.ToString().Split('\n'), Indent),
        ListBlock list => RenderList(list, width),
        Table table => RenderTable(table, width),
        QuoteBlock quote => Indented(RenderChildren(quote, width - Indent), Indent),
        LeafBlock leaf => Wrap(Text(leaf.Inline), width),
        _ => RenderChildren((ContainerBlock)block, width),
    };

    private IEnumerable<string> RenderChildren(ContainerBlock parent, int width)
        => Separated(parent.Where(IsVisible).Select(child => Render(child, width)));

    private IEnumerable<string> RenderList(ListBlock list, int width)
    {
        IEnumerable<IEnumerable<string>> items = list.Cast<ListItemBlock>().Select(item =>
        {
            string marker = list.IsOrdered ? $"{item.Order}. " : "- ";
            return Indented(RenderChildren(item, width - marker.Length), marker.Length)
                .Select((line, index) => index == 0 ? marker + line.TrimStart() : line);
        });
        return list.IsLoose ? Separated(items) : items.SelectMany(lines => lines);
    }

    private IEnumerable<string> RenderTable(Table table, int width)
    {
        string[][] rows = [.. table.Cast<TableRow>().Select(row => row.Cast<TableCell>().Select(CellText).ToArray())];
        string[] header = rows[0];
        int[] widths = [.. header.Select((_, column) => rows.Max(row => row.ElementAtOrDefault(column)?.Length ?? 0))];
        if (widths.Sum() + (ColumnGap * (widths.Length - 1)) <= width)
        {
            string[][] underlined = [header, [.. header.Select(cell => new string('-', cell.Length))], .. rows[1..]];
            return underlined.Select(row => string.Concat(row.Zip(widths, (cell, size) => cell.PadRight(size + ColumnGap))).TrimEnd());
        }

        // The table is too wide, so each row becomes a heading with its other cells indented below.
        return Separated(rows[1..].Select(row => Wrap(row[0], width).Concat(Indented(Details(row), Indent))));

        IEnumerable<string> Details(string[] row) => row.Zip(header).Skip(1).Where(cell => cell.First.Length > 0)
            .SelectMany(cell => Wrap(header.Length > 2 ? $"{cell.Second}: {cell.First}" : cell.First, width - Indent));
    }

    private string CellText(TableCell cell) => string.Join(' ', cell.OfType<LeafBlock>().Select(leaf => Text(leaf.Inline))).Trim();

    private string Text(ContainerInline? inlines, bool upperCase = false)
    {
        var text = new StringBuilder();
        for (Inline? inline = inlines?.FirstChild; inline is not null; inline = inline.NextSibling)
        {
            text.Append(inline switch
            {
                LiteralInline literal => upperCase ? literal.ToString().ToUpperInvariant() : literal.ToString(),
                CodeInline code => code.Content,
                LineBreakInline or HtmlInline { Tag: "<br>" } => " ",
                HtmlInline html when !html.Tag.StartsWith("<!--", StringComparison.Ordinal) => html.Tag,
                HtmlEntityInline entity => entity.Transcoded.ToString(),
                AutolinkInline link => link.Url,
                LinkInline { IsImage: false } link => LinkText(Text(link, upperCase), link.Url ?? ""),
                DelimiterInline delimiter => delimiter.ToLiteral() + Text(delimiter, upperCase),
                ContainerInline container => Text(container, upperCase),
                _ => "",
            });
        }

        return text.ToString();
    }

    // A terminal has no clickable links, so add a website's URL, or the name under which Get-Help finds a page.
    private string LinkText(string text, string url)
    {
        if (url.StartsWith('#'))
        {
            return text;
        }

        string target = url.Contains("://", StringComparison.Ordinal) ? url : _docs.HelpName(_page.Resolve(url));
        return text.Contains(target, StringComparison.Ordinal) ? text : $"{text} ({target})";
    }
}
