using System.Globalization;

namespace EtcdHa.Core.Engine;

/// <summary>How long <see cref="ClusterFactsReader"/> waits. What has not arrived by then is unknown.</summary>
/// <param name="Cluster">The time for the whole query of one cluster.</param>
/// <param name="Member">The time in which a member must answer a request.</param>
/// <param name="Host">The time in which a host must accept the login and answer.</param>
internal sealed record FactLimits(TimeSpan Cluster, TimeSpan Member, TimeSpan Host)
{
    /// <summary>For a command that changes the cluster. Only the timeouts of the single requests apply.</summary>
    public static FactLimits None { get; } = new(TimeSpan.FromDays(1), TimeSpan.FromSeconds(5), TimeSpan.FromDays(1));

    /// <summary>When to stop waiting: shortly before the timeout, so that the facts that have arrived can still be reported.</summary>
    public TimeSpan Cutoff => Cluster * 0.9;

    /// <summary>
    /// Divides a timeout among the steps of the query. The members are queried in two rounds: first the members of the topology, then any
    /// that appear only in etcd's member list. The rest of the time is for comparing the data and reading logs.
    /// </summary>
    public static FactLimits Within(TimeSpan timeout) => new(timeout, timeout / 4, timeout / 2);

    /// <summary>Returns the error of a failed query in one line.</summary>
    public static string Describe(Exception error, TimeSpan timeout) => error is OperationCanceledException
        ? string.Create(CultureInfo.InvariantCulture, $"no answer within {timeout.TotalSeconds} s")
        : error.Message.ReplaceLineEndings(" ");

    /// <summary>Returns the result of a query, or a substitute if the query fails or times out.</summary>
    public static async Task<T> OrAsync<T>(Task<T> query, Func<Exception, T> substitute)
    {
        try
        {
            return await query;
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return substitute(e);
        }
    }
}
