using EtcdHa.Core.Documents.DesiredState;

namespace EtcdHa.Core.Host.Sessions;

/// <summary>
/// Writes the missing or changed files on a host, and can refuse to replace a different CA certificate. The rest of this folder inspects,
/// transfers and moves aside the files on a host.
/// </summary>
internal static class FilePlacement
{
    /// <summary>Returns the changes that the host needs, without making them.</summary>
    /// <param name="caPath">One of <paramref name="items"/> must install the CA certificate at this path.</param>
    /// <param name="refusal">Thrown if the host has a different CA certificate. Null allows replacing it.</param>
    public static IReadOnlyList<ItemChange> Decide(
        IReadOnlyList<HostItem> items, HostState state, string caPath, EtcdHostException? refusal)
    {
        IReadOnlyList<ItemChange> changes = ItemComparer.Compare(items, state);

        // A path that is not a regular file, such as a symbolic link, also counts as another CA.
        const ItemDifference OtherCa = ItemDifference.Content | ItemDifference.Kind;
        if (refusal is not null && changes.Any(c => c.Path == caPath && c.Item is FileItem && (c.Difference & OtherCa) != 0))
        {
            throw refusal;
        }

        return changes;
    }

    /// <returns>One result per item, including unchanged items.</returns>
    public static async Task<EtcdStepResult[]> PlaceAsync(
        HostSession session, IReadOnlyList<ItemChange> changes, HostState state, ChangeTools tools, CancellationToken cancellationToken)
    {
        ItemChange[] pending = [.. changes.Where(c => c.Change != EtcdChange.Unchanged && c.Item is not UnitItem)];
        if (pending.Length > 0)
        {
            await tools.ApplyAsync(pending, () => session.PlaceAsync(changes, state, cancellationToken), cancellationToken);
        }

        foreach (ItemChange change in pending)
        {
            tools.Log.Verbose($"{session.HostName}: {change.Change} {change.Path} ({change.Reason})");
        }

        return [.. changes.Select(c => c.ToResult())];
    }
}
