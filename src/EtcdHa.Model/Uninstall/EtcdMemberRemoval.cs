namespace EtcdHa;

/// <summary>The result of uninstalling a member from its host. The member's files were renamed with a timestamp, not deleted.</summary>
public sealed record EtcdMemberRemoval : EtcdHostResult
{
    /// <summary>Whether etcd was running before the uninstallation.</summary>
    public required bool WasRunning { get; init; }

    /// <summary>A description of the effect on quorum, with member counts; empty if there was no effect.</summary>
    public string QuorumEffect { get; init; } = "";
}
