namespace EtcdHa.Core.Documents.Pki;

/// <param name="Kind"><see cref="Dns"/>, <see cref="IP"/>, <c>e-mail</c>, <c>URI</c> or <c>other</c>.</param>
internal sealed record AlternativeName(string Kind, string Value)
{
    public const string Dns = "DNS";
    public const string IP = "IP";

    /// <summary>
    /// Returns the kind and value, such as <c>DNS infra0</c>. The kind matters because a DNS SAN can contain an IP address.
    /// </summary>
    public override string ToString() => $"{Kind} {Value}";
}
