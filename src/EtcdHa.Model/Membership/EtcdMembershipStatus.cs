namespace EtcdHa;

/// <summary>The kind of membership change that was made to a member.</summary>
public enum EtcdMembershipStatus
{
    /// <summary>The member was added. It has the cluster's data and votes.</summary>
    Joined,

    /// <summary>The member was removed from the cluster and uninstalled from its host.</summary>
    Removed,

    /// <summary>The member was removed and added again, with data copied from the other members.</summary>
    Replaced,

    /// <summary>The member has a new address and kept its data.</summary>
    Moved,

    /// <summary>The member has a new name and kept its data.</summary>
    Renamed,
}
