using System.Collections.Immutable;

namespace EtcdHa.Core.Spec.Releases;

/// <summary>
/// Looks up a value that depends on the patch number of a Kubernetes version. The lookup table is a list of (patch number, value) pairs,
/// sorted by patch number and starting at 0. Each value applies from its patch number until the next entry.
/// </summary>
internal static class PatchTable
{
    public static T At<T>(this ImmutableArray<(int FromPatch, T Value)> table, int patch) => table.Last(e => e.FromPatch <= patch).Value;
}
