namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Draws a table like etcdctl (olekukonko/tablewriter), but does not wrap long cells, so that scripts can parse them.</summary>
internal static class EtcdctlTable
{
    public static IEnumerable<string> Lines(string[] headings, IReadOnlyList<string[]> rows)
    {
        int[] widths = [.. headings.Select((heading, column) => rows.Select(row => row[column].Length).Append(heading.Length).Max())];
        string border = "+" + string.Concat(widths.Select(width => new string('-', width + 2) + "+"));
        return
        [
            border,
            Row(headings.Select((heading, column) => Centred(heading, widths[column]))),
            border,
            .. rows.Select(row => Row(row.Select((cell, column) => cell.PadLeft(widths[column])))),
            .. rows.Count == 0 ? Array.Empty<string>() : [border],
        ];
    }

    private static string Row(IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |";

    // An odd space goes to the right, as in etcdctl's tables.
    private static string Centred(string text, int width) => text.PadLeft(text.Length + ((width - text.Length) / 2)).PadRight(width);
}
