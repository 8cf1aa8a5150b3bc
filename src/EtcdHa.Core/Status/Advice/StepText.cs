using System.Globalization;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Writes actions for an operator.</summary>
internal static class StepText
{
    /// <summary>Returns the words after "If"; null for a condition that its step implies.</summary>
    public static string? ToClause(Condition condition) => condition.Question.Wording is { } wording
        ? string.Format(CultureInfo.InvariantCulture, wording, [.. condition.Subjects])
        : null;

    /// <summary>Returns an action with its conditions, its loss, and its command or blocker.</summary>
    public static Message Describe(EtcdAction action)
    {
        if (action.Timing == EtcdActionTiming.Blocked)
        {
            return action.Task + $" Not possible now: {action.Blocker}.";
        }

        Message text = action.Task;
        if (action.DataLoss.Length > 0)
        {
            text += $" You lose {action.DataLoss}.";
        }

        if (!action.Details.IsEmpty)
        {
            text += " " + action.Details;
        }

        text += action.CommandLine ?? Message.Empty;
        if (!action.Sequel.IsEmpty)
        {
            text = Message.Join(text, action.Sequel);
        }

        int indent = action.Clauses.Count > 0 ? 2 : 0;
        return PutBelowConditions(action.Clauses, text.Labeled("", indent));
    }

    /// <summary>Returns the actions in their order. Neighbors that share conditions stand below them, so that they are read once.</summary>
    public static IEnumerable<Message> ToTree(IReadOnlyList<EtcdAction> actions)
    {
        int start = 0;
        while (start < actions.Count)
        {
            IEnumerable<EtcdAction> rest = actions.Skip(start);
            string? mostShared = actions[start].Clauses.MaxBy(clause => TakeWhileSharing(rest, clause).Count());
            EtcdAction[] group = [.. TakeWhileSharing(rest, mostShared)];
            if (group.Length < 2)
            {
                yield return Describe(actions[start]);
                start++;
                continue;
            }

            string[] shared = [.. group[0].Clauses.Where(clause => group.All(action => action.Clauses.Contains(clause)))];
            EtcdAction[] below = [.. group.Select(action => action with { Clauses = [.. action.Clauses.Except(shared)] })];
            yield return PutBelowConditions(shared, Message.Join(ToTree(below).Select(step => step.Labeled("-", 2))));
            start += group.Length;
        }
    }

    public static IEnumerable<Message> ToItems(IEnumerable<EtcdAction> actions) => ToTree([.. actions]).Select(step => step.AsItem());

    private static Message PutBelowConditions(IReadOnlyList<string> clauses, Message text)
    {
        List<Message> lines = [];
        for (int i = 0; i < clauses.Count; i++)
        {
            string start = i == 0 ? "If" : "and";
            string end = i == clauses.Count - 1 ? ":" : ",";
            lines.Add($"{start} {clauses[i]}{end}");
        }

        lines.Add(text);
        return Message.Join(lines);
    }

    private static IEnumerable<EtcdAction> TakeWhileSharing(IEnumerable<EtcdAction> actions, string? clause)
        => actions.TakeWhile(action => action.Clauses.Contains(clause));
}
