namespace EtcdHa;

/// <summary>
/// An environment variable of the etcd container. The variable has either a literal value or the path of a pod field, such as
/// <c>status.podIP</c>. The kubelet reads that field when it starts the pod. PowerShell converts a string such as <c>NAME=value</c> to this
/// type, splitting it at the first <c>=</c>. PowerShell also converts a hashtable such as
/// <c>@{ Name = 'POD_IP'; FieldPath = 'status.podIP' }</c>.
/// </summary>
public sealed record EtcdEnvironmentVariable : ICompactJson
{
    /// <summary>
    /// Creates an environment variable with an empty name and value. PowerShell needs this constructor to convert a hashtable to this type.
    /// </summary>
    public EtcdEnvironmentVariable()
    {
    }

    /// <summary>Creates an environment variable for the etcd container.</summary>
    /// <param name="name">The variable's name.</param>
    /// <param name="value">The variable's value, which may be empty.</param>
    public EtcdEnvironmentVariable(string name, string value)
    {
        Name = name;
        Value = value;
    }

    /// <summary>Creates an environment variable from text in the form <c>NAME=value</c>.</summary>
    /// <param name="nameAndValue">The text to parse. If it contains no <c>=</c>, the variable gets an empty value.</param>
    public EtcdEnvironmentVariable(string nameAndValue)
    {
        var pair = new EtcdNameValue(nameAndValue);
        Name = pair.Name;
        Value = pair.Value;
    }

    /// <summary>The name of the environment variable.</summary>
    public string Name { get; init; } = "";

    /// <summary>The value of the environment variable. Empty if the value comes from a pod field (see <see cref="FieldPath"/>).</summary>
    public string Value { get; init; } = "";

    /// <summary>The pod field that supplies the value (kubeadm's <c>valueFrom.fieldRef.fieldPath</c>), or null.</summary>
    public string? FieldPath { get; init => field = string.IsNullOrEmpty(value) ? null : value; }

    /// <summary>
    /// Returns the environment variable as <c>NAME=value</c>. If the value comes from a pod field, the field's path is shown in
    /// parentheses, as in <c>NAME=(status.podIP)</c>.
    /// </summary>
    public override string ToString() => FieldPath is null ? $"{Name}={Value}" : $"{Name}=({FieldPath})";
}
