namespace EtcdHa;

/// <summary>A phase of a CA rotation.</summary>
public enum EtcdAuthorityPass
{
    /// <summary>All remaining phases.</summary>
    All,

    /// <summary>Every member trusts both the old CA and the new CA.</summary>
    Trust,

    /// <summary>Every certificate is reissued by the new CA.</summary>
    Leaves,

    /// <summary>The old CA is no longer trusted.</summary>
    Drop,
}
