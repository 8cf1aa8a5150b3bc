using System.Management.Automation;
using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>Chooses the operator's steps until the rescue ends, and has the result of each step checked.</summary>
internal sealed partial class RescueRun(RescueCase row, GroundTruth truth, Operator rescuer, Judge judge, Transcript transcript)
{
    private const int MaxSteps = 10;

    private readonly List<AdvisedStep> _tried = [];

    // How long the operator waits before a problem counts as persistent. The steps for a firewall and an API server name a minute.
    private int PatienceSeconds => row.Fault == Fault.OnHost ? 60 : 15;

    public void FollowAdvice()
    {
        if (row.Cause is { } cause)
        {
            RequireFirstFinding(cause);
        }

        for (int count = 0; count < MaxSteps; count++)
        {
            EtcdClusterStatus status = LabClock.Poll(PatienceSeconds, rescuer.ReadStatus, NeedsNoWaiting);
            rescuer.RecordStatus();
            if (!Problems(status).Any())
            {
                judge.RequireRescued();
                return;
            }

            AdvisedStep? step = Choose(status, hasWaited: false);
            if (step is null && SaysTruthfullyThatNoDataIsLeft(status))
            {
                transcript.Add("No data is left, and the status says so.");
                return;
            }

            step ??= Choose(status, hasWaited: true);
            if (step is null)
            {
                AdvisedStep? repeated = Applicable(status, hasWaited: true).FirstOrDefault();
                Assert.Fail(repeated is null ? $"No step applies: {status.Reason}" : $"A step came back unchanged: {repeated}");
            }

            Perform(step, status);
        }

        Assert.Fail($"The cluster still has problems after {MaxSteps} steps.");
    }

    // A small cluster has no fault tolerance, and the operator came without a backup of the module. Neither needs a rescue.
    private static IEnumerable<EtcdFinding> Problems(EtcdClusterStatus status) => status.Findings.Where(finding => finding is
    {
        IsProblem: true,
        Id: not (EtcdFindingId.NoFaultTolerance or EtcdFindingId.BackupMissing or EtcdFindingId.BackupUnverified),
    });

    [GeneratedRegex(@"no (\w+ )?member has (\w+ ){0,2}data", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex NoMemberHasData();

    private void RequireFirstFinding(EtcdFindingId cause)
    {
        EtcdFinding first = rescuer.ReadStatus().Findings[0];
        rescuer.RecordStatus();
        Assert.Equal(cause, first.Id);
        if (row.HostFault?.ByHand is var (words, script))
        {
            Assert.Contains(words, first.Actions[0].Description, StringComparison.Ordinal);
            rescuer.DoByHand(first.Actions[0], script);
        }
    }

    private bool NeedsNoWaiting(EtcdClusterStatus status)
        => !Problems(status).Any() || Choose(status, hasWaited: false) is not null || SaysTruthfullyThatNoDataIsLeft(status);

    private bool SaysTruthfullyThatNoDataIsLeft(EtcdClusterStatus status)
        => truth.DesiredKeys.Count == 0 && NoMemberHasData().IsMatch($"{status.Reason} {string.Join(' ', status.NextSteps)}");

    private IEnumerable<AdvisedStep> Applicable(EtcdClusterStatus status, bool hasWaited)
    {
        HashSet<string> ofProblems = [.. Problems(status).SelectMany(f => f.Actions).Select(action => new AdvisedStep(action).Text)];
        return status.NextSteps.Select(action => new AdvisedStep(action))
            .Where(step => ofProblems.Contains(step.Text) && step.CanBePerformed && (row.Snapshot || !step.NeedsSnapshot))
            .Where(step => truth.Holds(step, status.Topology, hasWaited));
    }

    // A step that was tried may come back only if a later step says what to do when the problem persists.
    private AdvisedStep? Choose(EtcdClusterStatus status, bool hasWaited)
    {
        AdvisedStep[] steps = [.. Applicable(status, hasWaited)];
        return steps is [var first, ..] && !WasTried(first) ? first : steps.FirstOrDefault(step => step.IsLastResort && !WasTried(step));
    }

    private bool WasTried(AdvisedStep step) => _tried.Exists(tried => tried.Text == step.Text);

    private void Perform(AdvisedStep step, EtcdClusterStatus status)
    {
        int clustersBefore = judge.CountClusters();
        ErrorRecord? error = rescuer.Perform(step, status.Topology);
        judge.RequireNoSplit(step, clustersBefore);
        if (error is not null)
        {
            bool hasStarted = error.Exception is EtcdHaException { Operation: not null }
                && !error.ToString().Contains("Nothing was changed", StringComparison.Ordinal);
            Assert.True(hasStarted, $"An advised command was refused: {error}");

            // The module may try to start a member before it knows that the data is damaged.
            bool hasFallback = Applicable(status, hasWaited: true).Any(other => other.IsLastResort && other.Text != step.Text);
            Assert.True(hasFallback && !step.IsRestore && !step.IsRepair, $"An advised command failed: {error}");
        }

        // After a change to the hosts, the same refresh is a new step.
        if (!step.IsImport)
        {
            _tried.RemoveAll(tried => tried.IsImport);
        }

        _tried.Add(step);
    }
}
