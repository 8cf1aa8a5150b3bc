using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>A preflight check of one host: a query, and the evaluation of its answer.</summary>
internal interface IHostCheck
{
    /// <summary>If a command in the query's script fails, the script continues, and the answer lacks that command's lines.</summary>
    HostQuery Query(PreflightSubject subject);

    /// <summary>Performs no I/O.</summary>
    IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer);
}
