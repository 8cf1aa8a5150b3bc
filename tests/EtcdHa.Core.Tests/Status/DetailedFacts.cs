using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Status;

/// <summary>The facts that Get-EtcdCluster -Detailed would read.</summary>
internal static class DetailedFacts
{
    public static ModelCluster Model { get; } = new([ModelHost.Healthy, ModelHost.Healthy, ModelHost.Healthy]);

    public static StatusFacts Healthy(ModelCluster? model = null)
    {
        StatusFacts facts = ModelFacts.Of(model ?? Model);
        return (facts with { Drift = Plan(facts) }).WithHosts(host => host with
        {
            OperatingSystem = "Debian GNU/Linux 13 (trixie)",
            Kernel = "6.12.0",
            Kubelet = new("v1.33.13", [], []) { HostName = host.Member.Name },
            ImageDigest = ("sha256:" + new string('a', 64), "crictl"),
            FileChecks = [File(facts, host, "/etc/kubernetes/pki/etcd/server.crt")],
        });
    }

    /// <summary>Neither a host nor a member has answered.</summary>
    public static StatusFacts Nothing()
    {
        StatusFacts healthy = Healthy();
        StatusFacts facts = new(healthy.Topology, healthy.Staged, [], healthy.Now)
        {
            HostErrors = healthy.Topology.Members.ToDictionary(m => m.Name, _ => "no route"),
            Drift = new NotRequested("not all hosts could be inspected"),
        };
        return facts.With(ClusterView.NotQueried(facts.Topology, "no client certificate"));
    }

    /// <summary>
    /// Facts that give every section of the report rows. Every string that comes from a host or a file is the given text.
    /// </summary>
    public static StatusFacts Filled(string text)
    {
        StatusFacts facts = Healthy();
        EtcdTopology topology = facts.Topology;
        EtcdCertificateStatus client = new()
        {
            Topology = topology,
            Source = EtcdCertificateSource.ControlPlane,
            Name = "apiserver-etcd-client",
            Path = text,
            Subject = text,
            SerialNumber = text,
            NotAfter = facts.Now.AddDays(6),
            Findings = [new(EtcdCertificateState.Expiring, text)],
        };
        facts = facts with
        {
            Topology = topology with { Name = text, ExtraArgs = [new("name-of-flag", text)] },
            Drift = Plan(facts, Step(facts, 0) with { Action = text, Target = text, Reason = text }) with { Warnings = [text] },
            Backups = [Backup(facts, 30), Backup(facts, 6) with { Path = text }, Backup(facts, 1) with { ClusterId = "0123456789abcdef" }],
            Schedule = new()
            {
                Topology = topology,
                Time = facts.Now,
                Hosts = [.. topology.Members.Select(member => new EtcdBackupScheduleHost(member, EtcdBackupScheduleState.Ok, text)
                {
                    Interval = TimeSpan.FromHours(6),
                    LastBackup = facts.Now.AddDays(-2),
                    NextRun = facts.Now.AddHours(1),
                })],
            },
            ControlPlane = [new("ubuntu@10.0.0.10", [client]), new("ubuntu@10.0.0.11", [], text)],
        };
        return facts.WithHosts(host => host with
        {
            OperatingSystem = text,
            Kernel = text,
            Kubelet = new(text, [], []) { HostName = text },
            FileChecks = [File(facts, host, text, text) with { Owner = text }],
        });
    }

    public static StatusFacts WithHosts(this StatusFacts facts, Func<ExaminedHost, ExaminedHost> change)
        => (facts with { Hosts = [.. facts.Hosts.Select(change)] }).With(facts.View);

    public static EtcdBackup Backup(StatusFacts facts, int hoursAgo) => new()
    {
        Path = $"/backups/prod-{hoursAgo}.db",
        Cluster = "prod",
        ClusterId = facts.ClusterId,
        Time = facts.Now.AddHours(-hoursAgo),
        Source = "infra0",
        Snapshot = ModelFacts.Snapshot(facts.Topology, "", revision: 50),
    };

    public static EtcdPlan Plan(StatusFacts facts, params EtcdPlanStep[] steps) => new()
    {
        Topology = facts.Topology,
        StagingPath = facts.Staged.Path,
        CreatedAt = facts.Now,
        Hosts = [],
        Steps = steps,
        KeepsQuorum = true,
    };

    /// <summary>A changed manifest whose diff has a password.</summary>
    public static EtcdPlanStep Step(StatusFacts facts, int member) => new()
    {
        Number = member + 1,
        Component = EtcdComponent.StaticPod,
        Member = facts.Hosts[member].Member,
        HostName = facts.Hosts[member].HostName,
        Action = "Place file",
        Target = MemberItems.ManifestPath,
        Change = EtcdChange.Updated,
        Before = new EtcdPlanState { Sha256 = new string('7', 64), Owner = "root:root", Mode = "0644" },
        After = new EtcdPlanState { Owner = "root:root", Mode = "0600" },
        Diff = "-    value: hunter2",
        RestartsEtcd = true,
        QuorumEffect = "2 of 3 members stay up",
        Reason = "content differs",
    };

    public static EtcdFileCheck File(StatusFacts facts, ExaminedHost host, string path, params string[] findings) => new()
    {
        Topology = facts.Topology,
        Member = host.Member,
        StagingPath = facts.Staged.Path,
        HostName = host.HostName,
        Path = path,
        IsExpected = true,
        Passed = findings.Length == 0,
        Findings = findings,
        Owner = "root:root",
        Mode = "0644",
        Sha256 = new string('1', 64),
    };
}
