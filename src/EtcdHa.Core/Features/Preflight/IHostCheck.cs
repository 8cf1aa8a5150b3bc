using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>One check of one host: what it asks in the one look at it, and what it makes of the answer.</summary>
internal interface IHostCheck
{
    /// <summary>What fails in the script leaves lines out.</summary>
    HostQuery Query(PreflightSubject subject);

    /// <summary>Judges the answer; no input or output.</summary>
    IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer);
}
