using System.Globalization;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>Draws the rows that have a label as an SVG bar chart: EtcdHa's time above the rival's.</summary>
internal static class Chart
{
    private const int Left = 250;
    private const int LongestBar = 400;
    private const int RowHeight = 44;

    public static string Of(IEnumerable<Row> rows)
    {
        Row[] shown = [.. rows.Where(row => row.Label is not null)];
        double scale = LongestBar / shown.Select(row => Math.Max(row.Value, row.RivalValue!.Value)).DefaultIfEmpty(1).Max();
        IEnumerable<string> bars = shown.Select((row, index) => Invariant($"""
              <g transform="translate({Left} {40 + (index * RowHeight)})">
                <text x="-10" y="20" text-anchor="end">{row.Label}</text>
                {Bar(0, row.Value, "#1f6feb")}
                {Bar(17, row.RivalValue!.Value, "#9aa4af")}
              </g>
            """));
        return Invariant($"""
            <svg xmlns="http://www.w3.org/2000/svg" width="720" height="{44 + (shown.Length * RowHeight)}"
                font-family="sans-serif" font-size="13">
              <rect width="100%" height="100%" fill="white"/>
              <rect x="{Left}" y="12" width="12" height="12" fill="#1f6feb"/><text x="{Left + 18}" y="23">EtcdHa</text>
              <rect x="{Left + 90}" y="12" width="12" height="12" fill="#9aa4af"/><text x="{Left + 108}" y="23">by hand</text>
            {string.Join('\n', bars)}
            </svg>

            """);

        string Bar(int y, double milliseconds, string color)
            => Invariant($"""<rect y="{y}" width="{milliseconds * scale:0}" height="15" fill="{color}"/>""")
                + Invariant($"""<text x="{(milliseconds * scale) + 6:0}" y="{y + 12}">{milliseconds / 1000:0.0} s</text>""");
    }

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
