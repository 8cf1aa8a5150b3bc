using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>Who changes a host, and where it is told what was found there. A connection without one only looks.</summary>
internal sealed record HostRun(RunIdentity Identity, OperationLog Log)
{
    public LockTimes Times { get; init; } = LockTimes.Default;

    /// <summary>True once something went wrong that no step's exit code tells: an etcd that did not come back.</summary>
    public bool HasFailed { get; set; }
}
