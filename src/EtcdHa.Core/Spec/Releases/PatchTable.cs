using System.Collections.Immutable;

namespace EtcdHa.Core.Spec.Releases;

/// <summary>
/// Looks up a value that changes between the patch releases of a Kubernetes minor version. Each entry applies from its patch release on,
/// and the first entry starts at 0.
/// </summary>
internal static class PatchTable
{
    public static T At<T>(this ImmutableArray<(int FromPatch, T Value)> table, int patch) => table.Last(e => e.FromPatch <= patch).Value;
}
