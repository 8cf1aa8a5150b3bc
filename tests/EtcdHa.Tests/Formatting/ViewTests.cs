using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Formatting;

public sealed class ViewTests : IDisposable
{
    private static readonly EtcdMember Member = new("infra1", "10.0.0.7");

    private static readonly EtcdTopology Topology = new() { Members = [Member], KubernetesVersion = "v1.33.13", InitialClusterToken = "t" };

    private readonly PowerShellSession _session = new();

    public void Dispose() => _session.Dispose();

    [Theory]
    [InlineData("dial tcp 10.0.0.7:2379: connect: connection refused")]
    [InlineData("no answer within 5 s (connecting to 10.0.0.7:2379)")]
    [InlineData(
        "server refused the client certificate (unknown ca): it was not signed by the CA that the other members of this cluster trust")]
    public void The_error_of_an_unhealthy_endpoint_is_not_truncated(string error)
    {
        string shown = Show(new EtcdEndpointHealth
        {
            Endpoint = "https://10.0.0.7:2379",
            Member = Member,
            Healthy = false,
            Took = TimeSpan.FromSeconds(5.0066),
            Error = error,
        });
        Assert.DoesNotContain('…', shown);

        // A table can wrap a line in the middle of a word.
        Assert.Contains(Spaceless(error), Spaceless(shown), StringComparison.Ordinal);
        Assert.Matches(@"https://10\.0\.0\.7:2379 +infra1 +False +5\.01s", shown);
    }

    [Fact]
    public void The_Status_view_shows_the_columns_of_etcdctl_endpoint_status()
    {
        string shown = _session.Invoke("""
            [EtcdHa.EtcdEndpointHealth] @{ Endpoint = 'https://10.0.0.7:2379'; Member = [EtcdHa.EtcdMember]::new('infra1', '10.0.0.7')
                Healthy = $true; MemberId = 'b8e0209f10499c4e'; Version = '3.5.30'; RaftTerm = 2; RaftIndex = 10; DbSize = 20480 } |
                Format-Table -View Status | Out-String
            """).RequireNoErrors().Text();
        Assert.Matches(@"Member +Version +Role +DbSize +DbSizeInUse +RaftTerm +RaftIndex +Alarms", shown);
        Assert.Matches(@"infra1 +3\.5\.30 +20 kB +2 +10", shown);
    }

    [Fact]
    public void A_finding_is_shown_beside_its_path_and_files_are_grouped_by_member()
    {
        string shown = Show(new EtcdFileCheck
        {
            Topology = Topology,
            Member = Member,
            HostName = "ubuntu@10.0.0.7",
            Path = "/etc/kubernetes/pki/etcd/peer.key",
            IsExpected = true,
            Passed = false,
            Findings = ["mode 0644, expected 0600", "the key is another certificate's"],
            Mode = "0644",
        });
        Assert.Contains("Member: infra1 (ubuntu@10.0.0.7)", shown, StringComparison.Ordinal);
        Assert.Matches(@"False +0644 +/etc/kubernetes/pki/etcd/peer\.key\s+> mode 0644,", shown);
        Assert.Contains(Spaceless(", the key is another certificate's"), Spaceless(shown), StringComparison.Ordinal);
    }

    [Fact]
    public void A_difference_shows_the_actual_and_expected_values_in_a_narrow_window()
    {
        string shown = Show(new EtcdDifference
        {
            Topology = Topology,
            Member = Member,
            HostName = "ubuntu@10.0.0.7",
            Kind = EtcdDifferenceKind.Mode,
            Severity = EtcdCheckSeverity.Error,
            Target = "/etc/kubernetes/pki/etcd/healthcheck-client.key",
            Expected = "0600",
            Actual = "0644",
        });
        Assert.Contains("Member: infra1 (ubuntu@10.0.0.7)", shown, StringComparison.Ordinal);
        Assert.Contains(
            Spaceless("Error Mode /etc/kubernetes/pki/etcd/healthcheck-client.key: 0644, expected 0600"),
            Spaceless(shown),
            StringComparison.Ordinal);
    }

    // PowerShell shows ToString() where it has no view, such as for the details inside an operation.
    [Fact]
    public void A_result_as_text_shows_its_member_and_status()
    {
        EtcdFileCheck file = new() { Topology = Topology, Member = Member, HostName = "h", Path = "/p", IsExpected = true, Passed = true };
        EtcdMemberFiles files = new()
        {
            Topology = Topology,
            Member = Member,
            HostName = "h",
            Status = EtcdChange.Updated,
            Steps = [],
            IncludesCaKey = false,
            Duration = default,
        };
        EtcdEndpointHealth health = new() { Endpoint = "https://10.0.0.7:2379", Healthy = true, Took = default };
        EtcdHostCheck check = new()
        {
            Topology = Topology,
            Member = Member,
            HostName = "h",
            Check = EtcdHostCheckKind.Swap,
            Severity = EtcdCheckSeverity.Passed,
            Finding = "no swap",
        };
        Assert.Equal(
            [
                "infra1: /p: passed",
                "infra1: /p: not there, unread",
                "infra1: Updated",
                "https://10.0.0.7:2379: healthy",
                "https://10.0.0.7:2379: refused",
                "Passed: infra1: Swap: no swap",
            ],
            [
                $"{file}",
                $"{file with { Passed = false, Findings = ["not there", "unread"] }}",
                $"{files}",
                $"{health}",
                $"{health with { Healthy = false, Error = "refused" }}",
                $"{check}",
            ]);
    }

    [Fact]
    public void A_plan_is_shown_host_by_host_with_reasons_differences_and_the_summary_last()
    {
        string shown = Show(new EtcdPlan
        {
            Topology = Topology with { ImageTag = "3.5.36-0" },
            StagingPath = "/s",
            CreatedAt = DateTimeOffset.UnixEpoch,
            KeepsQuorum = true,
            Hosts = [new EtcdPlanHost { Member = Member, HostName = "ubuntu@10.0.0.7", KubeletVersion = "v1.33.13", IsEtcdRunning = true }],
            Steps =
            [
                new EtcdPlanStep
                {
                    Number = 1,
                    Component = EtcdComponent.StaticPod,
                    Member = Member,
                    HostName = "ubuntu@10.0.0.7",
                    Action = "Place file",
                    Target = "/etc/kubernetes/manifests/etcd.yaml",
                    Change = EtcdChange.Updated,
                    After = new EtcdPlanState { Owner = "root:root", Mode = "0600" },
                    Diff = "@@ -1,1 +1,1 @@\n-    - --a\n+    - --b\n",
                    RestartsEtcd = true,
                    IsDisruptive = true,
                    QuorumEffect = "etcd on infra1 restarts; 2 of 3 stay, quorum 2",
                    Reason = "content differs",
                },
            ],
        });
        Assert.Equal(
            """
            cluster
              host: infra1 (ubuntu@10.0.0.7), kubelet v1.33.13, etcd is running
              image: registry.k8s.io/etcd:3.5.36-0
              data: /var/lib/etcd
              staging folder: /s

            infra1
              ~ /etc/kubernetes/manifests/etcd.yaml (root:root 0600): content differs
                  etcd on infra1 restarts; 2 of 3 stay, quorum 2
                  @@ -1,1 +1,1 @@
                  -    - --a
                  +    - --b

            Plan: 1 to update, 1 etcd restart on 1 host; quorum is kept.
            """,
            shown.Trim().ReplaceLineEndings("\n"));
    }

    [Fact]
    public void An_interrupted_run_shows_its_last_step_below_its_command()
    {
        EtcdRunJournal run = new()
        {
            RunId = "r",
            Member = Member,
            HostName = "ubuntu@10.0.0.7",
            Owner = "ada@workstation-17",
            ProcessId = 4711,
            Command = "Install-EtcdStaticPod",
            Cluster = "infra1",
            State = EtcdRunState.Interrupted,
            StartedAt = DateTimeOffset.UnixEpoch,
            Steps = [new EtcdRunJournalStep { Action = "place files", HostName = "ubuntu@10.0.0.7", StartedAt = DateTimeOffset.UnixEpoch }],
        };
        Assert.Equal("Install-EtcdStaticPod\n> place files on ubuntu@10.0.0.7", EtcdHa.Formatting.Display.CommandAndStep(run));
        Assert.Equal("Install-EtcdStaticPod", EtcdHa.Formatting.Display.CommandAndStep(run with { State = EtcdRunState.Completed }));
        Assert.Contains(
            Spaceless("ada@workstation-17 Install-EtcdStaticPod > place files on ubuntu@10.0.0.7"),
            Spaceless(Show(run)),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_failed_host_check_shows_its_remedy_on_the_next_line_and_other_checks_show_none()
    {
        EtcdHostCheck check = new()
        {
            Topology = Topology,
            Member = Member,
            HostName = "ubuntu@10.0.0.7",
            Check = EtcdHostCheckKind.Port,
            Target = "2379",
            Severity = EtcdCheckSeverity.Error,
            Finding = "the client port 2379 is held by nc",
            Remedy = "End that process.",
        };
        string shown = Show(check);
        Assert.Matches(@"\[x\] +Port on infra1: the client port 2379 is held by nc\.\s*\n +End that process\.", shown);
        Assert.Equal(check.Finding, EtcdHa.Formatting.Display.FindingAndRemedy(check with { Severity = EtcdCheckSeverity.Information }));
    }

    [Fact]
    public void A_step_shows_the_change_first_and_then_the_reason()
    {
        const string path = "/etc/kubernetes/pki/etcd";
        string shown = Show(new EtcdStepResult
        {
            Action = "Create directory",
            Target = path,
            Change = EtcdChange.Updated,
            Reason = "mode 0777, desired 0755",
            Mode = "0755",
        });
        Assert.Matches($@"Updated +Create directory +0755 +{path}\s+> mode 0777, desired 0755", shown);
    }

    [Fact]
    public void A_kubelet_service_is_one_row_with_its_version_and_runtime()
    {
        string shown = Show(new EtcdKubeletService
        {
            Topology = Topology,
            Member = Member,
            HostName = "ubuntu@10.0.0.7",
            Status = EtcdChange.Unchanged,
            Steps = [],
            Duration = TimeSpan.FromSeconds(1.26),
            DropInPath = "/d",
            ConfigPath = null,
            ManifestDirectory = "/m",
            ActiveState = "active",
            KubeletVersion = "v1.23.17",
            Generation = EtcdKubeletGeneration.Flags123,
            ContainerRuntime = EtcdContainerRuntime.Containerd,
            CgroupDriver = "systemd",
        });
        Assert.Matches(@"infra1 +Unchanged +1\.26s +v1\.23\.17 +Containerd", shown);
    }

    [Fact]
    public void A_host_image_is_shown_without_truncation()
    {
        string shown = Show(new EtcdHostImage
        {
            Topology = Topology,
            Member = Member,
            HostName = "ubuntu@10.0.0.7",
            Status = EtcdChange.Created,
            Steps = [],
            Duration = TimeSpan.FromSeconds(12.34),
            Image = "registry.k8s.io/etcd:3.6.8-0",
            Tool = "crictl",
        });
        Assert.Matches(@"infra1 +Created +crictl +12\.34s", shown);
        Assert.Contains("registry.k8s.io/etcd:3.6.8-0", Spaceless(shown), StringComparison.Ordinal);
    }

    [Fact]
    public void A_topology_shows_only_the_settings_that_are_set()
    {
        string shown = Show(Topology with { ExtraArgs = [new EtcdNameValue("quota-backend-bytes", "8589934592")] });
        Assert.Matches(@"Members +: infra1=10\.0\.0\.7", shown);
        Assert.Matches(@"ExtraArgs +: quota-backend-bytes=8589934592", shown);
        Assert.DoesNotContain("ExtraEnvs", shown, StringComparison.Ordinal);
    }

    [Fact]
    public void Client_files_and_member_identities_are_shown_as_tables()
    {
        string files = Show(new EtcdClientFiles
        {
            Topology = Topology,
            StagingPath = "/s",
            SourceMember = Member,
            HostName = "ubuntu@10.0.0.10",
            CaFile = "/c",
            CertFile = "/etc/kubernetes/pki/apiserver-etcd-client.crt",
            KeyFile = "/k",
            NotAfter = new DateTimeOffset(2027, 11, 23, 0, 0, 0, TimeSpan.Zero),
            Status = EtcdChange.Created,
            Duration = TimeSpan.FromSeconds(1.25),
            Steps =
            [
                new EtcdStepResult { Action = "Place file", Target = "/c", Change = EtcdChange.Created },
                new EtcdStepResult { Action = "Place file", Target = "/k", Change = EtcdChange.Unchanged },
            ],
        });
        Assert.Matches(@"ubuntu@10\.0\.0\.10 +Created +1 +infra1 +2027-11-23 +1\.25s", files);
        Assert.Matches(@"infra1 +f4b8d9506752fd3 +b820765565247b8f +https://10\.0\.0\.7:2379", Show(new EtcdMemberIdentity
        {
            Topology = Topology,
            Member = Member,
            MemberId = "f4b8d9506752fd3",
            ClusterId = "b820765565247b8f",
            ClientUrl = "https://10.0.0.7:2379",
            PeerUrl = "p",
            MetricsUrl = "m",
            Image = "i",
        }));
    }

    [Fact]
    public void Certificates_are_shown_under_the_folder_of_their_member()
    {
        string shown = Show(Certificate("etcd/server", Path.Combine(Path.GetTempPath(), "infra1", "pki", "etcd", "server.crt")));
        Assert.Matches(@"Folder: .*infra1.pki", shown);
        Assert.Matches(@"etcd/server +2027-11-23 +Created +infra1, 10\.0\.0\.7", shown);
    }

    [Fact]
    public void A_certificate_is_shown_with_its_expiry_date()
        => Assert.Contains("2026-12-18", Show(SampleOutput.Of(typeof(EtcdCertificateStatus))), StringComparison.Ordinal);

    [Fact]
    public void A_backup_schedule_is_shown_with_its_interval_and_its_next_backup()
    {
        DateTimeOffset last = new(2027, 1, 9, 12, 0, 0, TimeSpan.Zero);
        EtcdBackupScheduleHost host =
            new(Member, EtcdBackupScheduleState.Ok, "") { Interval = TimeSpan.FromHours(6), LastBackup = last, NextRun = last.AddHours(6) };

        string shown = Show(new EtcdBackupSchedule { Topology = Topology, Time = last, Hosts = [host] });

        Assert.Matches("Ok +6h +2027-01-09 12:00Z +2027-01-09 18:00Z", shown);
    }

    [Fact]
    public void The_sum_of_a_preflight_counts_its_marked_lines_and_each_line_names_its_check()
    {
        EtcdHostCheck check = new()
        {
            Topology = Topology,
            Member = Member,
            HostName = "h",
            Check = EtcdHostCheckKind.KubeletVersion,
            Severity = EtcdCheckSeverity.Warning,
            Finding = "v1.33.4, but the topology specifies v1.36.3",
        };

        string shown = Show(PreflightSummary.Of([check, check with { Member = new("infra2", "10.0.0.8") }]));

        Assert.Equal(1, Regex.Count(shown, @"\[!\]"));
        Wording.Mentions(shown, "KubeletVersion on infra1: v1.33.4", "KubeletVersion on infra2", "1 warning.");
    }

    internal static EtcdCertificate Certificate(string name, string path) => new()
    {
        Name = name,
        Path = path,
        Subject = "CN=infra1",
        SubjectAlternativeName = ["infra1", "10.0.0.7"],
        SerialNumber = "1",
        NotBefore = DateTimeOffset.UnixEpoch,
        NotAfter = new DateTimeOffset(2027, 11, 23, 0, 0, 0, TimeSpan.Zero),
        KeyAlgorithm = EtcdKeyAlgorithm.EcdsaP256,
        Sha256 = "00",
        Status = EtcdChange.Created,
    };

    private static string Spaceless(string text) => Regex.Replace(text, @"\s", "");

    private string Show(object row)
    {
        _session.Runspace.SessionStateProxy.SetVariable("row", row);
        _session.Invoke("$row | Out-Host").RequireNoErrors();
        return Regex.Replace(string.Join('\n', _session.Host.Lines), "\u001b\\[[0-9;]*m", "");
    }
}
