using EtcdHa.Core.Features.Status;

namespace EtcdHa.Core.Tests.Features.Status;

public sealed class ReportBuilderTests
{
    [Fact]
    public void When_all_is_right_nothing_needs_attention()
    {
        ReportSummary summary = SampleReport.Right().Summary;

        Assert.True(summary.Healthy);
        Assert.Equal((3, 3, 9), (summary.HealthyMembers, summary.HostsSeen, summary.FilesValid));
        Assert.Equal((0, null), (summary.PendingChanges, summary.PendingProblem));
        Assert.Equal(("etcd/server", "infra0", 364), (summary.FirstExpiry!.Certificate, summary.FirstExpiry.Member, summary.FirstExpiry.Days));
        Assert.Empty(summary.Findings);
    }

    [Fact]
    public void The_report_lists_the_findings_of_the_diagnosis_with_their_commands()
    {
        ClusterReport report = SampleReport.Of(
            SampleReport.Topology,
            health: h => h.Member!.Name == "infra2" ? h with { Healthy = false, Error = "connection refused" } : h,
            material: m => m with { Findings = ClusterStatusTests.Status("SS?").Findings });

        Assert.Equal((false, 2), (report.Summary.Healthy, report.Summary.HealthyMembers));
        Assert.Equal([("NoFaultTolerance", null), ("MemberUnreachable", "infra2")], report.Summary.Findings.Select(f => (f.Id, f.Member)));
        Assert.NotEmpty(report.Summary.Notes);
        Assert.All([ReportJson.Write(report), ReportHtml.Write(report)], text => Wording.Mentions(text, "connection refused", "Repair-EtcdMember"));
    }

    [Fact]
    public void A_member_that_was_not_asked_keeps_the_health_from_being_known()
    {
        ClusterReport report = SampleReport.Of(SampleReport.Topology, material: m => m with { Health = [], HealthProblem = "no client certificate" });

        Assert.Null(report.Summary.Healthy);
        Assert.All(report.Members, m => Assert.Null(m.Health));
        Assert.Contains("no client certificate", Assert.Single(report.Summary.Findings).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Problems_come_before_warnings_and_differences_between_hosts_show_both_values()
    {
        ClusterReport report = SampleReport.Of(SampleReport.Topology, host: host => host.Host.HostName != "infra2" ? host : host with
        {
            Host = host.Host with { KubeletVersion = "v1.35.0", KubeletState = "activating (auto-restart)", Image = "registry.k8s.io/etcd:3.5.30-0" },
            Files = [.. host.Files, SampleReport.File(SampleReport.Topology.Members[2], "/etc/kubernetes/pki/etcd/ca.key", null, "0600", "unexpected: the CA's key must not be on this host")],
        });

        Wording.Approve(report.Summary.Findings.Select(f => $"{f.Severity} {f.Member}: {f.Text}"));
    }

    [Fact]
    public void What_a_topology_may_hold_that_is_secret_is_in_neither_form()
    {
        ClusterReport report = SampleReport.Of(SampleReport.Topology with
        {
            ExtraArgs = [new("quota-backend-bytes", "8589934592"), new("discovery-password", "hunter2"), new("discovery-proxy", "http://ada:hunter2@proxy.example:3128/x")],
            ExtraEnvs = [new("HTTPS_PROXY", "http://ada:hunter2@proxy.example"), new("ETCD_ROOT_PASSWORD", "hunter2")],
            Members = [.. SampleReport.Topology.Members.Select(m => m with { ExtraArgs = [new("discovery-password", "hunter2")], ExtraEnvs = [new("OWN", "hunter2")] })],
        });

        Assert.Equal(
            ["quota-backend-bytes=8589934592", "discovery-password=(redacted)", "discovery-proxy=http://(redacted)@proxy.example:3128/x"], report.Cluster.ExtraArguments);
        Assert.Equal(["HTTPS_PROXY", "ETCD_ROOT_PASSWORD"], report.Cluster.ExtraEnvironment);
        Assert.All(report.Members, m => Assert.Equal(("discovery-password=(redacted)", "OWN"), (m.ExtraArguments[0], m.ExtraEnvironment[0])));
        Assert.Contains("infra1: discovery-password=", ReportHtml.Write(report), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", ReportJson.Write(report) + ReportHtml.Write(report), StringComparison.Ordinal);
    }

    [Fact]
    public void The_IDs_of_the_founding_are_those_etcd_computes()
    {
        ClusterReport report = SampleReport.Right();
        Assert.Equal(EtcdHa.Core.Spec.Topology.MemberIdentities.Of(SampleReport.Topology, null).Select(m => m.MemberId), report.Members.Select(m => m.BootstrapMemberId));
        Assert.Null(SampleReport.Of(SampleReport.Topology with { InitialClusterToken = null, IsTokenGenerated = true }).Cluster.BootstrapClusterId);
    }

    [Fact]
    public void Pending_changes_are_a_warning_and_a_plan_without_diffs()
    {
        ClusterReport report = SampleReport.Of(
            SampleReport.Topology, material: m => m with { Pending = SampleReport.Plan(SampleReport.Topology, SampleReport.Step(1, 0), SampleReport.Step(2, 1)) });

        Assert.Equal(2, report.Summary.PendingChanges);
        Assert.DoesNotContain("hunter2", ReportJson.Write(report) + ReportHtml.Write(report), StringComparison.Ordinal);
        Wording.Approve(Assert.Single(report.Summary.Findings).Text);
    }
}
