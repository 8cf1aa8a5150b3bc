using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;

namespace EtcdHa;

/// <summary>
/// Creates lists for record properties that work well in PowerShell. The lists have a public indexer: a list that the compiler generates
/// from a collection expression has none, so <c>$topology.Members[0]</c> would silently return the whole list. ToString returns the items,
/// so Export-Csv writes the items instead of a type name. Lists with equal items are equal, so record equality works.
/// </summary>
internal static class IndexedList
{
    [return: NotNullIfNotNull(nameof(list))]
    public static IReadOnlyList<T>? Of<T>(IReadOnlyList<T>? list) => list is null or Items<T> ? list : new Items<T>([.. list]);

    /// <summary>
    /// Returns an empty list of this class's PowerShell-friendly list type. Use it as the default value of a list property. A plain
    /// <c>[]</c> would not be converted to that type, because a property initializer bypasses the <c>init</c> accessor.
    /// </summary>
    public static IReadOnlyList<T> Empty<T>() => new Items<T>([]);

    private sealed class Items<T>(T[] items) : ReadOnlyCollection<T>(items)
    {
        public override string ToString() => string.Join(';', this);

        public override bool Equals(object? obj) => obj is Items<T> other && this.SequenceEqual(other);

        public override int GetHashCode() => Count == 0 ? 0 : HashCode.Combine(Count, this[0]);
    }
}
