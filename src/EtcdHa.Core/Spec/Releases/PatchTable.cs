using System.Collections.Immutable;

namespace EtcdHa.Core.Spec.Releases;

/// <summary>
/// Looks up a value that depends on the Kubernetes patch release. A table is a list of (first patch release, value) pairs, in ascending
/// order and starting at patch release 0.
/// </summary>
internal static class PatchTable
{
    public static T At<T>(this ImmutableArray<(int FromPatch, T Value)> table, int patch) => table.Last(e => e.FromPatch <= patch).Value;
}
