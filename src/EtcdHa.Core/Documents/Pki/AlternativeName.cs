namespace EtcdHa.Core.Documents.Pki;

/// <summary>A subject alternative name (SAN) of a certificate.</summary>
/// <param name="Kind">The type of the SAN: <see cref="Dns"/>, <see cref="IP"/>, <c>e-mail</c>, <see cref="Uri"/> or <c>other</c>.</param>
internal sealed record AlternativeName(string Kind, string Value)
{
    public const string Dns = "DNS";
    public const string IP = "IP";
    public const string Uri = "URI";

    /// <summary>Includes the type, as in <c>DNS infra0</c>, because a DNS SAN can also contain an IP address.</summary>
    public override string ToString() => $"{Kind} {Value}";
}
