using System.Management.Automation.Runspaces;
using System.Runtime.CompilerServices;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Async;

/// <summary>
/// The SSH connections that all cmdlets of a pipeline share, including nested pipelines. Each cmdlet holds a lease from BeginProcessing
/// until Dispose. PowerShell begins all cmdlets before the first input and disposes them at the end, so the connections stay open
/// throughout.
/// </summary>
internal static class RunspaceConnections
{
    // A runspace runs only one top-level pipeline at a time, so its connections are that pipeline's.
    private static readonly ConditionalWeakTable<Runspace, SshConnectionLeases> Leases = [];

    /// <summary>Call this method on the pipeline thread.</summary>
    public static SshConnectionLease Take() =>
        Runspace.DefaultRunspace is { } runspace ? Leases.GetOrCreateValue(runspace).Take() : SshConnectionLease.Unshared();
}
