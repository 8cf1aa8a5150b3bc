using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>
/// The identity and the log of one execution of a cmdlet that changes hosts. A <see cref="HostSession"/> that has no <see cref="HostRun"/>
/// is read-only.
/// </summary>
internal sealed record HostRun(RunIdentity Identity, OperationLog Log)
{
    public LockTimes Times { get; init; } = LockTimes.Default;

    /// <summary>
    /// Whether the cmdlet failed although its scripts on the host succeeded, for example because etcd did not become healthy.
    /// </summary>
    public bool HasFailed { get; set; }
}
