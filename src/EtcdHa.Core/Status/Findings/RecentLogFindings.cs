using System.Globalization;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Status.Facts.RecentLogs;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the faults that come and go, from the logs of the healthy members. No refusal depends on these findings.</summary>
internal static class RecentLogFindings
{
    private const int Repeated = 3;
    private const int MaxQuoted = 3;

    // The limit of the alert etcdHighNumberOfLeaderChanges in etcd's monitoring mixin.
    private const int FrequentElections = 4;

    private const string InPeriod = "in the last 15 minutes";

    /// <summary>gRPC waits at most this long before it connects again.</summary>
    public static readonly TimeSpan LongestRetry = TimeSpan.FromMinutes(2);

    public static IEnumerable<Finding> FindIntermittentFaults(StatusFacts facts)
    {
        List<Finding> findings = [];
        foreach ((EtcdMember member, RecentLog log) in LogsOfHealthyMembers(facts))
        {
            findings.AddRange(FindRestarts(facts, member, log));
            findings.AddRange(FindSlowDisk(member, log));
        }

        findings.AddRange(FindFrequentElections(facts));
        findings.AddRange(FindRejectedCertificates(facts));
        findings.AddRange(FindHighLatencies(facts));
        findings.AddRange(FindFrequentWarnings(facts));
        findings.AddRange(FindMissingLogs(facts));
        return findings;
    }

    private static string DescribeCount(int count) => count >= RecentLog.MaxOfKind ? $"at least {count} times" : $"{count} times";

    private static IEnumerable<Finding> FindRestarts(StatusFacts facts, EtcdMember member, RecentLog log)
    {
        IReadOnlyList<LogEvent> restarts = log.Restarts;
        if (restarts.Count == 0)
        {
            yield break;
        }

        // The newest event comes first.
        LogEvent? beforeLastRestart = log.Of(LogEventKind.Start, LogEventKind.Stop).FirstOrDefault(one => one.Age > restarts[0].Age);
        bool wasStopped = beforeLastRestart?.Kind == LogEventKind.Stop;
        string count = restarts.Count == 1 ? "once" : $"at least {restarts.Count} times";
        string exit = wasStopped ? "was stopped with a signal, as for a failed liveness probe" : "crashed or was killed";
        Proposal read = Proposals.ReadLog(member) with { Description = $"Read why etcd has exited on {member}." };
        yield return new Finding(
            MemberRestarted, restarts.Count > 1 ? Warning : Info, member.Name, $"etcd was restarted {count} {InPeriod}, after it {exit}",
            read, Proposals.Measure.When(wasStopped))
        {
            IsSymptom = facts.Causes.StoppingCauseOf(member) is not null,
        };
    }

    private static IEnumerable<Finding> FindSlowDisk(EtcdMember member, RecentLog log)
    {
        LogEvent[] syncs = [.. log.Of(LogEventKind.SlowSync)];
        if (syncs.Length >= Repeated)
        {
            yield return new Finding(
                DiskSlow, Warning, member.Name,
                $"etcd logged 'slow fdatasync' {DescribeCount(syncs.Length)} {InPeriod}, and the last one took {syncs[0].Value}. "
                    + "Kubernetes components exit if their writes take that long",
                Proposals.Measure with { Sequel = "Then give etcd a faster disk, or stop the other programs that write to its disk." });
        }
    }

    private static IEnumerable<Finding> FindFrequentElections(StatusFacts facts)
    {
        // Every member logs each election, so an election counts once, with the time of its first report.
        IEnumerable<TimeSpan> electionAges = LogsOfHealthyMembers(facts)
            .SelectMany(one => one.Log.Of(LogEventKind.Election))
            .GroupBy(election => election.Value)
            .Select(reports => reports.Max(election => election.Age));
        int count = electionAges.Count(age => !IsElectionExpected(facts, age));
        if (count >= FrequentElections)
        {
            Proposal measure = Proposals.Measure with
            {
                Sequel = "If neither is slow, look for a lack of CPU or memory, and for pauses of the virtual machines.",
            };
            yield return new Finding(
                LeaderUnstable, Warning, null,
                $"a leader was elected {DescribeCount(count)} {InPeriod}, without a restart or a leader transfer", measure);
        }
    }

    private static bool IsElectionExpected(StatusFacts facts, TimeSpan age)
    {
        if (age >= UndisturbedPeriod(facts))
        {
            return true;
        }

        IEnumerable<LogEvent> reasons = AllEvents(facts, LogEventKind.Start, LogEventKind.Stop, LogEventKind.LeaderTransfer);
        return reasons.Any(reason => (reason.Age - age).Duration() <= RecentLog.Settling);
    }

    private static IEnumerable<Finding> FindRejectedCertificates(StatusFacts facts)
    {
        foreach (IGrouping<string, LogEvent> errors in CertificateErrorsByAddress(facts).Where(errors => errors.Count() >= Repeated))
        {
            string address = errors.Key;
            LogEvent last = errors.First();
            ControlPlaneCheck? apiServer = facts.ControlPlane.FirstOrDefault(host => host.Addresses.Contains(address));
            if (HasStoppedFailing(facts, last, apiServer))
            {
                continue;
            }

            // An unknown client is only a note, and so is a failure that another finding reports.
            EtcdMember? member = facts.Topology.Members.FirstOrDefault(one => one.Address == address);
            bool isUnknownClient = member is null && apiServer is null;
            bool isReported = apiServer?.Answers?.Works == false || (member is not null && DownMembers.IsExplained(facts, member));
            string name = member?.Name ?? apiServer?.Host ?? address;
            Proposal list = Proposals.Inspect("List the certificates.", "Get-EtcdCertificate") with
            {
                Sequel = $"If they are valid, look for a program on {name} that uses another one, or needs a restart.",
            };
            yield return new Finding(
                CertificateRejected, isUnknownClient || isReported ? Info : Warning, name,
                $"its connections to etcd fail because of a certificate: {LogQuote.Of(last.Text, last.Age)}", list);
        }
    }

    // Groups the errors by the address of the client. The newest error of each group comes first.
    private static IEnumerable<IGrouping<string, LogEvent>> CertificateErrorsByAddress(StatusFacts facts)
    {
        // A rolling restart after a renewal by hand leaves errors until its last member has started.
        TimeSpan maxAge = AllEvents(facts, LogEventKind.Start).Select(start => start.Age).Append(UndisturbedPeriod(facts)).Min();
        return from one in LogsOfHealthyMembers(facts)
               from error in one.Log.Of(LogEventKind.CertificateError)
               where error.Age < maxAge
               orderby error.Age
               let address = MemberUrl.IsLocalHost(error.Value) ? one.Member.Address : error.Value
               group error by address;
    }

    private static bool HasStoppedFailing(StatusFacts facts, LogEvent lastError, ControlPlaneCheck? apiServer)
    {
        DateTimeOffset loggedAt = facts.Now - lastError.Age;
        bool wasChangedSince = loggedAt < apiServer?.IntervenedAt + RecentLog.Settling;
        if (wasChangedSince)
        {
            return true;
        }

        // An API server that keeps exiting tries less often.
        bool mayKeepExiting = apiServer?.Failure is not null && !apiServer.IsAmong(facts.Kubernetes.OrNull?.Leases);
        return lastError.Age >= LongestRetry && !mayKeepExiting;
    }

    private static IEnumerable<Finding> FindHighLatencies(StatusFacts facts)
    {
        IEnumerable<EtcdMeasurement> slow = facts.Measurements
            .Where(row => row.Metric is EtcdMetric.WalFsync or EtcdMetric.BackendCommit or EtcdMetric.PeerRoundTrip)
            .Where(row => row.Passed == false);
        foreach (IGrouping<EtcdMember, EtcdMeasurement> rows in slow.GroupBy(row => row.Member))
        {
            string latencies = string.Join(", ", rows.Select(DescribeLatency));
            yield return new Finding(
                LatencyHigh, Info, rows.Key.Name, $"since etcd's start, the 99th percentile is {latencies}", Proposals.Measure);
        }
    }

    private static string DescribeLatency(EtcdMeasurement row)
    {
        string metric = row.Peer.Length == 0 ? $"{row.Metric}" : $"{row.Metric} to {row.Peer}";
        return string.Create(CultureInfo.InvariantCulture, $"{metric} {row.Value:0.###} s (limit {row.Limit} s)");
    }

    private static IEnumerable<Finding> FindFrequentWarnings(StatusFacts facts)
    {
        foreach ((EtcdMember member, RecentLog log) in LogsOfHealthyMembers(facts))
        {
            string messages = string.Join("; ", FrequentWarningsIn(facts, log).Order(StringComparer.Ordinal).Take(MaxQuoted));
            if (messages.Length > 0)
            {
                yield return new Finding(
                    FrequentWarnings, Info, member.Name, $"etcd warned {DescribeCount(RecentLog.MaxOfKind)} {InPeriod}: {messages}",
                    Proposals.ReadLog(member) with { Description = "Read etcd's log." });
            }
        }
    }

    private static IEnumerable<Finding> FindMissingLogs(StatusFacts facts)
    {
        foreach (ExaminedHost host in facts.Members)
        {
            if (host.RecentLog is Failed failed && facts.IsHealthy(host.Member))
            {
                yield return new Finding(CheckSkipped, NotChecked, host.Member.Name, failed.Reason);
            }
        }
    }
}
