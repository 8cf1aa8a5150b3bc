namespace EtcdHa.Core.Features.Preflight;

/// <summary>Sorts and summarizes the results of the preflight checks, so that an operator sees the problems first.</summary>
internal static class PreflightSummary
{
    /// <summary>Errors come first. Results of equal severity keep their order.</summary>
    public static IReadOnlyList<EtcdHostCheck> Detailed(IEnumerable<EtcdHostCheck> checks)
        => [.. checks.OrderByDescending(check => check.Severity)];

    /// <summary>Sorts preflight results by severity, and replaces all passed checks of a host with one summary row.</summary>
    public static IReadOnlyList<EtcdHostCheck> Of(IReadOnlyList<EtcdHostCheck> checks) =>
    [
        .. Detailed(checks.Where(check => check.Severity != EtcdCheckSeverity.Passed)),
        .. checks.Where(check => check.Severity == EtcdCheckSeverity.Passed).GroupBy(check => check.Member.Name)
            .Select(passed => Summary(passed.First(), passed.Count())),
    ];

    private static EtcdHostCheck Summary(EtcdHostCheck first, int count) => new()
    {
        Topology = first.Topology,
        Member = first.Member,
        StagingPath = first.StagingPath,
        HostName = first.HostName,
        Check = EtcdHostCheckKind.Summary,
        Severity = EtcdCheckSeverity.Passed,
        Finding = $"{Plural.Of(count, "check")} passed",
        Value = count,
    };
}
