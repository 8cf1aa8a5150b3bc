using System.Management.Automation.Runspaces;
using System.Runtime.CompilerServices;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Async;

/// <summary>
/// The SSH connections that all cmdlets of a PowerShell pipeline share, including the cmdlets of nested pipelines. Each cmdlet takes a
/// lease on the connections in BeginProcessing, and returns the lease in Dispose. PowerShell calls BeginProcessing on all cmdlets before it
/// processes any input, and calls Dispose when the pipeline ends. The connections therefore stay open until the pipeline ends.
/// </summary>
internal static class RunspaceConnections
{
    // The shared SSH connections of each PowerShell runspace. A runspace runs only one top-level pipeline at a time, so the runspace's
    // connections are also that pipeline's connections.
    private static readonly ConditionalWeakTable<Runspace, SshConnectionLeases> Leases = [];

    /// <summary>
    /// Gives a cmdlet access to the pipeline's shared SSH connections until the returned lease is disposed. Call this method on the
    /// pipeline thread.
    /// </summary>
    public static SshConnectionLease Take() =>
        (Runspace.DefaultRunspace is { } runspace ? Leases.GetOrCreateValue(runspace) : new SshConnectionLeases()).Take();
}
