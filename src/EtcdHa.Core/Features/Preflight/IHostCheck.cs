using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>A preflight check of one host: a query, and the evaluation of its answer.</summary>
internal interface IHostCheck
{
    /// <summary>A failing command does not abort the script. The answer only lacks that command's lines.</summary>
    HostQuery Query(PreflightSubject subject);

    /// <summary>Performs no I/O.</summary>
    IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer);
}
