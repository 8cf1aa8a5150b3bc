namespace EtcdHa;

/// <summary>A phase of a CA rotation.</summary>
public enum EtcdCaRotationPhase
{
    /// <summary>All remaining phases.</summary>
    All,

    /// <summary>Every member trusts both the old CA and the new CA.</summary>
    TrustBoth,

    /// <summary>Every certificate is reissued by the new CA.</summary>
    Reissue,

    /// <summary>The old CA is no longer trusted.</summary>
    RemoveOldCa,
}
