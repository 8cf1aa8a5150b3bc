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
    // A runspace runs one top-level pipeline at a time. Runspaces do not share connections.
    private static readonly ConditionalWeakTable<Runspace, SshConnectionLeases> Leases = [];

    /// <summary>Takes a cmdlet's lease. Called on the pipeline thread.</summary>
    public static SshConnectionLease Take() =>
        (Runspace.DefaultRunspace is { } runspace ? Leases.GetOrCreateValue(runspace) : new SshConnectionLeases()).Take();
}
