namespace EtcdHa;

/// <summary>The result of uninstalling a member from its host. The member's files were renamed with a timestamp, not deleted.</summary>
public sealed record EtcdMemberRemoval : EtcdHostResult
{
    /// <summary>Whether etcd was running before the uninstallation.</summary>
    public required bool WasRunning { get; init; }

    /// <summary>The effect on the quorum, with the number of members that stay healthy; empty if there was none.</summary>
    public string QuorumEffect { get; init; } = "";
}
