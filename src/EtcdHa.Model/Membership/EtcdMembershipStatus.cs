namespace EtcdHa;

/// <summary>What became of a member of a running cluster.</summary>
public enum EtcdMembershipStatus
{
    /// <summary>It joined: it has the cluster's data, and votes.</summary>
    Joined,

    /// <summary>It left, and was taken off its host.</summary>
    Left,

    /// <summary>It left, and joined again with data copied from the others.</summary>
    Replaced,

    /// <summary>It has another address, and the data it had.</summary>
    Moved,

    /// <summary>It has another name, and the data it had.</summary>
    Renamed,
}
