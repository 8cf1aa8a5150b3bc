namespace EtcdHa;

/// <summary>The result of restarting a member and verifying that it is healthy again.</summary>
public sealed record EtcdMemberRestart : EtcdHostResult
{
    /// <summary>The ID of the new etcd process on the host.</summary>
    public required int ProcessId { get; init; }
}
