namespace EtcdHa;

/// <summary>How a certificate stands, the graver the later: of several findings the last one of this list is the state.</summary>
public enum EtcdCertificateState
{
    /// <summary>As it should be.</summary>
    Ok,

    /// <summary>The CA ends before the certificate does, and the certificate stops working with it.</summary>
    CaEndsFirst,

    /// <summary>The CA's file trusts more than one CA, as while one is rotated.</summary>
    BundleLeftover,

    /// <summary>Others than root can read the key, or write the certificate.</summary>
    WeakMode,

    /// <summary>It ends soon.</summary>
    Expiring,

    /// <summary>A peer certificate does not name an address from which its host reaches other members: they compare it.</summary>
    PeerSourceMissing,

    /// <summary>The member shows another certificate than the one in its file.</summary>
    ServedDiffers,

    /// <summary>A name or address of the topology is missing in it.</summary>
    SanMissing,

    /// <summary>Its validity has not begun.</summary>
    NotYetValid,

    /// <summary>The key beside it is not there, cannot be read, or is another certificate's.</summary>
    KeyMismatch,

    /// <summary>It is not signed by the CA it is used with.</summary>
    WrongCa,

    /// <summary>Its validity is over.</summary>
    Expired,

    /// <summary>The member does not answer where it should show one.</summary>
    NotServed,

    /// <summary>What is there is no certificate.</summary>
    Unreadable,

    /// <summary>There is no such file.</summary>
    Missing,
}
