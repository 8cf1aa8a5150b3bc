using System.Globalization;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Writes actions for an operator.</summary>
internal static class StepText
{
    /// <summary>Returns the words after "If"; null for a condition that its step implies.</summary>
    public static string? Of(Condition condition)
        => condition.Question.Wording is { } wording ? string.Format(CultureInfo.InvariantCulture, wording, [.. condition.Subjects]) : null;

    /// <summary>Returns an action with its conditions, its loss, and its command or blocker.</summary>
    public static Message Of(EtcdAction action)
    {
        if (action.Timing == EtcdActionTiming.Blocked)
        {
            return action.Task + $" Not possible now: {action.Blocker}.";
        }

        // The loss comes before any command.
        Message text = action switch
        {
            { DataLoss: "" } => action.Instructions,
            { Task.HasCommands: true } => $"You lose {action.DataLoss}. " + action.Instructions,
            _ => action.Instructions + $" You lose {action.DataLoss}.",
        };
        text += action.CommandLine ?? Message.Empty;
        return action.Sequel.IsEmpty ? text : Message.Join(text, action.Sequel);
    }

    /// <summary>Returns the actions in their order. Neighbors that share a condition stand below it, so that it is read once.</summary>
    public static IEnumerable<Message> Tree(IReadOnlyList<EtcdAction> actions)
    {
        for (int start = 0; start < actions.Count;)
        {
            IEnumerable<EtcdAction> rest = actions.Skip(start);
            string? clause = actions[start].Clauses.MaxBy(own => Sharing(rest, own).Count());
            EtcdAction[] below =
                [.. Sharing(rest, clause).Select(a => a with { Clauses = [.. a.Clauses.Where(other => other != clause)] })];
            yield return below.Length < 2
                ? Of(actions[start])
                : Message.Join([$"If {clause}:", .. Tree(below).Select(step => step.Labeled("-", 2))]);
            start += Math.Max(1, below.Length);
        }
    }

    public static IEnumerable<Message> Items(IEnumerable<EtcdAction> actions) => Tree([.. actions]).Select(step => step.AsItem());

    private static IEnumerable<EtcdAction> Sharing(IEnumerable<EtcdAction> actions, string? clause)
        => actions.TakeWhile(action => action.Clauses.Contains(clause));
}
