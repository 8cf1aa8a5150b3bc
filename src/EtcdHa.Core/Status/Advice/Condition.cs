namespace EtcdHa.Core.Status.Advice;

/// <summary>Something that EtcdHa cannot observe, and that the operator can answer. <see cref="Questions"/> has all of them.</summary>
internal sealed class Question(EtcdActionCondition answer, string? wording)
{
    /// <summary>What a script sees in <see cref="EtcdAction.Condition"/>.</summary>
    public EtcdActionCondition Answer => answer;

    /// <summary>The words after "If", with a place for each subject; null if the step implies them. Only the view reads this.</summary>
    public string? Wording => wording;

    public static implicit operator Condition(Question question) => question.About();

    public Condition About(params IEnumerable<object?> subjects) => new(this, [.. subjects.Select(subject => $"{subject}")]);
}

/// <summary>A question about certain members, hosts or data. A step applies only if the operator's answer is yes.</summary>
internal sealed record Condition(Question Question, IReadOnlyList<string> Subjects)
{
    /// <summary>Whether the condition says that other steps have failed.</summary>
    public bool Postpones => Question.Answer is EtcdActionCondition.ProblemPersists or EtcdActionCondition.CauseRemains;

    public bool Equals(Condition? other) => Question == other?.Question && Subjects.SequenceEqual(other.Subjects);

    public override int GetHashCode() => Question.GetHashCode();
}

/// <summary>The conditions of a step, compared without regard to their order.</summary>
internal sealed record ConditionSet(IReadOnlyList<Condition> Conditions)
{
    public bool Equals(ConditionSet? other) => other is not null && Conditions.ToHashSet().SetEquals(other.Conditions);

    public override int GetHashCode() => Conditions.Count;
}
