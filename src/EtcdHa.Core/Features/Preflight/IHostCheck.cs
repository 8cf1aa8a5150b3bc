using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// A preflight check of one host. The check supplies a script that collects facts on the host, and then evaluates the script's output.
/// </summary>
internal interface IHostCheck
{
    /// <summary>
    /// Returns the script that collects the facts for this preflight check on a host. A failing command does not abort the script: the
    /// output only lacks that command's lines.
    /// </summary>
    HostQuery Query(PreflightSubject subject);

    /// <summary>Turns the host's response to <see cref="Query"/> into preflight check results. Performs no I/O.</summary>
    IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer);
}
