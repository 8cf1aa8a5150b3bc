namespace EtcdHa.Core.Documents.Snapshots.Salvage;

/// <summary>Finds the objects that Kubernetes' controllers would delete, or that lack an object that they need.</summary>
internal sealed class ObjectRisks
{
    private readonly Dictionary<ObjectKey, ObjectContent?> _objects = [];
    private readonly HashSet<string> _namespaces = [];
    private readonly Dictionary<string, ObjectKey?> _definitions = [];

    /// <summary>Whether the owners are checked too. That needs the content of every object.</summary>
    public bool ChecksOwners { get; init; }

    /// <summary>The namespaces, definitions, claims and volumes that an object refers to, and that do not exist.</summary>
    public IEnumerable<ObjectKey> Missing
    {
        get
        {
            ObjectKey?[] needed =
            [
                .. _namespaces.Select(name => ObjectKey.Below(ObjectKey.Namespaces, name)), .. _definitions.Values,
                .. _objects.Values.Select(content => content is { IsBound: true, Claim: { } claim } ? claim.Key : content?.Volume),
            ];
            return needed.OfType<ObjectKey>().Except(_objects.Keys);
        }
    }

    public IEnumerable<ObjectKey> BeingDeleted => _objects.Keys.Where(key => IsDeletionFinal(key) && _objects[key]?.IsBeingDeleted == true);

    /// <summary>The objects for which <see cref="BeingDeleted"/> is unknown.</summary>
    public IEnumerable<ObjectKey> Unreadable => _objects.Keys.Where(key => IsDeletionFinal(key) && _objects[key] is null);

    /// <summary>Checks whether the deletion of an object takes other objects or storage with it.</summary>
    public static bool IsDeletionFinal(ObjectKey key)
        => key.ResourceType is ObjectKey.Namespaces or ObjectKey.Definitions or ObjectKey.Claims or ObjectKey.Volumes;

    /// <param name="content">Null if it is encrypted, or was not read.</param>
    public void Add(ObjectKey key, ObjectContent? content)
    {
        if (key.ResourceType == ObjectKey.Events)
        {
            return;
        }

        _namespaces.Add(key.Namespace);
        _definitions.TryAdd(key.ResourceType, key.DefinitionKey);
        if (ChecksOwners || IsDeletionFinal(key))
        {
            _objects[key] = content;
        }
    }

    /// <summary>Returns each risk as a sentence, with the object that it applies to. Those that cost the most come first.</summary>
    public IEnumerable<(string Risk, ObjectKey Key)> All()
    {
        HashSet<string?> uids = [.. _objects.Values.Select(content => content?.Uid)];
        ILookup<string, ObjectKey> encrypted = _objects.Keys.Where(key => _objects[key] is null).ToLookup(key => key.Name);
        return
        [
            .. from volume in _objects
               where volume.Value is { IsRetained: false, Claim: { } claim } && !uids.Contains(claim.Uid)
                   && !encrypted[claim.Key.Name].Contains(claim.Key)
               select ("The claim is missing, so Kubernetes would delete the storage of", volume.Key),
            .. BeingDeleted.Select(key => ("Kubernetes would finish the deletion of", key)),
            .. from dependent in _objects
               where dependent.Value is { Owners: [_, ..] owners }
                   && owners.All(owner => !uids.Contains(owner.Uid) && !encrypted[owner.Name].Any(owner.IsAt))
               orderby dependent.Key.HoldsData descending
               select ("The owner is missing, so Kubernetes would delete", dependent.Key),
            .. Missing.Select(key => ("Other objects refer to the missing", key)),
        ];
    }
}
