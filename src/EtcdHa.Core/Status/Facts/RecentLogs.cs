using EtcdHa.Core.Host.Logs;

namespace EtcdHa.Core.Status.Facts;

/// <summary>What the last minutes of the members' logs show.</summary>
internal static class RecentLogs
{
    /// <summary>Returns the members whose metrics are worth the time to read them.</summary>
    public static EtcdMember[] MembersToMeasure(StatusFacts facts) =>
    [
        .. LogsOfHealthyMembers(facts)
            .Where(one => one.Log.Of(LogEventKind.SlowSync).Any() || FrequentWarningsIn(facts, one.Log).Any())
            .Select(one => one.Member),
    ];

    public static IEnumerable<(EtcdMember Member, RecentLog Log)> LogsOfHealthyMembers(StatusFacts facts) => facts.OwnHosts
        .Where(host => host.RecentLog is RecentLog && facts.IsHealthy(host.Member))
        .Select(host => (host.Member, host.RecentLog.OrNull!));

    public static IEnumerable<RecentLog> AllLogs(StatusFacts facts)
        => facts.OwnHosts.Select(host => host.RecentLog.OrNull).OfType<RecentLog>();

    public static IEnumerable<LogEvent> AllEvents(StatusFacts facts, params LogEventKind[] kinds)
        => AllLogs(facts).SelectMany(log => log.Of(kinds));

    // Returns the shortest undisturbed period of all hosts; zero without a log.
    public static TimeSpan UndisturbedPeriod(StatusFacts facts) => AllLogs(facts).Select(log => log.Undisturbed).DefaultIfEmpty().Min();

    public static IEnumerable<string> FrequentWarningsIn(StatusFacts facts, RecentLog log)
    {
        // While one member is down, the others keep warning about it. So only the time since the last member became ready counts.
        if (!facts.Topology.Members.All(facts.IsHealthy))
        {
            return [];
        }

        TimeSpan maxAge = AllEvents(facts, LogEventKind.Ready).Select(ready => ready.Age - RecentLog.Settling)
            .Append(UndisturbedPeriod(facts)).Min();
        return log.Of(LogEventKind.Warning)
            .Where(warning => warning.Age < maxAge)
            .GroupBy(warning => warning.Value)
            .Where(same => same.Count() >= RecentLog.MaxOfKind)
            .Select(same => same.Key);
    }
}
