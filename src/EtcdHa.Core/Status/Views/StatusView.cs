using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Views;

/// <summary>The console view of a status: the state, the members, the cause and the command. What it leaves out, it counts.</summary>
/// <param name="isComplete">Whether to leave nothing out.</param>
internal sealed class StatusView(EtcdClusterStatus cluster, bool isComplete)
{
    private const int LabelWidth = 9;
    private const int MaxCopies = 6;
    private const int MaxObjects = 15;

    // The operator needs the list of the copies to answer these questions.
    private const EtcdActionCondition AboutCopies = EtcdActionCondition.NoNewerCopyExists | EtcdActionCondition.EarlierDataIsWanted;

    private readonly StatusFacts? _facts = StatusFacts.Behind(cluster);
    private readonly EtcdFinding[] _problems = [.. cluster.Findings.Where(finding => finding.IsProblem)];
    private readonly List<string> _leftOut = [];

    // Without a step for now, those for later are the fix.
    private EtcdAction[] Fixes => [.. cluster.NextSteps.Where(step => step.Timing == cluster.NextSteps[0].Timing)];

    private EtcdAction[] Later => [.. cluster.NextSteps.Except(Fixes)];

    private bool IsUsedWithoutBackup => cluster.LastBackup is null && _facts?.Kubernetes.OrNull is { HasData: true };

    public static Message Of(EtcdClusterStatus cluster)
        => new StatusView(cluster, StatusFacts.Behind(cluster)?.IsDetailed == true).Write();

    public Message Write()
    {
        bool isUrgent = _problems.Any(finding => finding.Severity == EtcdFindingSeverity.Critical);
        Message[][] blocks =
        [
            [Headline()],
            [.. Members()],
            [.. Problems(), .. Copies(), .. ObjectRisks(), .. Steps()],
            isUrgent && !isComplete ? [] : [.. Columns([.. Figures()]).Select(line => "  " + line), .. FirstBackupCommand()],
            [.. Notes()],
        ];
        string how = _facts is { AreHostsSkipped: true, Failure: null } ? "Pipe the status to Format-List" : "Add -Detailed";
        Message[] footer = _leftOut.Count == 0 ? [] : [$"Not shown: {string.Join(", ", _leftOut)}. {how}."];
        return Message.Join(blocks.Append(footer).Where(block => block.Length > 0).SelectMany(block => block.Prepend("")).Skip(1));
    }

    private Message Headline()
    {
        (string state, string color) = cluster.State switch
        {
            EtcdClusterState.Ok => ("OK", "Green"),
            EtcdClusterState.Degraded => ("DEGRADED", "Yellow"),
            EtcdClusterState.AtRisk => ("AT RISK", _problems.Any(f => f.Severity == EtcdFindingSeverity.Critical) ? "Red" : "Yellow"),
            EtcdClusterState.NoQuorum => ("NO QUORUM", "Red"),
            _ => ("UNKNOWN", "Red"),
        };
        bool isKubernetesDown = _problems.Any(finding => finding is
        {
            Severity: EtcdFindingSeverity.Critical,
            Id: EtcdFindingId.ApiServerNotReady or EtcdFindingId.ApiServerEndpointsWrong or EtcdFindingId.ApiServerCacheStale,
        });
        string outage = isKubernetesDown ? "Kubernetes does not work. " : "";
        return ((Message)$"{cluster.Cluster}: {state}. {outage}{StatusSummary.Quorum(cluster.Quorum, _facts)}").In(color);
    }

    private IEnumerable<Message> Members()
    {
        EtcdQuorum quorum = cluster.Quorum;
        string[][] rows =
        [
            .. quorum.Members.OrderBy(m => m.DisplayName, StringComparer.Ordinal).Select(m => (string[])
            [
                IsFine(m) ? "ok" : "x", m.DisplayName, AddressOf(m, quorum), StatusSummary.HealthOf(m, m.Member, _facts),
                m.IsLearner ? "learner" : IsFine(m) ? m.Health?.Role ?? "" : "", m.Health?.Version ?? "",
            ]),
            .. quorum.Topology.Members.Where(m => quorum.Members.All(listed => listed.Member?.Name != m.Name))
                .Select(m => (string[])["x", m.Name, AddressOf(m), StatusSummary.HealthOf(null, m, _facts), "", ""]),
        ];
        return Columns(rows).Select(line => (Message)$"  {line}");

        bool IsFine(EtcdQuorumMember entry) => entry.ServingState == EtcdServingState.Serving
            && (entry.Member is null || _facts?.HostOf(entry.Member)?.Etcd is null or { MissingMount: null, ReadFailure: null });
    }

    // The headline and the members' rows already show the symptoms of a known cause.
    private IEnumerable<Message> Problems()
    {
        EtcdFinding[] symptoms = [.. _problems.Where(finding => finding.CausedBy is not null)];
        return from finding in _problems.Except(symptoms).Concat(Optional(symptoms, "symptom"))
               group finding by (finding.Id, finding.Evidence) into same
               let first = same.First()
               let label = first.CausedBy is not null ? "Symptom" : first.IsCause ? "Cause" : "Problem"
               let text = StatusSummary.Describe(same).Single() + $". [{first.Id}]"
               select text.Labeled(label, LabelWidth).In(first.Severity == EtcdFindingSeverity.Critical ? "Red" : "Yellow");
    }

    private Message[] Copies()
    {
        bool isChoice = _problems.Where(finding => finding.CausedBy is null).SelectMany(finding => finding.Actions)
            .Any(action => action is { Kind: EtcdActionKind.Restore or EtcdActionKind.FetchCopy, Timing: not EtcdActionTiming.Later });
        isChoice |= Fixes.Concat(WayOut()).Any(step => (step.Condition & AboutCopies) != 0);
        bool hasStrangers = _problems.Any(finding => finding.Id == EtcdFindingId.BackupMissing)
            && _facts?.Copies.Any(copy => copy is { Kind: EtcdDataCopyKind.File, Relation: Relation.Unknown }) == true;
        if (!isComplete && !isChoice && !hasStrangers)
        {
            // The line about the last backup stands for the copies of a healthy cluster.
            if (_facts is not null && !cluster.IsOk)
            {
                bool countsMembers = _facts.IsDataInQuestion;
                Optional([.. _facts.Copies.Where(copy => countsMembers || copy.Kind != EtcdDataCopyKind.Member)], "copy", "copies");
            }

            return [];
        }

        // Many backups of one timeline must not crowd out the only copy of another kind.
        IEnumerable<EtcdDataCopy> varied = cluster.Copies.DistinctBy(copy => (copy.Kind, copy.Member, copy.Relation, copy.Integrity));
        EtcdDataCopy[] best = [.. varied.Union(cluster.Copies.Take(MaxCopies))];
        IEnumerable<EtcdDataCopy> others = Optional([.. cluster.Copies.Except(best)], "copy", "copies");
        return Section("Copies", [.. cluster.Copies.Intersect(best.Concat(others)).Select(Copy)]);
    }

    private Message Copy(EtcdDataCopy copy)
    {
        string relation = copy.Relation switch
        {
            EtcdDataCopyRelation.History => "this cluster",
            EtcdDataCopyRelation.RolledBack => "discarded by a restore",
            EtcdDataCopyRelation.AfterBreak when _facts?.Membership.IsSplit == true => "diverged from this cluster",
            EtcdDataCopyRelation.AfterBreak => "from after the loss",
            EtcdDataCopyRelation.OtherTimeline => "from another restore",
            EtcdDataCopyRelation.OtherCluster => "another cluster",
            _ => "origin unknown",
        };
        string?[] facts = copy.Revision is not { } revision ? [] :
        [
            $"revision {revision}",
            copy.Keys is { } keys ? Plural.Of(keys, "key") : null,
            copy.Time is { } time ? $"{ReportText.Moment(time)} UTC" : null,
            relation,
        ];
        string? integrity = copy.Integrity == EtcdDataCopyIntegrity.Unknown ? null : copy.Integrity.ToString().ToLowerInvariant();
        integrity = copy.Damage.Length > 0 ? $"{integrity} ({copy.Damage})" : integrity;
        string? reason = copy.Reason.Length > 0 && (isComplete || copy.Integrity <= EtcdDataCopyIntegrity.Damaged) ? copy.Reason : null;
        string place = copy.Member is null ? Path.GetFileName(copy.Path) : $"{copy.Path} on {copy.Member}";
        Message line =
            $"{place}: {string.Join(", ", facts.Append(integrity).Append(reason).OfType<string>().DefaultIfEmpty("unreadable"))}";
        bool showsAction = isComplete && copy is { Relation: not EtcdDataCopyRelation.History, Action: { } own }
            && cluster.NextSteps.All(step => step.Command != own.Command);
        return showsAction ? Message.Join(line, StepText.Describe(copy.Action!)) : line;
    }

    private Message[] ObjectRisks()
    {
        // Many objects of one type must not crowd out the other types.
        IReadOnlyList<EtcdObjectRisk> all = cluster.ObjectRisks;
        HashSet<EtcdObjectRisk> shown =
            [.. all.Take(MaxObjects), .. all.DistinctBy(risk => (risk.ResourceType, risk.State)).Take(MaxObjects)];
        shown.UnionWith(Optional([.. all.Except(shown)], "object at risk", "objects at risk"));
        return Section("Objects", [.. all.Where(shown.Contains).Select(risk => (Message)$"{risk} {Verb(risk.State)}: {risk.Reason}")]);

        static string Verb(EtcdObjectRiskState state) => state switch
        {
            EtcdObjectRiskState.WouldBeDeleted => "would be deleted",
            EtcdObjectRiskState.Missing => "is missing",
            _ => "may be deleted",
        };
    }

    private IEnumerable<Message> Steps()
    {
        EtcdAction[] blocked = [.. BlockedOf(_problems).DistinctBy(step => (step.Task, step.Blocker))];
        EtcdAction[] inTheWay = [.. BlockedOf(_problems.Where(NeedsBlocker)).DistinctBy(step => step.Blocker)];
        IEnumerable<EtcdAction> otherBlocked =
            Optional([.. blocked.ExceptBy(inTheWay.Select(s => (s.Task, s.Blocker)), s => (s.Task, s.Blocker))], "blocked step");
        return
        [
            .. Section("Fix", [.. StepText.ToTree(Fixes)]),
            .. Section("Blocked", [.. inTheWay.Concat(otherBlocked).Select(StepText.Describe)]),
            .. Section("Later", [.. StepText.ToTree(Optional(Later, "later step")), .. isComplete ? [] : WayOut().Select(WithoutCommands)]),
            .. Section("Runbook", [.. _problems.Where(f => f.Actions.Count > 0).Take(1).Select(f => $"Get-Help {f.Runbook}")]),
        ];

        static IEnumerable<EtcdAction> BlockedOf(IEnumerable<EtcdFinding> findings)
            => findings.SelectMany(finding => finding.Actions).Where(step => step.Timing == EtcdActionTiming.Blocked);

        // The steps of a symptom are the way out if its cause cannot be fixed. Their blocker matters if there is no other way out.
        bool NeedsBlocker(EtcdFinding finding) => finding.CausedBy is null
            ? finding.Severity == EtcdFindingSeverity.Critical || finding.Actions.All(step => step.Timing != EtcdActionTiming.Now)
            : cluster.NextSteps.All(step => step.Timing == EtcdActionTiming.Now);
    }

    // The one step for later that the short view shows.
    private IEnumerable<EtcdAction> WayOut() => Later
        .Where(step => (step.Condition & (EtcdActionCondition.CauseRemains | EtcdActionCondition.ProblemPersists)) != 0)
        .OrderBy(step => step.Kind is EtcdActionKind.Start or EtcdActionKind.Inspect).Take(1);

    private static Message WithoutCommands(EtcdAction step) => StepText.Describe(
        step with { Task = step.Task.Summary("").TrimEnd(), Details = Message.Empty, CommandLine = null, Sequel = Message.Empty });

    private IEnumerable<Message> Notes()
    {
        ILookup<bool, EtcdFinding> isSkipped = cluster.Findings.Where(finding => !finding.IsProblem)
            .ToLookup(finding => finding.Severity == EtcdFindingSeverity.NotChecked || finding.Id == EtcdFindingId.CheckSkipped);

        // Nearly every healthy cluster has a check that does not apply. Counting it would teach the operator to ignore the last line.
        bool isRoutine = cluster.IsOk && !isComplete && _facts?.AreHostsSkipped != true;
        EtcdFinding[] skipped = [.. isSkipped[true].Where(finding => !isRoutine || finding.Id != EtcdFindingId.CheckSkipped)];
        return
        [
            .. Section("Note", [.. StatusSummary.Describe(isSkipped[false])]),
            .. Section("Release", [.. Optional(cluster.Advisories, "advisory", "advisories")]),
            .. Section("Skipped", [.. StatusSummary.Describe(Optional(skipped, "skipped check"))]),
        ];
    }

    // Returns the items for the complete view, and otherwise counts them.
    private IReadOnlyList<T> Optional<T>(IReadOnlyList<T> items, string noun, string? plural = null)
    {
        if (isComplete || items.Count == 0)
        {
            return items;
        }

        _leftOut.Add($"{items.Count} {(items.Count == 1 ? noun : plural ?? noun + "s")}");
        return [];
    }

    private static Message[] Section(string label, Message[] items) => items switch
    {
        [] => [],
        [var only] => [only.Labeled(label, LabelWidth)],
        _ => [Message.Join(items.Select(item => item.Labeled("-", 2))).Labeled(label, LabelWidth)],
    };

    private string AddressOf(EtcdMember member) => (_facts?.ReplacementOf(member) ?? member).Address;

    private string AddressOf(EtcdQuorumMember entry, EtcdQuorum quorum)
    {
        if (entry.Member is not { } member)
        {
            return string.Join(", ", entry.PeerUrls.Select(url => MemberUrl.Parse(url)?.Host ?? url));
        }

        bool matchesTopology = entry.PeerUrls.Count == 0 || MemberListRule.Find(quorum, member) == entry;
        return matchesTopology ? AddressOf(member) : string.Join(", ", entry.PeerUrls);
    }

    private IEnumerable<string[]> Figures()
    {
        if (cluster is { DbSize: { } size, DbSizeQuota: { } quota })
        {
            yield return ["Database:", $"{EtcdHealthText.Size(size)} of {EtcdHealthText.Size(quota)}"];
        }

        if (cluster.ApiServers.Count > 0)
        {
            yield return ["API servers:", string.Join(", ", cluster.ApiServers)];
        }

        if (cluster.CertificateNotAfter is { } expiry)
        {
            yield return ["First certificate expiry:", ReportText.Day(expiry)];
        }

        if (DescribeLastBackup() is { } backup)
        {
            yield return ["Last backup:", backup];
        }
    }

    // Returns null if no place was searched.
    private string? DescribeLastBackup()
    {
        if (cluster.LastBackup is { } time)
        {
            string when = $"{ReportText.Moment(time)} UTC ({LogQuote.Ago(cluster.Time - time)})";
            EtcdMember? host = _facts is null ? null : OwnBackups.Everywhere(_facts).First(backup => backup.Time == time).Host;
            return host is null ? when : $"{when} on {host}";
        }

        if (_facts is null or { Hosts.Count: 0, Backups: null })
        {
            return null;
        }

        return IsUsedWithoutBackup ? "none known, although Kubernetes uses the cluster" : "none known";
    }

    // If the cluster has a problem, its steps come first, and may block this command.
    private IEnumerable<Message> FirstBackupCommand()
    {
        if (IsUsedWithoutBackup && cluster is { IsOk: true, StagingPath: { } staging } && _facts!.Hosts.Count > 0)
        {
            yield return "  To schedule backups, run:" + CommandText.WithStaging(cluster.Topology, staging, "Register-EtcdBackupSchedule");
        }
    }

    private static IEnumerable<string> Columns(string[][] rows) => rows.Select(
        row => string.Join("  ", row.Select((cell, column) => cell.PadRight(rows.Max(other => other[column].Length)))).TrimEnd());
}
