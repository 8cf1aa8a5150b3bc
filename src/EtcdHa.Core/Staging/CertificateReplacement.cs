namespace EtcdHa.Core.Staging;

/// <summary>Specifies which of a member's existing certificates in the staging folder are replaced.</summary>
internal enum CertificateReplacement
{
    /// <summary>Replaces no certificate. An invalid certificate causes an error that lists all problems.</summary>
    None,

    /// <summary>Reissues only the member's invalid certificates, with new private keys. Valid certificates are kept.</summary>
    Invalid,

    /// <summary>Reissues all of the member's certificates with new keys, even if they are valid.</summary>
    All,
}
