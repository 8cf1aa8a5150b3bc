namespace EtcdHa;

/// <summary>What Restore-EtcdObject has done with one object.</summary>
public sealed record EtcdObjectRestore : ICompactJson
{
    /// <summary>Whether the object is back.</summary>
    public required EtcdObjectState State { get; init; }

    /// <summary>The plural name of the type, such as <c>secrets</c> or <c>certificates.cert-manager.io</c>.</summary>
    public required string ResourceType { get; init; }

    /// <summary>The object's namespace; empty for a cluster-scoped object.</summary>
    public required string Namespace { get; init; }

    /// <summary>The object's name.</summary>
    public required string Name { get; init; }

    /// <summary>The key in etcd.</summary>
    public required string Key { get; init; }

    /// <summary>Why the object was not restored, or may differ from the snapshot; empty if it is back.</summary>
    public required string Reason { get; init; }

    /// <summary>Returns the key and the state.</summary>
    public override string ToString() => $"{Key}: {State}";
}
