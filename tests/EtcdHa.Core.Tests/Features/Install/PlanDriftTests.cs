using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Features.Install;

public sealed class PlanDriftTests
{
    private const string Restart = "etcd on infra0 restarts; 4 of 5 stay healthy, quorum 3";

    private static EtcdMember Member { get; } = Samples.Guide().Members[0];

    private static EtcdPlan Now { get; } = new()
    {
        Topology = Samples.Guide(),
        StagingPath = "/staging",
        CreatedAt = DateTimeOffset.UnixEpoch,
        KeepsQuorum = true,
        Hosts = [new EtcdPlanHost { Member = Member, HostName = "ubuntu@10.0.0.6", IsEtcdRunning = true }],
        Steps =
        [
            new EtcdPlanStep
            {
                Number = 1, Component = EtcdComponent.StaticPod, Member = Member, HostName = "ubuntu@10.0.0.6", Action = "Place file",
                Target = MemberItems.ManifestPath, Change = EtcdChange.Updated, Reason = "content differs",
                Before = new() { Sha256 = "aa" },
                After = new() { Sha256 = "bb" },
                Diff = "-a\n+b\n",
                RestartsEtcd = true,
                QuorumEffect = Restart,
            },
        ],
    };

    [Fact]
    public void Fewer_steps_and_another_number_of_healthy_members_are_no_drift()
    {
        PlanDrift.ThrowIfDrifted(Now, Now);
        PlanDrift.ThrowIfDrifted(With(s => s with { QuorumEffect = "etcd on infra0 restarts; 3 of 5 stay healthy, quorum 3" }), Now);
        PlanDrift.ThrowIfDrifted(Now, Now with { Steps = [] });
    }

    [Fact]
    public void A_step_that_the_confirmed_plan_does_not_show_is_drift()
    {
        EtcdPlan[] edited =
        [
            Now with { Steps = [] },
            With(s => s with { Before = null }),
            With(s => s with { RestartsEtcd = false }),
            With(s => s with { After = new() }),
            With(s => s with { HostName = "ubuntu@10.0.0.9" }),
        ];
        Assert.All(edited, plan => Assert.Throws<EtcdPlanException>(() => PlanDrift.ThrowIfDrifted(plan, Now)));
    }

    [Fact]
    public void The_text_of_a_plan_shows_the_settings_of_the_topology()
    {
        string shown = PlanText.Of(Now with
        {
            Topology = Now.Topology with
            {
                ImageRepository = "evil.example",
                DataDir = "/data",
                ExtraArgs = [new("quota-backend-bytes=1")],
                Members = [new("infra0", "10.0.0.6") { ExtraArgs = [new("log-level=debug")] }],
                Kubelet = new() { ContainerRuntimeEndpoint = "unix:///evil.sock" },
            },
        });

        Assert.All(
            [
                "image: evil.example/etcd:",
                "data: /data\n",
                "staging folder: /staging\n",
                "argument: quota-backend-bytes=1\n",
                "argument of infra0: log-level=debug\n",
                "Endpoint: unix:///evil.sock\n",
            ],
            text => Assert.Contains(text, shown, StringComparison.Ordinal));
    }

    [Fact]
    public void The_text_of_a_plan_shows_no_password_of_the_topology()
    {
        EtcdTopology topology = Now.Topology with
        {
            ExtraArgs = [new("discovery-password=sesame")],
            Members = [new("infra0", "10.0.0.6") { ExtraArgs = [new("discovery-proxy=admin:sesame@proxy:3128")] }],
        };

        Assert.DoesNotContain("sesame", PlanText.Of(Now with { Topology = topology }), StringComparison.Ordinal);
    }

    [Fact]
    public void The_prompt_names_a_variable_whose_value_changes()
    {
        EtcdPlan plan = With(step => step with { Diff = "     - name: GOGC\n-      value: \"100\"\n+      value: \"50\"\n" });

        Wording.Mentions(PlanText.Brief(plan), "removed: GOGC: \"100\"", "added:   GOGC: \"50\"");
    }

    [Fact]
    public void The_restart_of_the_backup_timer_is_not_called_a_kubelet_restart()
    {
        EtcdPlan plan = With(step => step with { Target = "etcdha-backup.timer", Change = EtcdChange.Restarted, RestartsEtcd = false });

        Assert.StartsWith("Plan: 1 timer restart on 1 host;", plan.Summary, StringComparison.Ordinal);
    }

    private static EtcdPlan With(Func<EtcdPlanStep, EtcdPlanStep> edit) => Now with { Steps = [edit(Now.Steps[0])] };
}
