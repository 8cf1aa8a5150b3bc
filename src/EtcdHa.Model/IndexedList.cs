using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;

namespace EtcdHa;

/// <summary>
/// Read-only lists for record properties. Unlike compiler-generated lists, they have a public indexer, without which
/// <c>$topology.Members[0]</c> silently returns the whole list. They also print their items for Export-Csv, and compare by value.
/// </summary>
internal static class IndexedList
{
    [return: NotNullIfNotNull(nameof(list))]
    public static IReadOnlyList<T>? Of<T>(IReadOnlyList<T>? list) => list is null or Items<T> ? list : new Items<T>([.. list]);

    /// <summary>
    /// Use this instead of <c>[]</c> to initialize a list property, because C# does not call the <c>init</c> accessor for the initial
    /// value.
    /// </summary>
    public static IReadOnlyList<T> Empty<T>() => new Items<T>([]);

    private sealed class Items<T>(T[] items) : ReadOnlyCollection<T>(items)
    {
        public override string ToString() => string.Join(';', this);

        public override bool Equals(object? obj) => obj is Items<T> other && this.SequenceEqual(other);

        public override int GetHashCode() => Count == 0 ? 0 : HashCode.Combine(Count, this[0]);
    }
}
