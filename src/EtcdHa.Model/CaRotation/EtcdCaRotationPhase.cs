namespace EtcdHa;

/// <summary>A phase of a CA rotation.</summary>
public enum EtcdCaRotationPhase
{
    /// <summary>All remaining phases of the CA rotation.</summary>
    All,

    /// <summary>Makes every member trust both the old CA and the new CA.</summary>
    TrustBoth,

    /// <summary>Replaces every certificate with one that the new CA signs.</summary>
    Reissue,

    /// <summary>Makes the members stop trusting the old CA.</summary>
    RemoveOldCa,
}
