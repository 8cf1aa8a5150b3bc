using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>A check of one host, for the preflight and the diagnosis: a query, and the evaluation of its answer.</summary>
internal interface IHostCheck
{
    bool AppliesTo(HostKind kind) => true;

    bool RunsInPreflight(CheckOptions options) => true;

    /// <summary>Whether the check helps to find out why etcd is down.</summary>
    /// <param name="isSuspect">Whether the member is not healthy.</param>
    bool RunsInCauseSearch(HostKind kind, bool isSuspect) => false;

    /// <summary>If a command in the query's script fails, the script continues, and the answer lacks that command's lines.</summary>
    HostQuery Query(CheckSubject subject);

    /// <summary>Performs no I/O.</summary>
    IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer);
}

/// <summary>A check that also helps to find out why an API server is down. Its host need not have a member.</summary>
internal interface IApiServerCheck : IHostCheck
{
    /// <param name="port">The API server's own port.</param>
    HostQuery QueryForApiServer(int port);

    /// <inheritdoc cref="QueryForApiServer"/>
    IEnumerable<CheckResult> EvaluateForApiServer(int port, HostAnswer answer);
}
