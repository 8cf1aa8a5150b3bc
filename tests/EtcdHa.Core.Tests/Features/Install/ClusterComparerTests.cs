using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.StaticPods;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Install;

/// <summary>Compares an installed test host with its topology, after each test has changed something. No etcd runs on the host.</summary>
[Integration]
[Soak]
public sealed class ClusterComparerTests
{
    private const string NotRunning = "Process etcd: not running";

    [Fact]
    public async Task A_correctly_installed_host_differs_only_in_its_missing_etcd_process_and_is_not_changed()
    {
        await using TestCluster cluster = await BuiltAsync();
        string before = cluster.Host.Snapshot();

        Assert.Equal([NotRunning], await CompareAsync(cluster));
        Assert.Equal(before, cluster.Host.Snapshot());
    }

    [Fact]
    public async Task Wrong_owners_and_modes_and_missing_files_are_reported_with_actual_and_expected_values()
    {
        await using TestCluster cluster = await BuiltAsync();
        TestHost.Run("chmod", "644", cluster.Host["/etc/kubernetes/pki/etcd/server.key"]);
        TestHost.Run("chown", "1000:1000", cluster.Host["/etc/kubernetes/pki/etcd/ca.crt"]);
        File.Delete(cluster.Host["/etc/kubernetes/pki/etcd/peer.crt"]);
        TestHost.Run("chmod", "755", cluster.Host[cluster.Topology.DataDir]);

        IReadOnlyList<string> rows = await CompareAsync(cluster);

        Assert.Contains("Mode /etc/kubernetes/pki/etcd/server.key: 0644, expected 0600", rows);
        Assert.Contains("Owner /etc/kubernetes/pki/etcd/ca.crt: ubuntu:ubuntu, expected root:root", rows);
        Assert.Contains("File /etc/kubernetes/pki/etcd/peer.crt: missing, expected a file", rows);
        Assert.Contains($"Mode {cluster.Topology.DataDir}: 0755, expected 0700", rows);
    }

    [Fact]
    public async Task Flags_and_image_of_the_manifest_are_named_and_other_differences_shown()
    {
        await using TestCluster cluster = await BuiltAsync();
        string manifest = cluster.Host.Read(MemberItems.ManifestPath);
        cluster.Host.Write(
            MemberItems.ManifestPath,
            manifest.Replace("--snapshot-count=10000", "--snapshot-count=5", StringComparison.Ordinal)
                .Replace("registry.k8s.io/etcd", "registry.example/etcd", StringComparison.Ordinal),
            "600");

        Wording.Approve(await CompareAsync(cluster));

        cluster.Host.Write(
            MemberItems.ManifestPath, manifest.Replace("hostNetwork: true", "hostNetwork: false", StringComparison.Ordinal), "600");
        Assert.Contains("Manifest /etc/kubernetes/manifests/etcd.yaml: ", (await CompareAsync(cluster))[0], StringComparison.Ordinal);

        // An escape sequence that would clear the terminal, in YAML notation.
        cluster.Host.Write(
            MemberItems.ManifestPath,
            manifest.Replace("- --snapshot-count=10000", "- \"--snapshot-count=\\e[2J\"", StringComparison.Ordinal),
            "600");
        Assert.Equal("ManifestFlag --snapshot-count: \uFFFD[2J, expected 10000", (await CompareAsync(cluster))[0]);

        cluster.Host.Write(MemberItems.ManifestPath, "not a pod\n", "600");
        Wording.Approve((await CompareAsync(cluster))[0]);
    }

    [Fact]
    public async Task A_password_in_a_flag_or_a_variable_appears_in_no_difference_and_no_plan()
    {
        await using TestCluster cluster = await BuiltAsync();
        string manifest = cluster.Host.Read(MemberItems.ManifestPath);
        string edited = manifest.Replace("    - --name=", "    - --discovery-password=sesame\n    - --name=", StringComparison.Ordinal)
            .Replace("    image:", "    env:\n    - name: PROXY_PASSWORD\n      value: sesame\n    image:", StringComparison.Ordinal);
        cluster.Host.Write(MemberItems.ManifestPath, edited, "600");

        string[] texts =
        [
            string.Concat(await CompareAsync(cluster)),
            string.Concat((await cluster.PlanAsync()).Steps.Select(step => step.Diff)),
            ManifestDrift.Of(EtcdPod.Parse(edited)!, EtcdPod.Parse(manifest)!),
        ];

        Assert.All(texts, text => Wording.Mentions(text, "--discovery-password", "PROXY_PASSWORD"));
        Assert.All(texts, text => Assert.DoesNotContain("sesame", text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Flag_order_is_no_drift_and_no_plan_or_run_rewrites_the_manifest()
    {
        await using TestCluster cluster = await BuiltAsync();
        string reordered = FlagOrderTests.Reordered(cluster.Host.Read(MemberItems.ManifestPath), 0);
        cluster.Host.Write(MemberItems.ManifestPath, reordered, "600");

        Assert.Equal([NotRunning], await CompareAsync(cluster));
        EtcdPlan plan = await cluster.PlanAsync();
        Assert.Equal([], plan.Steps.Where(s => s.Change != EtcdChange.Unchanged).Select(s => $"{s}"));
        await cluster.RunAsync(plan);
        Assert.Equal(reordered, cluster.Host.Read(MemberItems.ManifestPath));

        cluster.Host.Write(
            MemberItems.ManifestPath, reordered.Replace("hostNetwork: true", "hostNetwork: false", StringComparison.Ordinal), "600");
        Assert.DoesNotContain(
            "--name", (await RowsAsync(cluster)).Single(r => r.Kind == EtcdDifferenceKind.Manifest).Actual, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_SAN_is_detected_even_without_a_staging_folder()
    {
        await using TestCluster cluster = await BuiltAsync();
        Directory.Delete(cluster.StagingPath, recursive: true);
        cluster.Topology = cluster.Topology with { Members = [cluster.Member with { ServerCertSans = ["db.example"] }] };

        IReadOnlyList<string> rows = await CompareAsync(cluster);

        Assert.Contains(
            rows,
            r => r.StartsWith("Certificate /etc/kubernetes/pki/etcd/server.crt: ", StringComparison.Ordinal)
                && r.Contains("db.example", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Another_CA_and_a_mismatched_key_are_reported()
    {
        await using TestCluster cluster = await BuiltAsync();
        cluster.Host.Write("/etc/kubernetes/pki/etcd/peer.key", cluster.Host.Read("/etc/kubernetes/pki/etcd/server.key"), "600");
        File.Copy(cluster.Host["/etc/kubernetes/pki/etcd/server.crt"], cluster.Host["/etc/kubernetes/pki/etcd/ca.crt"], overwrite: true);

        IReadOnlyList<string> rows = await CompareAsync(cluster);

        Wording.Approve(rows.Where(
            r => r.Contains("/etcd/peer.key:", StringComparison.Ordinal) || r.Contains("/etcd/ca.crt:", StringComparison.Ordinal)));
        Assert.DoesNotContain(rows, r => r.Contains("PRIVATE", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_file_that_a_flag_of_etcd_names_is_not_unexpected()
    {
        const string Revoked = "/etc/kubernetes/pki/etcd/revoked.crl";
        await using TestCluster cluster = await BuiltAsync();
        cluster.Host.Write(Revoked, "x\n");
        cluster.Topology = cluster.Topology with { ExtraArgs = [.. cluster.Topology.ExtraArgs, new("client-crl-file", Revoked)] };

        Assert.DoesNotContain(await RowsAsync(cluster), row => row.Kind == EtcdDifferenceKind.UnexpectedFile);
    }

    [Fact]
    public async Task Unexpected_files_are_warnings_but_a_CA_key_on_the_wrong_host_is_an_error()
    {
        await using TestCluster cluster = await BuiltAsync();
        cluster.Host.Write("/etc/kubernetes/manifests/etcd.yaml.bak", "x\n");
        cluster.Host.Write("/etc/kubernetes/pki/etcd/notes.txt", "x\n");

        cluster.Topology = cluster.Topology with { CaKeyHost = EtcdTopology.NoCaKeyHost };

        IReadOnlyList<EtcdDifference> rows = await RowsAsync(cluster);

        EtcdDifference[] foreign = [.. rows.Where(r => r.Kind == EtcdDifferenceKind.UnexpectedFile)];
        Assert.Equal(
            [
                ("/etc/kubernetes/manifests/etcd.yaml.bak", EtcdCheckSeverity.Warning),
                ("/etc/kubernetes/pki/etcd/ca.key", EtcdCheckSeverity.Error),
                ("/etc/kubernetes/pki/etcd/notes.txt", EtcdCheckSeverity.Warning),
            ],
            foreign.Select(r => (r.Target, r.Severity)).Order());
    }

    [Fact]
    public async Task A_stopped_kubelet_and_a_changed_drop_in_are_reported()
    {
        await using TestCluster cluster = await BuiltAsync();
        cluster.Host.Write("/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf", "[Service]\n");
        cluster.Host.Unit(active: "failed", sub: "failed");

        IReadOnlyList<string> rows = await CompareAsync(cluster);

        Assert.StartsWith(
            "File /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf: sha256 ", rows[0], StringComparison.Ordinal);
        Wording.Approve(rows[1]);
    }

    [Fact]
    public async Task A_host_without_a_kubelet_is_reported_as_a_difference()
    {
        await using TestCluster cluster = await BuiltAsync();
        cluster.Host.Unit(load: "not-found", active: "inactive", sub: "dead", file: "");

        Wording.Approve((await CompareAsync(cluster))[0]);
    }

    [Fact]
    public async Task An_unhealthy_member_is_reported_as_a_membership_difference()
    {
        await using TestCluster cluster = await BuiltAsync();
        await using var hosts = cluster.Connections();
        IReadOnlyList<EtcdDifference> rows = await new ClusterComparer(
            cluster.Context(hosts, new FakeHealth { IsHealthy = (_, _) => false }))
            .CompareAsync(cluster.Request(), TestContext.Current.CancellationToken);

        EtcdDifference row = Assert.Single(rows, r => r.Kind == EtcdDifferenceKind.Membership);
        Assert.Equal(("infra0", "healthy", "down"), (row.Member.Name, row.Expected, row.Actual));
    }

    [Fact]
    public async Task A_stopped_member_is_reported_in_one_row()
    {
        await using TestCluster cluster = await BuiltAsync();
        File.Move(cluster.Host[MemberItems.ManifestPath], cluster.Host[MemberItems.StoppedManifestPath]);
        await using var hosts = cluster.Connections();
        IReadOnlyList<EtcdDifference> rows = await new ClusterComparer(
            cluster.Context(hosts, new FakeHealth { IsHealthy = (_, _) => false }))
            .CompareAsync(cluster.Request(), TestContext.Current.CancellationToken);

        EtcdDifference row = Assert.Single(rows);
        Assert.Equal((EtcdDifferenceKind.Process, EtcdCheckSeverity.Warning), (row.Kind, row.Severity));
        Wording.Approve(row.Actual, Wording.Time);
    }

    [Fact]
    public async Task Certificates_that_expire_within_a_month_cause_a_warning_that_leads_to_the_diagnosis()
    {
        await using TestCluster cluster = await BuiltAsync(TimeSpan.FromDays(10));

        EtcdDifference[] rows = [.. (await RowsAsync(cluster)).Where(r => r.Kind == EtcdDifferenceKind.Certificate)];

        Assert.Equal(4, rows.Length);
        Assert.All(rows, r => Assert.Equal(EtcdCheckSeverity.Warning, r.Severity));
        Wording.Approve(Assert.Single(rows.Select(r => r.Expected).Distinct()));
        string warning = Assert.Single((await cluster.PlanAsync()).Warnings, w => w.Contains(" 30 ", StringComparison.Ordinal));
        Assert.Contains("infra0 etcd/peer, ", warning, StringComparison.Ordinal);
        Assert.Contains("Get-EtcdCluster for the command that renews them", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_old_image_of_a_member_is_no_drift_while_an_upgrade_is_unfinished()
    {
        await using TestCluster cluster = await BuiltAsync();
        cluster.Topology = cluster.Topology with { ImageTag = "3.7.0-0" };
        Assert.Contains(await RowsAsync(cluster), row => row.Kind == EtcdDifferenceKind.Image);

        cluster.Host.Write($"{OperationRecord.Folder}/{OperationKind.Upgrade}", new UpgradeRecord("3.7.0").ToJson() + "\n");

        Assert.Equal([NotRunning], await CompareAsync(cluster));
    }

    private static async Task<TestCluster> BuiltAsync(TimeSpan? validity = null)
    {
        TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Topology = cluster.Topology with { CertificateValidityPeriod = validity ?? cluster.Topology.CertificateValidityPeriod };
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        PendingToken.Refuse(cluster.Topology);
        return cluster;
    }

    private static async Task<IReadOnlyList<EtcdDifference>> RowsAsync(TestCluster cluster)
    {
        await using ClusterHosts hosts = cluster.Connections();
        IReadOnlyList<EtcdDifference> rows = await new ClusterComparer(cluster.Context(hosts)) { SkipsMembers = true }
            .CompareAsync(cluster.Request(), TestContext.Current.CancellationToken);
        Assert.Empty(cluster.Failures);
        return rows;
    }

    private static async Task<IReadOnlyList<string>> CompareAsync(TestCluster cluster) =>
    [
        .. (await RowsAsync(cluster))
            .Select(r => r.Kind == EtcdDifferenceKind.Process ? $"{r.Kind} {r.Target}: {r.Actual}" : r.ToString()["infra0: ".Length..]),
    ];
}
