using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>A preflight check of one host. It adds a query to the host's inspection and evaluates the result.</summary>
internal interface IHostCheck
{
    /// <summary>
    /// Returns the query for this check. If a command in its script fails, that command's lines are missing from the output.
    /// </summary>
    HostQuery Query(PreflightSubject subject);

    /// <summary>Evaluates the host's output. Performs no I/O.</summary>
    IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer);
}
