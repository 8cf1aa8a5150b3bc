using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// Approved/CasebookGuardTests.txt has the verdict on each of the <see cref="GuardProbes"/> in each case: the ID of the error that refuses
/// it, "not ready", or "allowed". A line lists the requests with one verdict, and the commonest verdict comes last. <c>Stop(*)</c> stands
/// for each member in turn. A switch, as in <c>Stop+MayLoseQuorum</c>, appears only where it changes the verdict.
/// </summary>
public sealed class CasebookGuardTests
{
    public static TheoryData<string> Cases => [.. Casebook.Cases.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_verdicts_in(string name)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The cases have Unix paths.");
        StatusFacts facts = Casebook.Cases[name]();

        Outcome[] outcomes = [.. GuardProbes.For(facts).SelectMany(probe => Outcomes(facts, probe))];

        Wording.Approve(string.Join('\n', Lines(outcomes, [.. facts.Topology.Members.Select(member => member.Name)])));
    }

    [Fact]
    public void Every_approved_entry_has_a_case() => Wording.RequireNoOtherEntries(nameof(The_verdicts_in), Casebook.Cases.Keys);

    [Fact]
    public void Every_operation_and_every_type_of_request_has_a_probe()
    {
        ChangeRequest[] probed = [.. GuardProbes.For(Casebook.Cases["healthy: three members"]()).Select(probe => probe.Request)];
        IEnumerable<Type> types = typeof(ChangeRequest).Assembly.GetTypes()
            .Where(type => type.IsAssignableTo(typeof(ChangeRequest)) && !type.IsAbstract);

        Assert.Empty(Enum.GetValues<ClusterOperation>().Except(probed.Select(request => request.Operation)));
        Assert.Empty(types.Except(probed.Select(request => request.GetType())));
    }

    // The only place that gives a case's facts to a guard.
    private static string Verdict(StatusFacts facts, ChangeRequest request)
    {
        if (request.Refusal(facts) is { } refusal)
        {
            return refusal.Id.ToString();
        }

        return StepCheck.WhyNotReady(facts, request) is null ? "allowed" : "not ready";
    }

    private static List<Outcome> Outcomes(StatusFacts facts, GuardProbe probe)
    {
        Outcome plain = new(probe.Name, probe.Subject, Verdict(facts, probe.Request));
        List<Outcome> outcomes = [plain, .. probe.Switches.Select(one => With(one)).Where(outcome => outcome.Verdict != plain.Verdict)];

        // One refusal can hide another, so that only several switches together have an effect.
        if (probe.Switches.Length > 1 && With(probe.Switches) is var all && outcomes.All(outcome => outcome.Verdict != all.Verdict))
        {
            outcomes.Add(all);
        }

        return outcomes;

        Outcome With(params GuardSwitch[] switches) => new(
            string.Join('+', switches.Select(one => one.Name).Prepend(probe.Name)),
            probe.Subject,
            Verdict(facts, switches.Aggregate(probe.Request, (request, one) => one.Set(request))),
            HasSwitch: true);
    }

    private static IEnumerable<string> Lines(Outcome[] outcomes, string[] members)
    {
        string commonest = outcomes.Where(outcome => !outcome.HasSwitch).CountBy(outcome => outcome.Verdict).MaxBy(same => same.Value).Key;
        return outcomes.Where(outcome => outcome.HasSwitch || outcome.Verdict != commonest)
            .GroupBy(outcome => outcome.Verdict)
            .OrderBy(same => same.Key, StringComparer.Ordinal)
            .Select(same => $"{same.Key}: {string.Join(' ', same.GroupBy(one => one.Name, one => one.Subject).Select(Label))}")
            .Append($"all others: {commonest}");

        string Label(IGrouping<string, string?> request)
        {
            string[] subjects = [.. request.OfType<string>()];
            if (subjects.Length == 0)
            {
                return request.Key;
            }

            return $"{request.Key}({(subjects.SequenceEqual(members) ? "*" : string.Join(',', subjects))})";
        }
    }

    private sealed record Outcome(string Name, string? Subject, string Verdict, bool HasSwitch = false);
}
