using System.Reflection;
using System.Text.RegularExpressions;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>A rare state gets its evidence, and a step that names the section of the runbook with the remedy.</summary>
public sealed partial class RareStateTests
{
    private static readonly string RunbookFolder = Path.Combine(
        typeof(RareStateTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "RepositoryRoot").Value!,
        "docs",
        "runbooks");

    [Fact]
    public void An_administrator_without_permissions_is_led_to_the_role_binding() => RequireRunbook(
        Casebook.Cases["kubernetes: the administrator has no permissions"](), ApiServerNotReady, "Forbidden", "create clusterrolebinding");

    [Fact]
    public void A_member_with_an_unreadable_disk_is_stopped_before_the_check_of_its_file_system()
    {
        EtcdAction step = RequireRunbook(
            Casebook.Cases["disk: I/O error on one member"](), MemberDataUnavailable, "Input/output error", "e2fsck", "reboot", "replace");

        Assert.True(step.Instructions.Effects.HasFlag(Effect.StopsEtcd));
        Wording.Mentions(step.Afterwards, "ddrescue", "/dev/vdb");
    }

    [Theory]
    [InlineData("peer URL: a loopback URL of a dead host", "localhost", "by its ID")]
    [InlineData("peer URL: etcd accepts peers only on the loopback address", "127.0.0.1", "--listen-peer-urls")]
    [InlineData("peer URL: neither URL answers", "10.0.0.99", "SSH tunnels")]
    [InlineData("peer URL: an old address that drops packets", "10.0.0.99", "only slow")]
    public void An_unverified_peer_URL_is_led_to_its_causes(string name, string listed, string remedy)
        => RequireRunbook(Casebook.Cases[name](), PeerUrlDiffers, listed, remedy);

    [Fact]
    public void An_unwanted_control_plane_on_an_etcd_host_is_moved_aside_and_not_reset()
    {
        EtcdAction step = RequireRunbook(
            Casebook.Cases["import: kubeadm init on an etcd host"](), KubeadmConfigDiffers, "20-etcd.conf", "manifests/kube-*.yaml");

        Wording.Mentions(step.Description, "not run kubeadm reset");
    }

    [Fact]
    public void A_newer_image_on_one_host_is_led_to_the_upgrade_and_its_undoing()
    {
        StatusFacts facts = FactEdits.WithLastHost(
            FactEdits.Healthy, host => host with { Etcd = FactEdits.WithManifest(host.Etcd, "3.5.16-0", "3.5.99-0") });

        RequireRunbook(facts, ImageDiffers, "3.5.99-0", "Update-EtcdCluster", "back to the topology's");
    }

    [Fact]
    public void A_schedule_that_only_one_host_has_is_led_to_the_commands_that_replace_it()
    {
        StatusFacts facts = FactEdits.WithLastHost(
            FactEdits.Healthy, host => host with { AppliedSettings = new(HasCaKey: false, new() { Copy = new() { Command = "id" } }) });

        RequireRunbook(facts, HostsDiffer, "backup schedule", "Register-EtcdBackupSchedule", "Unregister-EtcdBackupSchedule");
    }

    [Fact]
    public void Wrong_endpoints_of_a_service_are_edited_only_if_the_API_server_should_use_the_cluster()
    {
        StatusFacts facts = Casebook.Service(Casebook.Cases["kubernetes: old endpoints"]());

        EtcdAction step = RequireRunbook(facts, ApiServerEndpointsWrong, "10.0.0.5", "kube-apiserver.yaml", "client URL");

        Assert.Equal(EtcdActionCondition.ControlPlaneIsOfThisCluster, step.Condition);
    }

    private static EtcdAction RequireRunbook(StatusFacts facts, EtcdFindingId id, string evidence, params string[] remedies)
    {
        EtcdFinding finding = Assert.Single(ClusterDiagnosis.Diagnose(facts), one => one.Id == id);
        EtcdAction step = Assert.Single(finding.Actions, action => Reference().IsMatch(TextOf(action)));
        Match reference = Reference().Match(TextOf(step));
        string page = Directory.GetFiles(RunbookFolder, "*.md").Select(File.ReadAllText)
            .Single(text => text.StartsWith($"<!-- topic: {finding.Runbook} -->", StringComparison.Ordinal));
        string section = Heading().Split(page).Single(text => text.StartsWith($"{reference.Groups[1]}\n", StringComparison.Ordinal));

        Wording.Mentions(finding.Evidence, evidence);
        Assert.Equal((EtcdActionTiming.Now, finding.Runbook), (step.Timing, reference.Groups[2].Value));
        Wording.Mentions(section, remedies);
        return step;
    }

    private static string TextOf(EtcdAction step) => $"{step.Description} {step.Afterwards}";

    [GeneratedRegex(@"See ""([^""]+)"" in (about_\w+)")]
    private static partial Regex Reference();

    [GeneratedRegex("^#+ ", RegexOptions.Multiline)]
    private static partial Regex Heading();
}
