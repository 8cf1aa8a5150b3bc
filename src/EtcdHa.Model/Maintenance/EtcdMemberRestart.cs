namespace EtcdHa;

/// <summary>The result of restarting a member and verifying that it is healthy again.</summary>
public sealed record EtcdMemberRestart : EtcdHostResult
{
    /// <summary>The process ID of etcd on the member's host after the restart.</summary>
    public required int ProcessId { get; init; }
}
