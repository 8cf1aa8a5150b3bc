using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Objects;
using EtcdHa.Core.Host.Records;
using Google.Protobuf;

namespace EtcdHa.Core.Tests.Features.Objects;

/// <summary>The objects here are JSON, and an object's UID is its key. The lab tests have the API server's protobuf.</summary>
public abstract class ObjectTest
{
    private protected const string Definition = "apiextensions.k8s.io/customresourcedefinitions/widgets.example.com";
    private protected const string VolumeClaim = "persistentvolumeclaims/shop/data";
    private protected const string Deleting = ""","deletionTimestamp":"2026-01-01T00:00:00Z" """;

    private long _revision;

    private protected StoredObject Shop => Object("namespaces/shop");

    private protected static SavedObjects Saved(params StoredObject[] selected)
        => SavedObjects.Of(selected.ToDictionary(item => item.Key), "/night.db", [.. selected.Select(Select)]);

    private protected static SelectedObject Select(StoredObject item) => new(item.Key.Text, item.Entry.ModRevision);

    private protected static ObjectPlan Plan(StoredObject[] selected, params StoredObject[] present)
    {
        SavedObjects saved = Saved(selected);
        return ObjectPlanner.Plan(saved, present.Where(item => ObjectPlanner.Related(saved)(item.Key)).ToDictionary(item => item.Key));
    }

    private protected static string OwnedBy(string key)
    {
        string kind = char.ToUpperInvariant(key[0]) + key.Split('/')[0][1..^1];
        return $$""","ownerReferences":[{"kind":"{{kind}}","name":"{{key.Split('/')[^1]}}","uid":"{{key}}"}]""";
    }

    private protected StoredObject Volume(string policy) => Object(
        "persistentvolumes/data",
        spec: $$""" "persistentVolumeReclaimPolicy":"{{policy}}","claimRef":{"namespace":"shop","name":"data","uid":"{{VolumeClaim}}"} """);

    private protected StoredObject Object(string key, string metadata = "", string spec = "", string rest = "", string? uid = null)
        => Stored(key, $$"""{"apiVersion":"v1","metadata":{"uid":"{{uid ?? key}}"{{metadata}} },"spec":{ {{spec}} }{{rest}} }""");

    private protected StoredObject Encrypted(string key, string text = "") => Stored(key, $"k8s:enc:aescbc:v1:key1:{text}");

    private protected StoredObject Stored(string key, string value)
    {
        _revision++;
        return new(
            ObjectKey.Parse($"/registry/{key}")!,
            new() { Value = ByteString.CopyFromUtf8(value), CreateRevision = _revision, ModRevision = _revision });
    }
}
