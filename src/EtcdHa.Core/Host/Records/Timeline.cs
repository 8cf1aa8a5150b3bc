using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Host.Records;

/// <summary>How a timeline began.</summary>
internal enum TimelineOrigin
{
    /// <summary>With the cluster itself, or before anything was recorded.</summary>
    Bootstrap,

    /// <summary>With a restore that stopped the parent.</summary>
    Restore,

    /// <summary>With a restore that did not stop the parent, such as a rehearsal or a failover. The parent may go on.</summary>
    Fork,

    /// <summary>The cluster went back in time or lost its UID key, and the operator has not answered yet.</summary>
    Break,

    /// <summary>With a break after which the operator kept the present data.</summary>
    Kept,
}

/// <summary>
/// A stretch of a cluster's history in which the revision only grows. Its text lists its ancestors and then itself, such as
/// <c>a1,b2:restore:1200,b2.1:break:9000</c>, so each backup shows the whole chain. Scripts/timeline.sh reads and writes the same text.
/// </summary>
/// <param name="Number">Counts the timelines under one cluster ID. Hosts that see the same break therefore give it the same name.</param>
internal sealed partial record Timeline(string ClusterId, int Number = 0)
{
    private const int MaxDepth = 1000;

    public Timeline? Parent { get; private init; }

    public TimelineOrigin Origin { get; private init; }

    /// <summary>
    /// For a restore, the revision of its source, or 0 if unknown. For a break, the highest known revision of the parent.
    /// </summary>
    public long Revision { get; private init; }

    /// <summary>
    /// The timeline whose data this one continues. That is the parent, unless a restore has used a backup of an earlier ancestor. The text
    /// then names that ancestor before the revision, as in <c>c3:restore:a1:1300</c>.
    /// </summary>
    public Timeline? Source => Parent?.Lineage.FirstOrDefault(ancestor => ancestor.Name == SourceName) ?? Parent;

    public string Name => Number == 0 ? ClusterId : string.Create(CultureInfo.InvariantCulture, $"{ClusterId}.{Number}");

    /// <summary>Whether the timeline began with a break that the operator has not answered. It is never a parent.</summary>
    public bool IsOpen => Origin == TimelineOrigin.Break;

    /// <summary>Whether the timeline began with a restore by EtcdHa. A restore by hand records no source revision.</summary>
    public bool IsRestore => Origin is TimelineOrigin.Restore or TimelineOrigin.Fork && Revision > 0;

    /// <summary>This timeline, or the one before its open break.</summary>
    public Timeline WithoutOpenBreak => IsOpen ? Parent! : this;

    public int Depth => Lineage.Count();

    /// <summary>This timeline, followed by its ancestors.</summary>
    public IEnumerable<Timeline> Lineage
    {
        get
        {
            for (Timeline? timeline = this; timeline is not null; timeline = timeline.Parent)
            {
                yield return timeline;
            }
        }
    }

    private string? SourceName { get; init; }

    /// <summary>
    /// Parses the text of <see cref="ToString"/>. Returns the ID's first timeline if the text is invalid or is for another ID.
    /// </summary>
    public static Timeline Parse(string? text, string clusterId)
        => TryParse(text) is { } timeline && timeline.ClusterId == clusterId ? timeline : new(clusterId);

    /// <summary>Parses the text of <see cref="ToString"/>. Returns null if the text is invalid.</summary>
    public static Timeline? TryParse(string? text)
    {
        Timeline? last = null;
        foreach (string part in (text ?? "").Split(',', MaxDepth))
        {
            Match match = Part().Match(part);
            if (!match.Success || match.Groups["origin"].Success != last is not null || last is { IsOpen: true })
            {
                return null;
            }

            var timeline = new Timeline(match.Groups["id"].Value, (int)NumberIn(match.Groups["number"]));
            last = last is null ? timeline : timeline with
            {
                Parent = last,
                Origin = Enum.Parse<TimelineOrigin>(match.Groups["origin"].Value, ignoreCase: true),
                Revision = NumberIn(match.Groups["revision"]),
                SourceName = match.Groups["source"].Success ? match.Groups["source"].Value : null,
            };
        }

        return last;

        static long NumberIn(Group digits) => digits.Success ? long.Parse(digits.Value, CultureInfo.InvariantCulture) : 0;
    }

    /// <summary>Returns a timeline that follows this one. It replaces an open break, so repeated wipes do not lengthen the chain.</summary>
    public Timeline Next(string clusterId, int number, TimelineOrigin origin, long revision)
        => new(clusterId, number) { Parent = WithoutOpenBreak, Origin = origin, Revision = revision };

    /// <param name="source">The parent, or one of its ancestors.</param>
    public Timeline RestoredFrom(Timeline source) => this with { SourceName = source.Is(Parent) ? null : source.Name };

    /// <summary>Returns this timeline after the operator has chosen its data.</summary>
    public Timeline Keep() => IsOpen ? this with { Origin = TimelineOrigin.Kept } : this;

    /// <summary>Checks whether another timeline is this one or one of its ancestors.</summary>
    public bool Includes(Timeline other) => Lineage.Any(other.Is);

    /// <summary>Checks whether a restore by EtcdHa has replaced a cluster ID.</summary>
    public bool IsRestoredSince(string clusterId) => Lineage.Any(timeline => timeline.ClusterId == clusterId)
        && Lineage.TakeWhile(timeline => timeline.ClusterId != clusterId).Any(later => later.IsRestore);

    /// <summary>Compares the names. Two records of one timeline may differ in what they know about its past.</summary>
    public bool Is(Timeline? other) => ClusterId == other?.ClusterId && Number == other.Number;

    public override string ToString()
    {
        if (Parent is null)
        {
            return Name;
        }

        string source = SourceName is null ? "" : $"{SourceName}:";
        return string.Create(CultureInfo.InvariantCulture, $"{Parent},{Name}:{Origin.ToString().ToLowerInvariant()}:{source}{Revision}");
    }

    [GeneratedRegex(@"\A(?<id>[0-9a-f]{1,16})(\.(?<number>[0-9]{1,9}))?"
        + @"(:(?<origin>restore|fork|break|kept)(:(?<source>[0-9a-f.]{1,26}))?:(?<revision>[0-9]{1,18}))?\z")]
    private static partial Regex Part();
}
