using System.Globalization;

namespace EtcdHa;

/// <summary>Formats counts for English messages.</summary>
internal static class Plural
{
    /// <summary>Formats a count with its noun, such as <c>1 member</c> or <c>3 members</c>.</summary>
    public static string Of(long count, string noun)
        => string.Create(CultureInfo.InvariantCulture, $"{count} {noun}{(count is 1 or -1 ? "" : "s")}");
}
