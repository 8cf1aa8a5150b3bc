namespace EtcdHa;

/// <summary>Sorts and summarizes the results of the preflight checks, so that an operator sees the problems first.</summary>
internal static class PreflightSummary
{
    /// <summary>Errors come first. Results of equal severity keep their order.</summary>
    public static IReadOnlyList<EtcdHostCheck> Detailed(IEnumerable<EtcdHostCheck> checks)
        => [.. checks.OrderByDescending(check => check.Severity)];

    /// <summary>Sorts preflight results by severity, and replaces all passed checks of a host with one summary row.</summary>
    public static IReadOnlyList<EtcdHostCheck> Of(IReadOnlyList<EtcdHostCheck> checks)
    {
        EtcdHostCheck[] rows =
        [
            .. Detailed(checks.Where(check => check.Severity != EtcdCheckSeverity.Passed)),
            .. checks.Where(check => check.Severity == EtcdCheckSeverity.Passed).GroupBy(check => check.Member.Name)
                .Select(passed => Summary(passed.First(), passed.Count())),
        ];
        EtcdHostCheck[][] groups = [.. rows.GroupBy(KeyOf).Select(same => same.ToArray())];
        rows = [.. groups.SelectMany(same => same.Select((row, index) => row with { Report = Describe(same, index) }))];
        if (rows is [.., var last])
        {
            rows[^1] = last with { Report = Message.Join(last.Report!, "", Verdict([.. groups.Where(same => IsFault(same[0]))])) };
        }

        return rows;
    }

    public static Message Describe(EtcdHostCheck row) => Describe([row], 0);

    // PowerShell prints at least one line for each row. The first row about a fault has its text and the mark that the verdict
    // counts, and the last one has its remedy.
    private static Message Describe(EtcdHostCheck[] same, int index)
    {
        EtcdHostCheck row = same[index];
        (string mark, string? color) = row.Severity switch
        {
            _ when !row.Passed => ("[x]", "Red"),
            >= EtcdCheckSeverity.Warning => ("[!]", "Yellow"),
            EtcdCheckSeverity.Information => ("[i]", null),
            _ => ("[ok]", null),
        };
        string finding = TerminalText.Line(row.Finding, TerminalText.MaxSentence).TrimEnd('.');

        // A closed port is the fault of the host that cannot be reached.
        string subject = row.Check switch
        {
            EtcdHostCheckKind.Summary => $"{row.Member}",
            EtcdHostCheckKind.Reachability => $"{row.Check} from {row.Member}",
            _ => $"{row.Check} on {row.Member}",
        };
        Message text = $"{subject}: {(index == 0 ? finding : "the same")}.";
        IEnumerable<Message> remedies = index == same.Length - 1 && IsFault(row) ? same.Select(one => one.Advice).Distinct() : [];
        return Message.Join(remedies.Where(remedy => !remedy.IsEmpty).Prepend(text.In(color))).Labeled(index == 0 ? mark : "", 5);
    }

    private static bool IsFault(EtcdHostCheck row) => row.Severity >= EtcdCheckSeverity.Warning;

    private static object KeyOf(EtcdHostCheck row) => row.Check == EtcdHostCheckKind.Summary
        ? row
        : (row.Severity, row.Check, row.Target, SameCause.KeyOf(row.Finding, row.Member.Name));

    private static Message Verdict(EtcdHostCheck[][] faults)
    {
        int errors = faults.Count(same => !same[0].Passed);
        Message text =
            $"{(errors > 0 ? "NOT READY" : "READY")}: {Plural.Of(errors, "error")}, {Plural.Of(faults.Length - errors, "warning")}.";
        return text.In(errors > 0 ? "Red" : "Green");
    }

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
