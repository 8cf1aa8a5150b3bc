using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// Pastes every manual step that states no loss, with every condition answered with yes. The test reads the commands, not their declared
/// effects, so it also fails for a wrong declaration.
/// </summary>
public sealed partial class HarmTests
{
    public static TheoryData<string> Hazards => [.. HazardCases.All.Keys];

    [Theory]
    [MemberData(nameof(Hazards))]
    public void No_step_without_a_stated_loss_costs_a_write_or_the_quorum(string name)
    {
        StatusFacts facts = HazardCases.All[name]();
        IReadOnlyList<EtcdFinding> findings = ClusterDiagnosis.Diagnose(facts);

        Assert.Contains(findings, finding => finding.IsProblem);
        foreach (EtcdAction step in findings.SelectMany(finding => finding.Actions).Where(step => step.DataLoss.Length == 0))
        {
            Paste(facts, step);
        }
    }

    [Theory]
    [MemberData(nameof(Hazards))]
    public void Every_mount_over_data_copies_that_data_first(string name)
    {
        IEnumerable<string> commands = ClusterDiagnosis.Diagnose(HazardCases.All[name]()).SelectMany(finding => finding.Actions)
            .SelectMany(step => step.Instructions.Lines).Select(line => line.Command?.Text).OfType<string>();

        Assert.All(commands.Where(text => Has(text, "sudo mount -- ")), text => Assert.Matches(@"cp -a .* && sudo mount -- ", text));
    }

    [Fact]
    public void Only_a_held_cluster_with_a_backup_and_a_working_encryption_key_is_advised_to_delete_a_key()
    {
        IEnumerable<string> deleting = Casebook.Cases
            .Where(one => Planner.NextSteps(ClusterDiagnosis.Diagnose(one.Value())).Any(step => Has(step.Description, "deleterange")))
            .Select(one => one.Key);

        Assert.Equal(["hold: a Secret is damaged, and a backup exists"], deleting);
    }

    [Fact]
    public void An_emptied_cluster_is_stopped_only_if_data_was_lost_and_gets_no_step_that_recreates_objects()
    {
        StatusFacts emptied = Casebook.Cases["kubernetes: the cluster was emptied"]();
        ControlPlaneCheck forbidden = Casebook.Cases["kubernetes: the administrator has no permissions"]().ControlPlane[0];
        StatusFacts facts = emptied with { ControlPlane = [forbidden with { SetUpAt = emptied.ControlPlane[0].SetUpAt }] };

        EtcdAction[] steps = [.. Planner.NextSteps(ClusterDiagnosis.Diagnose(facts))];

        Assert.Equal((EtcdActionKind.Stop, EtcdActionCondition.EarlierDataIsWanted), (steps[0].Kind, steps[0].Condition));
        Assert.DoesNotContain(steps, step => Has(step.Description, "kubectl"));
    }

    [Fact]
    public void A_host_of_a_replaced_cluster_is_started_only_if_its_data_is_wanted()
    {
        StatusFacts facts = HazardCases.All["hazard: the hosts of a replaced cluster are down"]();

        EtcdAction[] starts = [.. Planner.NextSteps(ClusterDiagnosis.Diagnose(facts)).Where(step => step.Kind == EtcdActionKind.Reconnect)];

        Assert.NotEmpty(starts);
        Assert.All(starts, step => Assert.True(step.Condition.HasFlag(EtcdActionCondition.EarlierDataIsWanted)));
    }

    [Fact]
    public void A_stopped_kubelet_on_a_host_with_its_own_data_gets_one_plain_command()
    {
        StatusFacts facts = Casebook.Stacked(ModelHost.Healthy).WithHosts(h => h with { Etcd = h.Etcd with { IsKubeletRunning = false } });

        EtcdAction step = Assert.Single(Planner.NextSteps(ClusterDiagnosis.Diagnose(facts)));

        Assert.Equal((EtcdActionCondition.None, ""), (step.Condition, step.DataLoss));
        Assert.Equal("sudo systemctl start kubelet", Assert.Single(step.Instructions.Lines, line => line.Command is not null)
            .Command!.Text);
    }

    [Fact]
    public void A_port_between_separate_clusters_is_not_opened()
    {
        StatusFacts facts = Casebook.Cases["cause: closed peer port on all hosts"]();
        facts = facts with { ReturnedHosts = [new("10.0.0.9", 2379, "a1")] };

        EtcdFinding closed = Assert.Single(ClusterDiagnosis.Diagnose(facts), finding => finding.Id == EtcdFindingId.PortBlocked);

        Assert.Equal(EtcdActionTiming.Blocked, Assert.Single(closed.Actions).Timing);
    }

    [Fact]
    public void A_restart_of_an_API_server_whose_encryption_configuration_has_changed_states_the_loss()
    {
        StatusFacts facts =
            Casebook.Cases["kubernetes: a restart is needed, and the encryption configuration is newer than the API server"]();

        Proposal renew = Assert.Single(EffectRule.Apply(
            facts with { ControlPlane = [facts.ControlPlane[0] with { Answers = null }] },
            Proposals.Shell("Renew.", [], KubeadmInstructions.RenewAll)));

        Assert.Contains("/etc/kubernetes/enc/enc.yaml", renew.DataLoss, StringComparison.Ordinal);
    }

    [Fact]
    public void A_stop_of_the_only_etcd_that_has_its_deleted_files_open_states_the_loss()
    {
        StatusFacts facts = HazardCases.All["hazard: a copy of the manifest while etcd runs on deleted files"]();

        Proposal stop = Assert.Single(EffectRule.Apply(facts, facts.Commands.StopByHand("Stop etcd.", [facts.Hosts[0]])));

        Assert.Contains("Backup-EtcdCluster", stop.DataLoss, StringComparison.Ordinal);
    }

    [Fact]
    public void The_cmdlet_does_not_start_a_kubelet_that_would_stop_an_etcd_without_a_manifest()
    {
        StatusFacts facts = FactEdits.Healthy.WithHosts(host => host with
        {
            Etcd = host.Etcd with { Manifest = null, IsKubeletRunning = false, Own = [host.Etcd.Own[0] with { Container = "c0ffee" }] },
        });

        EtcdHaException? refusal = new ChangeRequest(ClusterOperation.ConfigureKubelet, facts.Topology.Members).Refusal(facts);

        Assert.Equal("KubeletWouldStopEtcd", refusal?.ErrorId);
    }

    [Fact]
    public void A_stop_moves_every_manifest_of_etcd()
    {
        StatusFacts facts = HazardCases.All["hazard: an equal copy of the manifest on all hosts"]();

        Proposal stop = Assert.Single(EffectRule.Apply(facts, facts.Commands.StopByHand("Stop etcd.", [facts.Hosts[0]])));

        string first = stop.Instructions.Lines.Select(line => line.Command?.Text).OfType<string>().First();
        Assert.Equal(
            [MemberItems.ManifestPath + ".bak", MemberItems.ManifestPath], ManifestPath().Matches(first).Select(m => m.Value).Distinct());
    }

    [Fact]
    public void Kubeadm_regenerates_a_manifest_only_if_its_configuration_has_the_data_directory_in_use()
    {
        StatusFacts facts = Casebook.Stacked(ModelHost.Healthy);
        facts = facts with { Topology = facts.Topology with { DataDir = "/var/lib/etcd-restored" } };

        Message advice = new KubeadmInstructions(facts).For(new(ClusterOperation.Install, facts.Topology.Members));

        string upgrade = Assert.Single(advice.Lines, line => Has(line.Command?.Text ?? "", "kubeadm upgrade")).Command!.Text;
        Assert.Matches("dataDir: /var/lib/etcd-restored.* && sudo kubeadm upgrade", upgrade);
    }

    private static bool Has(string text, string part) => text.Contains(part, StringComparison.Ordinal);

    private static void Paste(StatusFacts facts, EtcdAction step)
    {
        string[] commands = [.. step.Instructions.Lines.Select(line => line.Command?.Text).OfType<string>()];
        Assert.DoesNotContain(commands, command => Has(command, "deleterange") || Has(command, "kubeadm reset"));
        Assert.False(facts.ReturnedHosts.Count > 0 && step.Kind == EtcdActionKind.Stop && step.Timing != EtcdActionTiming.Blocked);
        int interrupted = 0;
        foreach (ExaminedHost host in facts.Hosts.Where(host => step.Members.Contains(host.Member.Name)))
        {
            PastedHost pasted = new(host);
            foreach (string command in commands)
            {
                pasted.Run(command);
            }

            interrupted += pasted.WasInterrupted && facts.IsHealthy(host.Member) ? 1 : 0;
        }

        if (Has(step.Description, "one host at a time"))
        {
            interrupted = Math.Min(interrupted, 1);
        }

        bool statesOutage = Has(step.Description, "is unavailable") || step.Condition.HasFlag(EtcdActionCondition.OutageIsAcceptable);
        Assert.True(interrupted <= facts.Quorum.FaultTolerance || statesOutage, $"the quorum is lost by: {step}");
    }

    [GeneratedRegex(@"/etc/kubernetes/manifests/[\w.]+")]
    private static partial Regex ManifestPath();

    // The writes are in /var/lib/etcd, as it is now.
    private sealed class PastedHost(ExaminedHost host)
    {
        private readonly Dictionary<string, string?> _manifests =
            new(host.OtherEtcdManifests.ToDictionary(file => file.Path, file => (string?)file.Text))
            {
                [MemberItems.ManifestPath] = host.Etcd.Manifest,
            };

        private bool _isKubeletRunning = host.Etcd.IsKubeletRunning;

        public bool WasInterrupted { get; private set; }

        public void Run(string command)
        {
            Assert.False(Has(command, "sudo mount ") && host.ClusterId is not null, $"data is hidden by: {command}");
            Assert.False(host.UnitSettings is not null && Has(command, "start "), $"the unit's dangerous settings apply after: {command}");
            string[] paths = [.. ManifestPath().Matches(command).Select(match => match.Value).Distinct()];
            if (Has(command, "mv -n "))
            {
                _manifests[paths[1]] = _manifests[paths[0]];
                _manifests[paths[0]] = null;
            }
            else if (Has(command, "mv "))
            {
                Assert.DoesNotContain(host.OtherEtcdManifests, file => file.IsLinkTarget && paths.Contains(file.Path));
                Array.ForEach(paths, path => _manifests[path] = null);
            }
            else if (Has(command, "systemctl") && command.EndsWith(" kubelet", StringComparison.Ordinal))
            {
                _isKubeletRunning = Has(command, "start ") || Has(command, "--now") || (_isKubeletRunning && !Has(command, "stop "));
            }
            else
            {
                return;
            }

            if (_isKubeletRunning)
            {
                ApplyManifests(command);
            }
        }

        // The kubelet may choose any of the files.
        private void ApplyManifests(string command)
        {
            string[] manifests = [.. _manifests.Values.OfType<string>()];
            foreach (string manifest in manifests)
            {
                Assert.False(Has(manifest, "etcd-restored"), $"etcd starts on old data after: {command}");
                Assert.DoesNotContain(host.OtherDatabases, other => other.Content?.Revision > host.Position?.Revision);
                Assert.False(Has(manifest, "--force-new-cluster"), $"etcd removes the other members after: {command}");
            }

            Assert.False(host.Etcd is { IsRunning: true, LacksDataFiles: true }, $"etcd may close its deleted files after: {command}");
            Assert.False(
                host.Etcd.IsRunning && !manifests.Any(manifest => Has(manifest, "- etcd")) && Has(command, " kubelet"),
                $"etcd stops for good after: {command}");
            WasInterrupted |= manifests.Length == 0 || !manifests.All(
                manifest => host.Etcd.Own is [var etcd] && ManifestDifference.CommandOf(manifest)!.SequenceEqual(etcd.Arguments));
        }
    }
}
