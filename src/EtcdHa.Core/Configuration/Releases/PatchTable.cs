using System.Collections.Immutable;

namespace EtcdHa.Core.Configuration.Releases;

/// <summary>Looks up a value by patch number. A table is sorted and starts at 0, and each value applies until the next entry.</summary>
internal static class PatchTable
{
    public static T At<T>(this ImmutableArray<(int FromPatch, T Value)> table, int patch) => table.Last(e => e.FromPatch <= patch).Value;
}
