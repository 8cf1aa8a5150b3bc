using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Makes one finding, with one procedure, of the same fault on several hosts.</summary>
internal static class FindingMerge
{
    /// <summary>Symptoms stay apart, because each may have another cause.</summary>
    public static IEnumerable<Finding> Of(IEnumerable<Finding> findings) =>
        from finding in findings
        let fault = finding.Members is [var host] && !finding.IsSymptom ? Naming(finding.Evidence, host, "*") : (object)finding
        group finding by (finding.Id, finding.Severity, finding.Stops.Count > 0 && finding.Members.Count > 0 ? "" : fault) into same
        select same.Count() == 1 ? same.First() : Merge([.. same]);

    private static Finding Merge(Finding[] same)
    {
        IGrouping<string, string>[] evidence =
            [.. same.GroupBy(finding => finding.Evidence, finding => string.Join(", ", finding.Members))];
        return same[0] with
        {
            Members = [.. same.SelectMany(finding => finding.Members).Distinct()],
            Stops = [.. same.SelectMany(finding => finding.Stops).Distinct()],
            Evidence = evidence.Length == 1
                ? evidence[0].Key
                : string.Join("; ", evidence.Select(hosts => $"{hosts.Key} ({string.Join(", ", hosts.Distinct())})")),
            Steps = [.. same.SelectMany(finding => finding.Steps).GroupBy(KeyOf).Select(Merge).OrderBy(step => step.DataLoss.Length > 0)],
        };
    }

    // A membership change takes one member at a time.
    private static object KeyOf(Proposal step)
        => step is { Members: [var member], Request: not MembershipRequest, DataLoss: "", Arguments: [] }
        ? (step.Cmdlet, step.Helps, step.Blocker, string.Concat(step.Conditions.Select(StepText.Of)), Naming(step.Description, member, "*"))
        : step;

    private static Proposal Merge(IEnumerable<Proposal> same)
    {
        Proposal first = same.First();
        EtcdMember[] members = [.. same.SelectMany(step => step.Members).Distinct()];
        return members.Length == first.Members.Count ? first : first with
        {
            Members = members,
            Description = Naming(first.Description, first.Members[0], Proposals.Names(members)),
            Request = first.Request is null ? null : first.Request with { Targets = members },
        };
    }

    // Commands stay as they are, so steps whose commands name their host do not merge.
    private static Message Naming(Message text, EtcdMember member, string names)
        => text.WithProse((line, _) => Naming(line, member.Name, names));

    private static string Naming(string text, string host, string names)
        => Regex.Replace(text, $@"(?<![\w/.-]){Regex.Escape(host)}(?![\w/-]|\.\w)", _ => names);
}
