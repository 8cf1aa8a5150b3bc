namespace EtcdHa;

/// <summary>
/// The name and value of an extra etcd argument or environment variable. PowerShell converts a string <c>name=value</c> to this type by
/// splitting it at the first <c>=</c>.
/// </summary>
public sealed record EtcdNameValue : ICompactJson
{
    /// <summary>Creates an extra etcd argument or environment variable from its name and value.</summary>
    /// <param name="name">The name of the etcd flag without leading dashes, or the name of the environment variable.</param>
    /// <param name="value">The value; may be empty.</param>
    public EtcdNameValue(string name, string value)
    {
        Name = name;
        Value = value;
    }

    /// <summary>Creates an extra etcd argument or environment variable from a string of the form <c>name=value</c>.</summary>
    /// <param name="nameAndValue">The string to parse. If it contains no <c>=</c>, the whole string is the name and the value is
    /// empty.</param>
    public EtcdNameValue(string nameAndValue)
    {
        ArgumentNullException.ThrowIfNull(nameAndValue);
        int separator = nameAndValue.IndexOf('=', StringComparison.Ordinal);
        Name = separator < 0 ? nameAndValue : nameAndValue[..separator];
        Value = separator < 0 ? "" : nameAndValue[(separator + 1)..];
    }

    /// <summary>The name of the etcd flag, without leading dashes, or the name of the environment variable.</summary>
    public string Name { get; }

    /// <summary>The value of the etcd flag or environment variable. The value may be empty.</summary>
    public string Value { get; }

    /// <summary>Returns <c>name=value</c>.</summary>
    public override string ToString() => $"{Name}={Value}";
}
