using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>A check of one host, for the preflight and the diagnosis: a query, and the evaluation of its answer.</summary>
internal interface IHostCheck
{
    bool AppliesTo(HostKind kind) => true;

    /// <summary>If a command in the query's script fails, the script continues, and the answer lacks that command's lines.</summary>
    HostQuery Query(CheckSubject subject);

    /// <summary>Performs no I/O.</summary>
    IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer);
}
