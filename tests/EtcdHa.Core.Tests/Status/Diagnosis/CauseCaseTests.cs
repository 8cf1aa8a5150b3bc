using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

public sealed class CauseCaseTests
{
    private const int RecordingAttempts = 20;

    public static TheoryData<string> Recordings => [.. CauseCases.Recorded.Select(one => one.Recording)];

    [Theory]
    [MemberData(nameof(Recordings))]
    public void The_search_finds_only_the_fault_that_the_hosts_had(string recording)
    {
        CauseCase one = CaseOf(recording);

        FoundCauses found = RecordedAnswers.Load(recording).Replay(one.Cluster());

        Assert.Equal([one.Cause], found.Causes.Select(cause => cause.Id).Distinct());
    }

    [Fact]
    public void A_running_member_whose_new_address_is_unknown_is_not_taken_for_one_that_has_moved()
    {
        StatusFacts facts = CauseCases.All["cause: missing address"]();
        facts = facts with { Causes = facts.Causes with { Causes = [.. facts.Causes.Causes.Select(c => c with { NewAddress = null })] } };
        facts = FactEdits.WithLastHost(
            facts, host => host with { Etcd = FactEdits.WithManifest(host.Etcd, "--listen-peer-urls=", "--listen-metrics-urls=") });

        EtcdFinding finding = ClusterStatus.Of(facts).Findings.Single(one => one.Id == EtcdFindingId.AddressMissing);

        Assert.DoesNotContain(finding.Actions, action => action.Kind == EtcdActionKind.Refresh);
        Assert.Contains(finding.Actions, action => action.Condition.HasFlag(EtcdActionCondition.ChangeIsUnwanted));
    }

    [Fact]
    public void Without_the_database_the_log_shows_that_etcd_is_older_than_its_data()
    {
        CauseCase one = CaseOf("image-older-than-the-data");

        FoundCauses found = RecordedAnswers.Load(one.Recording)
            .Replay(one.Cluster().WithHosts(host => host with { Database = host.Summary with { Minor = null } }));

        Wording.Mentions(Assert.Single(found.Causes).Remedy, "3.5", "kubeadm");
    }

    [Fact]
    public void Without_the_log_the_database_shows_that_etcd_is_older_than_its_data()
    {
        CauseCase one = CaseOf("image-older-than-the-data");
        RecordedAnswers answers = RecordedAnswers.Load(one.Recording).Replacing("determined cluster version", "expected");

        FoundCauses found = answers.Replay(one.Cluster());
        FoundCauses withNeither = answers.Replay(one.Cluster().WithHosts(host => host with { Database = new NotRequested() }));

        Assert.Contains(found.Causes, cause => cause.Id == EtcdFindingId.EtcdOlderThanData);
        Assert.DoesNotContain(withNeither.Causes, cause => cause.Id == EtcdFindingId.EtcdOlderThanData);
    }

    [Fact]
    public void An_error_of_the_kubelet_that_starts_on_its_second_line_is_quoted()
    {
        CauseCase one = CaseOf("crashing-kubelet");

        FoundCauses found = RecordedAnswers.Load(one.Recording).Replay(one.Cluster());

        Wording.Mentions(Assert.Single(found.Causes).Evidence, "/etc/kubernetes/kubelet-etcd.yaml");
    }

    /// <summary>tests/Lab/record-causes runs this after it has injected a fault. The fault may take a while to show.</summary>
    [Fact(Explicit = true)]
    public async Task Record()
    {
        string recording = Environment.GetEnvironmentVariable("ETCDHA_RECORDING")!;
        if (ApiServerCases.Recorded.TryGetValue(recording, out EtcdFindingId? fault))
        {
            await RecordApiServerAsync(recording, fault);
            return;
        }

        CauseCase one = CaseOf(recording);
        IReadOnlyList<HostCause> causes = [];
        for (int attempt = 0; attempt < RecordingAttempts; attempt++)
        {
            RecordedAnswers answers = await RecordedAnswers.RecordAsync(one.Cluster());
            answers.Save(one.Recording);
            causes = answers.Replay(one.Cluster()).Causes;
            if (causes.Count > 0 && causes.All(cause => cause.Id == one.Cause))
            {
                return;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        }

        Assert.Fail($"Expected only {one.Cause}, but found: {string.Join("; ", causes.Select(cause => $"{cause.Id}: {cause.Evidence}"))}");
    }

    private static async Task RecordApiServerAsync(string recording, EtcdFindingId? fault)
    {
        for (int attempt = 0; attempt < RecordingAttempts; attempt++)
        {
            RecordedAnswers answers = await RecordedAnswers.RecordApiServerAsync();
            answers.Save(recording);
            if (answers.ReplayApiServer().Faults.SingleOrDefault()?.Id == fault)
            {
                return;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        }

        Assert.Fail($"Expected {fault}.");
    }

    private static CauseCase CaseOf(string? recording) => CauseCases.Recorded.Single(one => one.Recording == recording);
}
