using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Features.Install;

/// <summary>Plans for a test host that the real scripts inspect.</summary>
[Integration]
public sealed class InstallPlannerTests
{
    [Fact]
    public async Task Planning_for_a_fresh_host_lists_all_steps_in_one_round_trip_and_writes_nothing()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        string before = cluster.Host.Snapshot();

        EtcdPlan plan = await cluster.PlanAsync();

        Assert.Equal(before, cluster.Host.Snapshot());
        Assert.False(Directory.Exists(cluster.StagingPath));
        Assert.Single(cluster.Host.Traffic);
        Assert.Empty(cluster.Host.SystemctlCalls);
        Assert.Equal(Enumerable.Range(1, plan.Steps.Count), plan.Steps.Select(s => s.Number));
        Assert.Equal(plan.Steps.OrderBy(s => s.Component).ToArray(), plan.Steps);
        Wording.Approve(plan.Steps.Where(s => s.Component == EtcdComponent.StagingFolder).Select(s => s.Action));
        EtcdPlanStep key = plan.Steps.Single(s => s.Target == "/etc/kubernetes/pki/etcd/ca.key");
        Assert.Equal((null, null, "0600", "root:root"), (key.Before, key.After.Sha256, key.After.Mode, key.After.Owner));
        Assert.Contains($"+initialClusterToken: {plan.Topology.InitialClusterToken}\n", plan.Steps[0].Diff, StringComparison.Ordinal);
        Assert.All(plan.Steps.Where(s => s.Target.EndsWith(".yaml", StringComparison.Ordinal)), s => Assert.NotNull(s.After.Sha256));
        EtcdPlanStep manifest = plan.Steps[^1];
        Assert.Equal((MemberItems.ManifestPath, EtcdChange.Created, false), (manifest.Target, manifest.Change, manifest.RestartsEtcd));
        Wording.Approve(manifest.QuorumEffect);
        Assert.Equal("kubelet.service", plan.Steps.Single(s => s.Change == EtcdChange.Restarted).RestartsUnit);
        Wording.Approve(plan.Summary);
    }

    [Fact]
    public async Task After_the_steps_of_the_kubeadm_guide_the_plan_is_empty()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();

        await TakeSingleStepsAsync(cluster);
        EtcdPlan plan = await cluster.PlanAsync();

        Assert.Empty(plan.Steps);
        Wording.Approve(plan.Summary);
    }

    [Fact]
    public async Task A_change_on_the_host_becomes_a_step_with_before_after_reason_and_diff()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        await TakeSingleStepsAsync(cluster);
        string manifest = cluster.Host.Read(MemberItems.ManifestPath);
        cluster.Host.Write(
            MemberItems.ManifestPath, manifest.Replace("--snapshot-count=10000", "--snapshot-count=5", StringComparison.Ordinal), "600");
        cluster.Host.Write("/etc/kubernetes/pki/etcd/server.key", cluster.Host.Read("/etc/kubernetes/pki/etcd/server.key"), "644");

        EtcdPlan plan = await cluster.PlanAsync();

        Assert.Equal(2, plan.Steps.Count);
        EtcdPlanStep key = plan.Steps[0];
        EtcdPlanStep pod = plan.Steps[1];
        Assert.Equal(("mode 0644, desired 0600", "0644", "0600", ""), (key.Reason, key.Before!.Mode, key.After.Mode, key.Diff));
        Assert.Equal(key.Before.Sha256, key.After.Sha256);
        Assert.Equal(Sha256(manifest), pod.After.Sha256);
        Wording.Approve(pod.Reason);
        Assert.Contains("-    - --snapshot-count=5\n+    - --snapshot-count=10000\n", pod.Diff, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_key_and_no_certificate_is_in_a_plan_or_its_text()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        await TakeSingleStepsAsync(cluster);
        foreach (string file in Directory.EnumerateFiles(cluster.Host["/etc/kubernetes/pki"], "*", SearchOption.AllDirectories)
            .Where(f => !f.EndsWith("ca.crt", StringComparison.Ordinal)))
        {
            await File.AppendAllTextAsync(
                file, "-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEIAAAAAAAAAAA\n", TestContext.Current.CancellationToken);
        }

        EtcdPlan plan = await cluster.PlanAsync();

        Assert.Equal(9, plan.Steps.Count);
        string shown = PlanText.Of(plan) + string.Join('\n', plan.Steps);
        Assert.DoesNotContain("BEGIN", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("MC4CAQ", shown, StringComparison.Ordinal);
        Assert.All(plan.Steps, s => Assert.Equal("", s.Diff));
    }

    [Fact]
    public async Task Invalid_staged_certificates_are_refused_before_any_host_is_contacted()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        await TakeSingleStepsAsync(cluster);
        File.WriteAllText(new StagingFolder(cluster.StagingPath).CertificatePath(cluster.Topology.Members[0], "etcd/peer"), "damaged");
        int before = cluster.Host.Traffic.Count;

        EtcdCertificateException error = await Assert.ThrowsAsync<EtcdCertificateException>(() => cluster.TryPlanAsync());

        Assert.Equal("CertificateSetInvalid", error.ErrorId);
        Assert.Contains("New-EtcdCertificateSet -Reissue", error.RecommendedAction, StringComparison.Ordinal);
        Assert.Equal(before, cluster.Host.Traffic.Count);
    }

    [Theory]
    [InlineData(EtcdKeyAlgorithm.Rsa2048, "etcd.example.org")]
    [InlineData(EtcdKeyAlgorithm.EcdsaP256, null)]
    public async Task An_edit_reissues_the_certificates_once_even_if_the_edited_topology_is_already_staged(
        EtcdKeyAlgorithm algorithm, string? san)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Topology =
            cluster.Topology with { EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256, ServerCertSans = ["etcd.example.org"] };
        await TakeSingleStepsAsync(cluster);
        EtcdTopology edited = cluster.Topology with { EncryptionAlgorithm = algorithm, ServerCertSans = san is null ? [] : [san] };
        await Plan().ApplyAsync(isCertificate: false, DateTimeOffset.UtcNow, _ => { }, TestContext.Current.CancellationToken);

        Assert.Contains(Plan().Steps, step => step.IsCertificate);
        await Plan().ApplyAsync(isCertificate: true, DateTimeOffset.UtcNow, _ => { }, TestContext.Current.CancellationToken);

        Assert.Empty(Plan().Steps);

        StagedPlan Plan() => StagedPlan.Inspect(edited, edited.Members, cluster.StagingPath, DateTimeOffset.UtcNow, null);
    }

    [Fact]
    public async Task Planning_fails_for_a_host_with_another_CA()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        await TakeSingleStepsAsync(cluster);
        cluster.Host.Write("/etc/kubernetes/pki/etcd/ca.crt", "another\n");

        Assert.Null(await cluster.TryPlanAsync());

        Assert.Equal("HostCaMismatch", Assert.IsType<EtcdHostException>(cluster.Failures[cluster.Member]).ErrorId);
    }

    // The staging folder is the wrong one, or was lost. Certificates from a new CA would break the running cluster.
    [Fact]
    public async Task Planning_fails_if_a_host_has_a_CA_and_the_staging_folder_has_none()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        await TakeSingleStepsAsync(cluster);
        Directory.Delete(cluster.StagingPath, recursive: true);

        Assert.Null(await cluster.TryPlanAsync());

        EtcdHostException error = Assert.IsType<EtcdHostException>(cluster.Failures[cluster.Member]);
        Assert.Equal("HostCaNotStaged", error.ErrorId);
        Assert.Contains(cluster.StagingPath, error.Message, StringComparison.Ordinal);
    }

    // What New-EtcdKubeadmConfig, New-EtcdCertificateSet, Install-EtcdKubeletService, Copy-EtcdMemberFiles and Install-EtcdStaticPod do.
    internal static async Task TakeSingleStepsAsync(TestCluster cluster)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        EtcdTopology topology =
            PendingToken.Generate(cluster.Topology, RandomNumberGenerator.GetBytes) with { CaKeyHost = cluster.Member.Name };
        cluster.Topology = topology;
        DateTimeOffset now = DateTimeOffset.UtcNow;
        var folder = new StagingFolder(cluster.StagingPath);
        TopologyRecorder.WriteStaged(topology, cluster.StagingPath);
        folder.WriteKubeadmConfig(cluster.Member, KubeadmConfigWriter.Write(topology, cluster.Member));
        await folder.Ca.EnsureAsync(topology, now, token);
        await folder.Certificates(topology, cluster.Member, now).EnsureAsync(CertificateReplacement.None, token);
        (IReadOnlyList<StagedFile> pki, string config) = StagedMember.Read(cluster.StagingPath, cluster.Member, includeCaKey: true);
        HostSession session = cluster.Host.Session;
        var target = new MemberTarget(topology, cluster.Member, session.HostName, cluster.StagingPath);
        var tools = new ChangeTools(OperationLog.Silent) { KubeletTimeout = TimeSpan.FromSeconds(2), Now = now };
        await KubeletInstaller.InstallAsync(session, target, new KubeletOptions(), tools, token);
        await MemberFilesCopier.CopyAsync(
            session, target, MemberItems.MemberFiles(topology, target.Member, PlannedFile.Of(pki), config, new(default)),
            false, tools, token);
        ExpectedFiles expected = StagedMember.Expect(cluster.StagingPath, cluster.Member, false);
        await StaticPodInstaller.InstallAsync(session, target, expected, EtcdManifestGenerator.Native, tools, token);
        Assert.Equal(EtcdManifest.Write(topology, cluster.Member), cluster.Host.Read(MemberItems.ManifestPath));
        Assert.Equal(9, KubeadmCertificates.FilesOf(true).Count(n => n != KubeadmCertificates.CaCertificateFile));
    }

    private static string Sha256(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text))).ToLowerInvariant();
}
