using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>
/// Identifies one execution of a cmdlet that changes hosts, and holds the log of that execution. A <see cref="HostSession"/> can change its
/// host only if it has a <see cref="HostRun"/>.
/// </summary>
internal sealed record HostRun(RunIdentity Identity, OperationLog Log)
{
    public LockTimes Times { get; init; } = LockTimes.Default;

    /// <summary>
    /// Whether the cmdlet failed although its scripts on the host succeeded, for example because etcd did not become healthy.
    /// </summary>
    public bool HasFailed { get; set; }
}
