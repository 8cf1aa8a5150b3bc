using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using EtcdHa.Core.Status.Advice;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// Writes what a status decides, without its sentences: the state, each finding with its steps, and the copies of the data.
/// A step starts with its place among the next steps, or with a dash if it is not one of them. Below it are its commands. A shell command
/// starts with its <see cref="Effect"/> in brackets. A step without a command is a manual task, or is blocked.
/// </summary>
internal sealed partial class StatusDecisions(EtcdClusterStatus status)
{
    // A question has no name but that of its field.
    private static readonly Dictionary<Question, string> QuestionNames = typeof(Questions)
        .GetFields(BindingFlags.Public | BindingFlags.Static).ToDictionary(one => (Question)one.GetValue(null)!, one => one.Name);

    private readonly HashSet<string> _hosts =
    [
        .. status.Topology.Members.Select(member => member.Name),
        .. status.Findings.SelectMany(finding => finding.Members),
        .. status.ApiServers.Select(state => state.Split(':')[0]),
    ];

    public override string ToString()
    {
        List<string> lines = [$"{status.State}, {status.Healthy}/{status.Voters} healthy"];
        HashSet<object?> written = [];
        EtcdFinding[] notes = [.. status.Findings.Where(finding => !finding.IsProblem && finding.Actions.Count == 0)];
        foreach (EtcdFinding finding in status.Findings.Where(finding => !notes.Contains(finding)))
        {
            lines.Add(Describe(finding) + (finding.Actions.Count > 0 ? $", {finding.Runbook}" : ""));
            foreach (EtcdAction step in finding.Actions)
            {
                bool isNew = written.Add(step.Key);
                lines.Add($"  {Describe(step)}{(isNew ? "" : ", as above")}");
                lines.AddRange(isNew ? Commands(step).Select(command => "      " + command) : []);
            }
        }

        lines.AddRange(Row("notes", Counted(notes.Select(Describe))));
        lines.AddRange(Row("copies", Copies()));
        lines.AddRange(Row("objects", Counted(status.ObjectRisks.Select(risk => $"{risk.State} {risk.ResourceType}"))));
        return string.Join('\n', lines);
    }

    private static string Describe(EtcdFinding finding) => Words(
        $"{finding.Severity} {finding.Id}",
        string.Join(',', finding.Members),
        finding.IsCause ? "(cause)" : "",
        finding.CausedBy is { } cause ? $"(from {cause})" : "");

    private string Describe(EtcdAction step)
    {
        int place = status.NextSteps.ToList().FindIndex(next => ReferenceEquals(next, step)) + 1;
        string conditions = string.Join(" & ", ConditionsIn(step.Key).Single().Conditions.Select(Describe));
        return Words(
            place == 0 ? "-" : $"{place}",
            step.Timing.ToString().ToLowerInvariant(),
            step.Kind.ToString(),
            string.Join(',', step.Members),
            step.DataLoss.Length > 0 ? "(loses data)" : "",
            conditions.Length > 0 ? $"if {conditions}" : "");
    }

    // Some subjects are phrases, such as "the data of infra0 (revision 200)". Only their names, paths and numbers count.
    private string Describe(Condition condition)
    {
        string[] values = [.. condition.Subjects.SelectMany(TokensIn).Where(token => _hosts.Contains(token) || Value().IsMatch(token))];
        return QuestionNames[condition.Question] + (values.Length == 0 ? "" : $"({string.Join(',', values)})");
    }

    // An action has its conditions as values only in its key, which is a nest of tuples.
    private static IEnumerable<ConditionSet> ConditionsIn(object? key) => key switch
    {
        ConditionSet conditions => [conditions],
        ITuple tuple => Enumerable.Range(0, tuple.Length).SelectMany(index => ConditionsIn(tuple[index])),
        _ => [],
    };

    private IEnumerable<string> Commands(EtcdAction step) =>
    [
        .. Commands(step, Message.Join(step.Task, step.Details, step.CommandLine ?? Message.Empty)),
        .. Commands(step, step.Sequel).Select(command => "then " + command),
    ];

    // Only the sentence before a shell command says where it runs. The hosts in that sentence appear if they are not the step's members.
    private IEnumerable<string> Commands(EtcdAction step, Message message)
    {
        string[] hosts = [];
        foreach (MessageLine line in message.Lines)
        {
            if (line.Command is null)
            {
                hosts = [.. TokensIn(line.Prose.Split(". ")[^1]).Where(_hosts.Contains).Distinct().Order(StringComparer.Ordinal)];
                continue;
            }

            string text = Echo().Replace(Placeholder().Replace(line.Command.Text, "<?>"), "echo <text>");
            if (line.Command.Effects is { } effects)
            {
                bool isElsewhere = hosts.Length > 0 && !hosts.ToHashSet().SetEquals(step.Members);
                yield return Words($"[{effects}]", isElsewhere ? $"@{string.Join(',', hosts)}" : "", text);
            }
            else
            {
                yield return text.Replace($" '{status.Topology.Path}'", " $topology", StringComparison.Ordinal);
            }
        }
    }

    // Neighbors that differ only in their place share their description.
    private IEnumerable<string> Copies()
    {
        IReadOnlyList<EtcdDataCopy> copies = status.Copies;
        List<string> places = [];
        for (int index = 0; index < copies.Count; index++)
        {
            EtcdDataCopy copy = copies[index];
            places.Add(copy.Member is not null && copy.Path == status.Topology.DataDir ? copy.Member : copy.ToString());
            if (index == copies.Count - 1 || Describe(copies[index + 1]) != Describe(copy))
            {
                yield return $"{string.Join(',', places)} {Describe(copy)}";
                places.Clear();
            }
        }
    }

    private static string Describe(EtcdDataCopy copy) => Words(
        copy.Revision is { } revision ? $"r{revision}" : "",
        $"{copy.Relation} {copy.Integrity}",
        copy.Action is { } use ? $"-> {use.Kind}" : "");

    private static IEnumerable<string> Counted(IEnumerable<string> items)
        => items.CountBy(item => item).Select(same => same.Value == 1 ? same.Key : $"{same.Key} x{same.Value}");

    private static string[] Row(string label, IEnumerable<string> items)
        => string.Join("; ", items) is { Length: > 0 } row ? [$"{label}: {row}"] : [];

    private static string Words(params string[] words) => string.Join(' ', words.Where(word => word.Length > 0));

    private static IEnumerable<string> TokensIn(string text) => Token().Matches(text).Select(match => match.Value);

    [GeneratedRegex(@"[\w/]([\w/.:-]*[\w/])?")]
    private static partial Regex Token();

    [GeneratedRegex(@"[\d/.]")]
    private static partial Regex Value();

    [GeneratedRegex(@"<[A-Za-z][\w '-]*>")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"echo ""[^""$]+\.""")]
    private static partial Regex Echo();
}
