using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>Finds the deletions that have begun in a database, and the objects that it lacks although others need them.</summary>
internal sealed class ObjectRisks
{
    private readonly Dictionary<ObjectKey, ObjectContent?> _objects = [];
    private readonly HashSet<string> _namespaces = [];
    private readonly Dictionary<string, ObjectKey?> _definitions = [];

    /// <summary>The namespaces, definitions, claims and volumes that an object refers to, and that do not exist.</summary>
    public IEnumerable<ObjectKey> Missing
    {
        get
        {
            ObjectKey?[] needed =
            [
                .. _namespaces.Select(name => ObjectKey.Below(ObjectKey.Namespaces, name)), .. _definitions.Values,
                .. _objects.Values.Select(content => content is { IsBound: true, VolumeClaim: { } claim } ? claim.Key : content?.Volume),
            ];
            return needed.OfType<ObjectKey>().Except(_objects.Keys);
        }
    }

    public IEnumerable<ObjectKey> BeingDeleted => _objects.Keys.Where(key => IsDeletionFinal(key) && _objects[key]?.IsBeingDeleted == true);

    /// <summary>The objects for which <see cref="BeingDeleted"/> is unknown.</summary>
    public IEnumerable<ObjectKey> Unreadable => _objects.Keys.Where(key => IsDeletionFinal(key) && _objects[key] is null);

    /// <summary>Checks whether the deletion of an object takes other objects or storage with it.</summary>
    public static bool IsDeletionFinal(ObjectKey key)
        => key.ResourceType is ObjectKey.Namespaces or ObjectKey.Definitions or ObjectKey.VolumeClaims or ObjectKey.Volumes;

    /// <param name="content">Null if it is encrypted, or was not read.</param>
    public void Add(ObjectKey key, ObjectContent? content)
    {
        if (key.ResourceType == ObjectKey.Events)
        {
            return;
        }

        _namespaces.Add(key.Namespace);
        _definitions.TryAdd(key.ResourceType, key.DefinitionKey);
        if (IsDeletionFinal(key))
        {
            _objects[key] = content;
        }
    }
}
