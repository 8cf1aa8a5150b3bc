using System.Management.Automation.Runspaces;
using System.Runtime.CompilerServices;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Async;

/// <summary>
/// The SSH connections that the cmdlets of a pipeline share, including nested pipelines. PowerShell begins all cmdlets before it processes
/// input, and always disposes them when the pipeline ends. Each cmdlet takes a lease in BeginProcessing and returns it in Dispose, so the
/// connections last exactly as long as the pipeline.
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
