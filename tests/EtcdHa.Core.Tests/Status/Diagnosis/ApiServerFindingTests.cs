using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using static EtcdHa.Core.Tests.Status.Diagnosis.ApiServerCases;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

public sealed class ApiServerFindingTests
{
    private const int LongAgo = 800;

    public static TheoryData<string> Recordings => [.. Recorded.Keys];

    [Theory]
    [MemberData(nameof(Recordings))]
    public void The_search_finds_only_the_fault_that_the_host_had(string recording)
        => Assert.Equal(Recorded[recording], Replay(recording).Faults.SingleOrDefault()?.Id);

    // kubernetes/kubernetes#61815.
    [Fact]
    public void A_missing_image_is_the_cause_during_the_recovery_and_the_earlier_container_is_not_quoted()
    {
        ApiServerPod pod = Replay("api-server-missing-image");

        EtcdFinding[] problems = ProblemsOf(AfterEtcd(10, Of(pod)));

        Wording.Mentions(pod.LastErrors, "Error creating leases");
        Assert.Equal(
            [(ImageNotPulled, null), (ApiServerNotReady, (EtcdFindingId?)ImageNotPulled)], problems.Select(f => (f.Id, f.CausedBy)));
        Assert.DoesNotContain(problems, finding => finding.Evidence.Contains("leases", StringComparison.Ordinal));
        Assert.False(StartsWithWaiting(problems));
    }

    [Theory]
    [InlineData(30, 9000, true)]
    [InlineData(30, null, true)]
    [InlineData(LongAgo, 30, true)]
    [InlineData(130, 9000, false)]
    [InlineData(130, null, false)]
    [InlineData(LongAgo, 130, false)]
    public void The_first_step_is_to_wait_for_two_minutes_after_etcd_or_the_API_server_has_started(int etcd, int? uptime, bool waits)
        => Assert.Equal(waits, StartsWithWaiting(ProblemsOf(AfterEtcd(etcd, Of(Up(ApiServerPod.Unknown, uptime))))));

    [Theory]
    [InlineData(LongAgo, 60, 50, 5, false)]
    [InlineData(LongAgo, 300, 40, 30, false)]
    [InlineData(60, 20, 15, null, false)]
    [InlineData(60, 90, 70, null, true)]
    [InlineData(200, 300, 280, 5, true)]
    [InlineData(LongAgo, 700, 10, 5, true)]
    public void A_start_that_has_failed_with_a_healthy_etcd_ends_the_recovery(int etcd, int started, int ended, int? uptime, bool waits)
        => Assert.Equal(waits, StartsWithWaiting(ProblemsOf(AfterEtcd(etcd, Of(Up(Exited(started, ended), uptime))))));

    [Fact]
    public void A_recorded_crash_loop_is_no_recovery()
        => Assert.False(StartsWithWaiting(ProblemsOf(AfterEtcd(100, Of(Replay("api-server-crash-loop"))))));

    // The previous process closes its port at once, but needs up to 30 seconds to exit.
    [Theory]
    [InlineData(10, true, true)]
    [InlineData(10, false, true)]
    [InlineData(130, true, false)]
    [InlineData(130, false, false)]
    [InlineData(-3600, false, false)]
    public void The_first_step_is_to_wait_for_two_minutes_after_the_manifest_was_written(int secondsAgo, bool hasOldProcess, bool waits)
    {
        const long Now = 1799069761;
        ApiServerPod pod = RecordedAnswers.Load("api-server-just-started").With("log-time", Now).With("manifest-time", Now - secondsAgo)
            .With("started", hasOldProcess ? Now - LongAgo : null).With("log-start", null).WithImage().ReplayApiServer();

        Assert.Equal(waits, StartsWithWaiting(ProblemsOf(Of(pod))));
    }

    // The kubelet ignores a manifest that is written again with the same content, so no start follows.
    [Theory]
    [InlineData(8)]
    [InlineData(2)]
    public void A_crash_loop_is_no_recovery_if_the_manifest_was_written_before_or_after_the_last_start(int secondsAgo)
    {
        const long Now = 1799069790;
        ApiServerPod pod = RecordedAnswers.Load("api-server-crash-loop").With("log-time", Now).With("manifest-time", Now - secondsAgo)
            .WithImage().ReplayApiServer();

        Assert.False(StartsWithWaiting(ProblemsOf(Of(pod))));
    }

    [Fact]
    public void The_return_of_a_member_that_the_API_server_does_not_use_is_no_recovery()
    {
        StatusFacts facts = Of(Up(ApiServerPod.Unknown, 9000));

        Assert.False(StartsWithWaiting(ProblemsOf(FactEdits.WithLastHost(facts, _ => AfterEtcd(10, facts).Hosts[^1]))));
    }

    [Theory]
    [InlineData(30, false, false)]
    [InlineData(30, true, false)]
    [InlineData(130, false, true)]
    public void A_refusal_by_a_new_API_server_is_no_lack_of_permissions(int uptime, bool hasCrashed, bool lacksPermissions)
    {
        ApiServerPod pod = Up(hasCrashed ? Exited(60, 50) : ApiServerPod.Unknown, uptime);

        EtcdFinding finding = Assert.Single(ProblemsOf(Of(pod, isForbidden: true)));

        Wording.Mentions(finding.Evidence, Refusal);
        Assert.Equal(lacksPermissions, finding.Evidence.Contains("no permissions", StringComparison.Ordinal));
    }

    [Fact]
    public void A_broken_link_is_shown_during_the_recovery()
    {
        EtcdFinding[] problems = ProblemsOf(AfterEtcd(10, Casebook.Cases["kubernetes: a closed client port"]()));

        Wording.Mentions(Assert.Single(problems).Evidence, "cannot connect");
    }

    [Fact]
    public void A_fault_of_a_host_with_a_member_and_an_API_server_is_reported_once()
    {
        ApiServerPod pod = Replay("api-server-stopped-runtime");
        StatusFacts facts = Of(pod);
        EtcdMember member = facts.Topology.Members[0];
        PodFault fault = pod.Faults[0];
        facts = facts with
        {
            ControlPlane = [facts.ControlPlane[0] with { Member = member }],
            Causes = new([new(fault.Id, member, fault.Evidence, fault.Effects, fault.Remedy, fault.Commands)], []),
        };

        Assert.Equal([RuntimeDown, ApiServerNotReady], ProblemsOf(facts).Select(finding => finding.Id));
    }

    private static ApiServerPod Up(ApiServerPod pod, int? seconds) => pod with { Uptime = seconds * TimeSpan.FromSeconds(1) };

    private static EtcdFinding[] ProblemsOf(StatusFacts facts)
        => [.. ClusterDiagnosis.Diagnose(facts).Where(finding => finding.IsProblem)];

    private static bool StartsWithWaiting(EtcdFinding[] problems)
        => Planner.NextSteps(problems).First().Description.StartsWith("Wait", StringComparison.Ordinal);
}
