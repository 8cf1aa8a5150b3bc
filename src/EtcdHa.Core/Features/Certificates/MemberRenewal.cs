namespace EtcdHa.Core.Features.Certificates;

/// <summary>The observed state of a member whose certificates are to be renewed.</summary>
/// <param name="Names">kubeadm's base names of the certificates to renew. Empty if none needs renewal.</param>
/// <param name="Files">The current certificates on the host, one per file.</param>
/// <param name="IsEtcdRunning">Whether etcd is running, and must therefore serve the new certificates.</param>
internal sealed record MemberRenewal(
    EtcdMember Member, IReadOnlyList<string> Names, IReadOnlyList<EtcdCertificateStatus> Files, bool IsEtcdRunning)
{
    /// <summary>The source of the new certificates.</summary>
    public RenewalSource Source { get; init; }
}

/// <summary>The source of a member's new certificates.</summary>
internal enum RenewalSource
{
    /// <summary>The CA in the staging folder signs the certificates.</summary>
    Ca,

    /// <summary>An external CA signed the certificates, and they were imported into the staging folder.</summary>
    Imported,

    /// <summary>
    /// An external CA must sign the new certificates, but has not signed them yet. Until then, EtcdHa can only create the private keys and
    /// the certificate signing requests.
    /// </summary>
    Requests,
}
