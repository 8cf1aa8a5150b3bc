namespace EtcdHa.Core.Features.Certificates;

/// <summary>A member whose certificates are to be renewed, as it was found.</summary>
/// <param name="Names">kubeadm's base names of those to be renewed; none: all are as they should be.</param>
/// <param name="Files">What its host has now, one a file.</param>
/// <param name="IsEtcdRunning">True when there is an etcd that must serve what is new.</param>
internal sealed record MemberRenewal(
    EtcdMember Member, IReadOnlyList<string> Names, IReadOnlyList<EtcdFoundCertificate> Files, bool IsEtcdRunning)
{
    /// <summary>Where the new certificates come from.</summary>
    public RenewalSource Source { get; init; }
}

/// <summary>Where a member's new certificates come from.</summary>
internal enum RenewalSource
{
    /// <summary>The staging folder's CA signs them.</summary>
    Ca,

    /// <summary>They were signed elsewhere and are in the staging folder.</summary>
    Imported,

    /// <summary>They are still to be signed elsewhere: keys and requests are all that can be made.</summary>
    Requests,
}
