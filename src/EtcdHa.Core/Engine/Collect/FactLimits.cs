using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Core.Engine.Collect;

/// <summary>How long a <see cref="FactCollector"/> waits. What has not arrived by then is unknown.</summary>
/// <param name="Cluster">The time for the whole query of one cluster.</param>
/// <param name="Member">The time in which a member must answer a request.</param>
/// <param name="Host">The time in which a host that accepts the connection must complete the login and answer.</param>
internal sealed record FactLimits(TimeSpan Cluster, TimeSpan Member, TimeSpan Host)
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    /// <summary>For a command that changes the cluster. Only the timeouts of the single requests apply.</summary>
    public static FactLimits None { get; } = new(TimeSpan.FromDays(1), TimeSpan.FromSeconds(5), TimeSpan.FromDays(1))
    {
        Peer = PeerProbe.Timeout,
    };

    /// <summary>The time in which a host must accept the connection.</summary>
    public TimeSpan SilentHost => Share(SilentHosts.DefaultLimit, most: Cluster / 3, least: Cluster / 6);

    /// <summary>The time for the second health check of a member that was connected, but slow.</summary>
    public TimeSpan SlowMember => Cluster / 6;

    /// <summary>The time in which one member's host must reach another member.</summary>
    public TimeSpan Peer { get; private init; } = Member * 0.6;

    /// <summary>The time for each later request to a member that has answered.</summary>
    public TimeSpan Request => Cluster / 4;

    /// <summary>When to stop waiting: shortly before the timeout, so that the facts that have arrived can still be reported.</summary>
    public TimeSpan Cutoff => Cluster * 0.9;

    /// <summary>
    /// Divides a timeout among the steps of the query. With the default, a dead member costs 5 s and a dead host 10 s, at the same time.
    /// Most of the time is for members and hosts that are connected but slow.
    /// </summary>
    public static FactLimits Within(TimeSpan timeout)
        => new(timeout, Share(EtcdHealthClient.DefaultCommandTimeout, most: timeout / 4, least: timeout / 12), timeout / 2);

    /// <summary>Returns the error of a failed query in one line.</summary>
    public static string Describe(Exception error, TimeSpan timeout) => error is OperationCanceledException
        ? ConnectionFault.NoAnswer(timeout)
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

    /// <summary>Returns the result of a query, or why it has failed.</summary>
    public static async Task<Fact<T>> TryAsync<T>(Task<T> query, TimeSpan timeout)
        where T : class
    {
        try
        {
            return await query;
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return new Failed(Describe(e, timeout));
        }
    }

    private static TimeSpan Share(TimeSpan usual, TimeSpan most, TimeSpan least) => new(Math.Clamp(usual.Ticks, least.Ticks, most.Ticks));
}
