namespace EtcdHa;

/// <summary>A member whose etcd was restarted and was seen to serve again.</summary>
public sealed record EtcdMemberRestart : EtcdHostResult
{
    /// <summary>The new etcd's process ID on its host.</summary>
    public required int ProcessId { get; init; }
}
