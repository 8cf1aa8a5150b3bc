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
    /// The new certificates must be signed by an external CA, which has not happened yet. EtcdHa can only create the private keys and
    /// signing requests.
    /// </summary>
    Requests,
}
