using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Tests.Spec.Topology;

namespace EtcdHa.Core.Tests.Features.Install;

public sealed class PlanDriftTests
{
    private const string Restart = "etcd on infra0 restarts; 4 of 5 stay healthy, quorum 3";

    private static EtcdMember Member { get; } = Samples.Page().Members[0];

    private static EtcdPlan Now { get; } = new()
    {
        Topology = Samples.Page(),
        StagingPath = "/staging",
        CreatedAt = DateTimeOffset.UnixEpoch,
        KeepsQuorum = true,
        Hosts = [new EtcdPlanHost { Member = Member, HostName = "ubuntu@10.0.0.6", StateSha256 = "", IsEtcdRunning = true }],
        Steps =
        [
            new EtcdPlanStep
            {
                Number = 1, Component = EtcdComponent.StaticPod, Member = Member, HostName = "ubuntu@10.0.0.6", Action = "Place file",
                Target = MemberSteps.ManifestPath, Change = EtcdChange.Updated, Reason = "content differs",
                Before = new() { Sha256 = "aa" }, After = new() { Sha256 = "bb" }, Diff = "-a\n+b\n", RestartsEtcd = true, QuorumEffect = Restart,
            },
        ],
    };

    [Fact]
    public void A_plan_that_shows_what_is_fits_also_while_others_come_and_go()
    {
        PlanDrift.ThrowIfDrifted(Now, Now);
        PlanDrift.ThrowIfDrifted(With(s => s with { QuorumEffect = "etcd on infra0 restarts; 3 of 5 stay healthy, quorum 3" }), Now);
        PlanDrift.ThrowIfDrifted(Now, Now with { Steps = [] });
    }

    // Each is what somebody reads before the plan is run.
    [Fact]
    public void Whatever_is_shown_otherwise_than_it_is_is_refused()
    {
        EtcdPlan[] edited =
        [
            With(s => s with { Diff = "-a\n+c\n" }),
            With(s => s with { Diff = "" }),
            With(s => s with { Reason = "mode 0644, desired 0600" }),
            With(s => s with { Change = EtcdChange.Created }),
            With(s => s with { Action = "Read file" }),
            With(s => s with { QuorumEffect = "" }),
            With(s => s with { QuorumEffect = "etcd on infra0 keeps running" }),
            With(s => s with { RestartsEtcd = false }),
            With(s => s with { After = new() }),
            With(s => s with { HostName = "ubuntu@10.0.0.9" }),
            Now with { Hosts = [Now.Hosts[0] with { HostName = "ubuntu@10.0.0.9" }] },
            Now with { Hosts = [Now.Hosts[0] with { KubeletVersion = "v1.36.3" }] },
        ];
        Assert.All(edited, plan => Assert.Throws<EtcdPlanException>(() => PlanDrift.ThrowIfDrifted(plan, Now)));
    }

    // Steps that fit another topology can be written into a file, too: then it is seen.
    [Fact]
    public void What_decides_on_everything_else_is_shown_whatever_the_steps_are()
    {
        string shown = PlanText.Of(Now with
        {
            Topology = Now.Topology with { ImageRepository = "evil.example", DataDirectory = "/data", ExtraArgs = [new("quota-backend-bytes=1")], Members = [new("infra0", "10.0.0.6") { ExtraArgs = [new("log-level=debug")] }], Kubelet = new() { ContainerRuntimeEndpoint = "unix:///evil.sock" } },
        });

        Assert.All(
            ["image: evil.example/etcd:", "data: /data\n", "staging folder: /staging\n", "argument: quota-backend-bytes=1\n", "argument of infra0: log-level=debug\n", "Endpoint: unix:///evil.sock\n"],
            text => Assert.Contains(text, shown, StringComparison.Ordinal));
    }

    private static EtcdPlan With(Func<EtcdPlanStep, EtcdPlanStep> edit) => Now with { Steps = [edit(Now.Steps[0])] };
}
