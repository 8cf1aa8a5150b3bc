using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>One execution of a cmdlet that changes hosts. A <c>HostSession</c> without a run cannot change its host.</summary>
internal sealed record HostRun(RunIdentity Identity, OperationLog Log)
{
    public LockTimes Times { get; init; } = LockTimes.Default;

    public RunTimer Timer { get; init; } = new(TimeProvider.System);

    /// <summary>Whether the run has failed although all its scripts succeeded, for example because etcd did not become healthy.</summary>
    public bool HasFailed { get; set; }

    /// <summary>Canceled by Ctrl+C. The journal then records the run as stopped, even if no script was running on the host.</summary>
    public CancellationToken Stopping { get; set; }
}
