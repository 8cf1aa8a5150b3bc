namespace EtcdHa.Core.Documents.Pki;

/// <summary>A subject alternative name (SAN) of a certificate.</summary>
/// <param name="Kind">The type of the SAN: <see cref="Dns"/>, <see cref="IP"/>, <c>e-mail</c>, <c>URI</c> or <c>other</c>.</param>
internal sealed record AlternativeName(string Kind, string Value)
{
    public const string Dns = "DNS";
    public const string IP = "IP";

    /// <summary>
    /// Returns the SAN's type and value, such as <c>DNS infra0</c>. The type is included because the value alone is ambiguous: a DNS SAN
    /// can also contain an IP address.
    /// </summary>
    public override string ToString() => $"{Kind} {Value}";
}
