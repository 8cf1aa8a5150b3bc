using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Objects;

/// <summary>The selected objects of a snapshot, divided into those that may be restored and those that never are.</summary>
internal sealed record SavedObjects(IReadOnlyList<StoredObject> Restorable, IReadOnlyDictionary<string, ObjectOutcome> LeftOut)
{
    private const string CreatedAgain = "a controller creates it again";

    /// <summary>The UIDs of the objects that are left out, as far as they can be read.</summary>
    public IReadOnlySet<string> LeftOutUids { get; init; } = new HashSet<string>();

    /// <param name="path">The snapshot's file, for the error.</param>
    /// <exception cref="EtcdStagingException"><c>SnapshotChanged</c>.</exception>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public static SavedObjects Read(KeyHistory snapshot, string path, IReadOnlyList<SelectedObject> selected)
    {
        ObjectKey[] keys = [.. selected.Select(item => ObjectKey.Parse(item.Key)).OfType<ObjectKey>()];
        HashSet<ObjectKey?> wanted = [.. keys, .. keys.Select(ServiceOf)];
        Dictionary<ObjectKey, StoredObject> saved = [];
        snapshot.ReadObjects(wanted.Contains, stored => saved[stored.Key] = stored);
        return Of(saved, path, selected);
    }

    /// <param name="saved">The selected objects, and the Services of the selected Endpoints.</param>
    /// <exception cref="EtcdStagingException"><c>SnapshotChanged</c>.</exception>
    public static SavedObjects Of(IReadOnlyDictionary<ObjectKey, StoredObject> saved, string path, IReadOnlyList<SelectedObject> selected)
    {
        List<StoredObject> restorable = [];
        Dictionary<string, ObjectOutcome> leftOut = new(StringComparer.Ordinal);
        HashSet<string> uids = new(StringComparer.Ordinal);
        foreach (SelectedObject item in selected)
        {
            ObjectKey? key = ObjectKey.Parse(item.Key);
            StoredObject? stored = key is null ? null : saved.GetValueOrDefault(key);
            if (key is null || stored?.Entry.ModRevision != item.Revision)
            {
                throw new EtcdStagingException(EtcdError.SnapshotChanged, path, item.Key);
            }

            if (stored is null)
            {
                leftOut[item.Key] = ObjectOutcome.Created;
            }
            else if (WhyLeftOut(stored, IsGenerated(key, saved)) is { } reason)
            {
                leftOut[item.Key] = ObjectOutcome.LeftOut(reason);
                uids.UnionWith(stored.Content is { } content ? [content.Uid] : []);
            }
            else
            {
                restorable.Add(stored);
            }
        }

        return new(restorable, leftOut) { LeftOutUids = uids };
    }

    /// <summary>Checks whether an operator would miss the object, unlike one that comes and goes in a running cluster.</summary>
    public static bool IsLasting(StoredObject stored) => WhyLeftOut(stored, areEndpointsGenerated: true) is null
        && stored.Key.ResourceType != "certificatesigningrequests" && stored.Content is not { IsFinished: true, Owners.Count: > 0 };

    private static ObjectKey? ServiceOf(ObjectKey key)
        => key.ResourceType == "endpoints" ? ObjectKey.Below("services/specs", key.FullName) : null;

    private static string? WhyLeftOut(StoredObject stored, bool areEndpointsGenerated)
    {
        ObjectContent? content = stored.Content;
        string? ofType = stored.Key.ResourceType switch
        {
            "nodes" or "csinodes" or "volumeattachments" or "resourceslices" => "it describes the state of a node at an earlier time",
            "ipaddresses" => "the API server allocates it again",
            ObjectKey.Events => "it describes the past",
            "leases" => CreatedAgain,
            "configmaps" when stored.Key.Name == "kube-root-ca.crt" => CreatedAgain,
            ObjectKey.ApiServices when content is { IsLocalApi: true } => CreatedAgain,
            "pods" or "endpointslices" when content is null => "it is encrypted, and a controller probably creates it again",
            "pods" or "endpointslices" when content.Owners.Count > 0 => CreatedAgain,
            "endpoints" when areEndpointsGenerated => CreatedAgain,
            _ => null,
        };
        if (ofType is not null)
        {
            return ofType;
        }

        if (stored.Entry.Lease != 0)
        {
            return "it was meant to expire with an etcd lease";
        }

        return content is { IsBeingDeleted: true } ? "it was already being deleted when the snapshot was taken" : null;
    }

    // The Endpoints of a Service without a selector were written by hand. If the Service is encrypted, restoring them does no harm.
    private static bool IsGenerated(ObjectKey endpoints, IReadOnlyDictionary<ObjectKey, StoredObject> saved)
        => ServiceOf(endpoints) is { } service && saved.GetValueOrDefault(service)?.Content is { HasSelector: true };
}
