namespace EtcdHa;

/// <summary>A change to the etcd static pod manifest, in one of the formats of kubeadm's <c>--patches</c> option.</summary>
/// <param name="Type">The format of the patch.</param>
/// <param name="Patch">The patch as JSON: an array for <see cref="EtcdPatchType.Json"/>, and otherwise an object.</param>
public sealed record EtcdPatch(EtcdPatchType Type, string Patch) : ICompactJson
{
    /// <summary>Returns the type and the content.</summary>
    public override string ToString() => $"{Type}: {Patch}";
}

/// <summary>The patch formats of kubeadm and kubectl.</summary>
public enum EtcdPatchType
{
    /// <summary>A strategic merge patch. Lists such as volumes are merged by name. This is kubeadm's default.</summary>
    Strategic,

    /// <summary>A JSON merge patch (RFC 7386). Lists are replaced.</summary>
    Merge,

    /// <summary>A JSON patch (RFC 6902): a list of operations.</summary>
    Json,
}
