namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>A resource type that an API server serves.</summary>
/// <param name="Name">As kubectl accepts it, such as <c>statefulsets.apps</c>.</param>
internal sealed record ServedType(string Name, string Kind, bool IsNamespaced)
{
    /// <summary>Empty for the core group.</summary>
    public string Group => Name.Split('.', 2).ElementAtOrDefault(1) ?? "";
}

/// <summary>An entry of an object's <c>ownerReferences</c>.</summary>
internal sealed record LiveOwner(string Group, string Kind, string Name, string Uid);

/// <summary>An object that another one needs.</summary>
/// <param name="Uid">Empty if any object with that name will do.</param>
internal sealed record LiveReference(string Type, string Namespace, string Name, string Uid = "")
{
    public override string ToString() => Namespace.Length == 0 ? $"{Type} {Name}" : $"{Type} {Namespace}/{Name}";
}

/// <summary>The fields of a StatefulSet that decide whether its claims are deleted.</summary>
internal sealed record VolumeClaimRetention(bool DeletesWithSet, bool DeletesWhenScaled, int FirstOrdinal, int Replicas)
{
    public List<string> Templates { get; } = [];
}

/// <summary>The few fields of an object in an API server that decide whether a controller deletes it. No field holds a value.</summary>
internal sealed class LiveObject(string type, string space, string name, string uid)
{
    public string Type => type;

    public string Namespace => space;

    public string Name => name;

    public string Uid => uid;

    public bool IsBeingDeleted { get; set; }

    /// <summary>Whether it has the finalizer <c>orphan</c>, with which its dependents survive its deletion.</summary>
    public bool KeepsDependents { get; set; }

    public List<LiveOwner> Owners { get; } = [];

    /// <summary>Whether <see cref="Owners"/> has only the first few owners.</summary>
    public bool HasMoreOwners { get; set; }

    /// <summary>
    /// The ServiceAccount of a token Secret, the Node of a Pod, the Service of Endpoints, or the claim of a volume that is not retained.
    /// A controller deletes the object if that one is gone.
    /// </summary>
    public LiveReference? DeletedWithout { get; set; }

    /// <summary>The claim of a bound volume, or the volume of a claim.</summary>
    public LiveReference? BoundTo { get; set; }

    public VolumeClaimRetention? Retention { get; set; }

    public LiveReference Reference => new(type, space, name, uid);

    public override string ToString() => Reference.ToString();
}

/// <summary>What an API server has listed.</summary>
/// <param name="Listed">The types of which <paramref name="Objects"/> has all objects.</param>
/// <param name="Unlisted">The other types, and the extension APIs that are down.</param>
internal sealed record LiveObjects(IReadOnlyList<LiveObject> Objects, IReadOnlyList<ServedType> Listed, IReadOnlyList<string> Unlisted);
