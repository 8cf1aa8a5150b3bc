using System.Globalization;
using System.Text;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Counts the keys that a rollback deletes, brings back and changes, by resource type.</summary>
internal sealed class RestoreKeyCounts
{
    private const int MaxShown = 3;
    private const string Others = "others";
    private const string Alternative = "Alternative: if objects were only deleted, Restore-EtcdObject brings them back without a rollback. "
        + "See Get-Help about_EtcdHa_DeletedObjects.";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    // The restore writes this key itself.
    private static readonly byte[] UidKey = Encoding.UTF8.GetBytes(ClusterUid.Key);

    private readonly Dictionary<string, long> _deleted = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _broughtBack = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _changed = new(StringComparer.Ordinal);

    /// <summary>Whether the rollback brings back a Kubernetes object other than an Event.</summary>
    public bool HasDeletedObjects { get; private set; }

    /// <summary>Returns the lines for the plan. If the keys cannot be counted, one line gives the reason.</summary>
    public static async Task<IReadOnlyList<string>> DescribeAsync(
        ClusterContext context, RestoreSource source, EtcdQuorum running, CancellationToken cancellationToken)
    {
        EtcdMember? serving = running.Members
            .Where(m => m is { ServingState: EtcdServingState.Serving, Member: not null } && m.Member.Name != source.Survivor?.Name)
            .MaxBy(m => m.IsLeader)?.Member;
        if (serving is null)
        {
            return [];
        }

        context.Events.Progress(null, "Counting the keys that the restore changes");
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        try
        {
            KeyReader restored = source.Survivor is { } survivor
                ? new MemberKeys(context.Etcd, context.Topology, survivor).ReadAsync
                : source.Keys(limit.Token);
            var counts = new RestoreKeyCounts();
            await KeyComparison.CompareAsync(
                restored, new MemberKeys(context.Etcd, context.Topology, serving).ReadAsync, counts.Add, limit.Token);
            if (source.Survivor is not null)
            {
                return [$"Keys: compared with the data of {serving}.", .. counts.Lines()];
            }

            return counts.HasDeletedObjects ? [Alternative, .. counts.Lines()] : counts.Lines();
        }
        catch (Exception e) when (e is EtcdHaException or SnapshotDamageException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return [$"Keys: not counted. {(e is OperationCanceledException ? "The count took too long." : e.Message)}"];
        }
    }

    /// <summary>A <see cref="KeyComparison.DifferenceVisitor"/> for the restored data and the present data.</summary>
    public void Add(ReadOnlySpan<byte> key, long? restored, long? present)
    {
        if (key.SequenceEqual(UidKey))
        {
            return;
        }

        Dictionary<string, long> counts = (restored, present) switch
        {
            (null, _) => _deleted,
            (_, null) => _broughtBack,
            _ => _changed,
        };
        HasDeletedObjects |= present is null && ObjectKey.Parse(key) is { ResourceType: not "events" };
        string resource = KeyGroup.Of(key).Resource;
        string name = counts.Count < KeyUsage.MaxNames || counts.ContainsKey(resource) ? resource : Others;
        counts[name] = counts.GetValueOrDefault(name) + 1;
    }

    public string[] Lines() => [Line("deleted", _deleted), Line("brought back", _broughtBack), Line("changed", _changed)];

    private static string Line(string verb, Dictionary<string, long> counts)
    {
        long total = counts.Values.Sum();
        List<KeyValuePair<string, long>> shown =
        [
            .. counts.Where(count => count.Key != Others).OrderByDescending(count => count.Value)
                .ThenBy(count => count.Key, StringComparer.Ordinal).Take(MaxShown),
        ];
        if (total - shown.Sum(count => count.Value) is > 0 and var rest)
        {
            shown.Add(new(Others, rest));
        }

        string types = string.Join(", ", shown.Select(count => string.Create(CultureInfo.InvariantCulture, $"{count.Key} {count.Value}")));
        return total == 0 ? $"Keys {verb}: none." : string.Create(CultureInfo.InvariantCulture, $"Keys {verb}: {total} ({types}).");
    }
}
