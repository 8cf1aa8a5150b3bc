namespace EtcdHa;

/// <summary>A phase of a CA rotation.</summary>
public enum EtcdCaRotationPhase
{
    /// <summary>All remaining phases of the CA rotation.</summary>
    All,

    /// <summary>The stage of a CA rotation in which every member is made to trust both the old CA and the new CA.</summary>
    TrustBoth,

    /// <summary>The stage of a CA rotation in which every certificate is replaced with one that the new CA signs.</summary>
    Reissue,

    /// <summary>The stage of a CA rotation in which the members stop trusting the old CA.</summary>
    RemoveOldCa,
}
