using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>
/// Identifies one execution of a cmdlet that changes hosts, and holds the log of that execution. A <see cref="HostSession"/> that was
/// opened without a <see cref="HostRun"/> cannot change its host.
/// </summary>
internal sealed record HostRun(RunIdentity Identity, OperationLog Log)
{
    public LockTimes Times { get; init; } = LockTimes.Default;

    /// <summary>
    /// Whether the cmdlet has failed even though all of its commands on the host succeeded. This happens, for example, if etcd does not
    /// become healthy.
    /// </summary>
    public bool HasFailed { get; set; }
}
