namespace EtcdHa;

/// <summary>
/// An environment variable of the etcd container. It has either a literal value or the path of a pod field, such as <c>status.podIP</c>,
/// which the kubelet resolves when it starts the pod. PowerShell converts a string <c>NAME=value</c> (split at the first <c>=</c>) or a
/// hashtable <c>@{ Name = 'POD_IP'; FieldPath = 'status.podIP' }</c> to this type.
/// </summary>
public sealed record EtcdEnvironmentVariable : ICompactJson
{
    /// <summary>Creates an empty variable. PowerShell needs this constructor to convert a hashtable.</summary>
    public EtcdEnvironmentVariable()
    {
    }

    /// <summary>Creates a variable.</summary>
    /// <param name="name">The variable's name.</param>
    /// <param name="value">The value; may be empty.</param>
    public EtcdEnvironmentVariable(string name, string value)
    {
        Name = name;
        Value = value;
    }

    /// <summary>Creates a variable from <c>NAME=value</c>.</summary>
    /// <param name="nameAndValue">The text; without <c>=</c> the value is empty.</param>
    public EtcdEnvironmentVariable(string nameAndValue)
    {
        var pair = new EtcdNameValue(nameAndValue);
        Name = pair.Name;
        Value = pair.Value;
    }

    /// <summary>The variable's name.</summary>
    public string Name { get; init; } = "";

    /// <summary>The value; empty if <see cref="FieldPath"/> is set.</summary>
    public string Value { get; init; } = "";

    /// <summary>The pod field that supplies the value (kubeadm's <c>valueFrom.fieldRef.fieldPath</c>), or null.</summary>
    public string? FieldPath { get; init => field = string.IsNullOrEmpty(value) ? null : value; }

    /// <summary>Returns <c>NAME=value</c>, or <c>NAME=(status.podIP)</c> for a pod field.</summary>
    public override string ToString() => FieldPath is null ? $"{Name}={Value}" : $"{Name}=({FieldPath})";
}
