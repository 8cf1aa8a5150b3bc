using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>The identity and the log of a run that changes hosts. A session without a run is read-only.</summary>
internal sealed record HostRun(RunIdentity Identity, OperationLog Log)
{
    public LockTimes Times { get; init; } = LockTimes.Default;

    /// <summary>Whether the run failed in a way that no step's exit code shows, for example because etcd did not become healthy.</summary>
    public bool HasFailed { get; set; }
}
