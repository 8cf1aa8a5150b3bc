using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Whether an API server can read the stored objects.</summary>
internal sealed record ListedObjects
{
    /// <summary>The search ends at this many failures, because they then have a common cause, such as a wrong encryption key.</summary>
    public const int Many = 5;

    /// <summary>The number of volumes whose reclaim policy is not Retain; null if they could not be listed.</summary>
    public int? VolumesAtRisk { get; init; }

    /// <summary>Null without a hold, and if kubectl got no list of the types.</summary>
    public DeletionForecast? Forecast { get; init; }

    /// <summary>Null if kubectl got no list of the types.</summary>
    public IReadOnlyList<string>? UnlistableTypes { get; init; }

    /// <summary>The first few objects that the API server cannot decode or decrypt, and those of other hosts that it fails on.</summary>
    public IReadOnlyList<ObjectKey> Unreadable { get; init; } = [];

    /// <summary>The objects that another API server fails on, and that this one returns. An object in neither list is unknown.</summary>
    public IReadOnlyList<ObjectKey> Readable { get; init; } = [];

    /// <summary>
    /// Those of <see cref="Unreadable"/> that are not encrypted, or for which the API server reads another object of the same type with the
    /// same encryption provider and key name.
    /// </summary>
    public IReadOnlyList<ObjectKey> UnreadableDespiteEncryptionKey { get; init; } = [];

    /// <summary>Null if every type can be listed.</summary>
    public string? Problem => UnlistableTypes switch
    {
        null => "kubectl got no list of the resource types",
        [] => null,
        _ => $"the API server cannot list {string.Join(", ", UnlistableTypes)}"
            + (Unreadable.Count > 0 ? $", because it cannot read {string.Join(", ", Unreadable.Select(key => key.Text))}" : ""),
    };
}
