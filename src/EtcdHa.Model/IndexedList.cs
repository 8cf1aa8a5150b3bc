using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;

namespace EtcdHa;

/// <summary>
/// Creates read-only lists that work well in PowerShell, for use as record properties. These lists differ from compiler-generated lists in
/// three ways. They have a public indexer; without it, <c>$topology.Members[0]</c> would silently return the whole list. Their ToString
/// returns the items, so Export-Csv writes the items instead of a type name. Two lists with equal items are equal, so records that contain
/// them compare by value.
/// </summary>
internal static class IndexedList
{
    [return: NotNullIfNotNull(nameof(list))]
    public static IReadOnlyList<T>? Of<T>(IReadOnlyList<T>? list) => list is null or Items<T> ? list : new Items<T>([.. list]);

    /// <summary>
    /// Returns an empty list that PowerShell can index and print. Use this method instead of <c>[]</c> to initialize a list property. The
    /// property's <c>init</c> accessor converts assigned lists for PowerShell, but C# does not call that accessor for the initial value.
    /// </summary>
    public static IReadOnlyList<T> Empty<T>() => new Items<T>([]);

    private sealed class Items<T>(T[] items) : ReadOnlyCollection<T>(items)
    {
        public override string ToString() => string.Join(';', this);

        public override bool Equals(object? obj) => obj is Items<T> other && this.SequenceEqual(other);

        public override int GetHashCode() => Count == 0 ? 0 : HashCode.Combine(Count, this[0]);
    }
}
