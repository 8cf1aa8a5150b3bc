namespace EtcdHa;

/// <summary>A part of a CA's rotation.</summary>
public enum EtcdAuthorityPass
{
    /// <summary>All that are left.</summary>
    All,

    /// <summary>Every member trusts the new CA beside the old one.</summary>
    Trust,

    /// <summary>The new CA signs, and every certificate is made anew by it.</summary>
    Leaves,

    /// <summary>The old CA is no longer trusted.</summary>
    Drop,
}
