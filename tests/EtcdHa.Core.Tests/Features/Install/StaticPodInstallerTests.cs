using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Documents.StaticPods;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Features.Install;

/// <summary>Places the manifest on a test host with the real scripts.</summary>
[Integration]
public sealed class StaticPodInstallerTests
{
    private readonly List<string> _warnings = [];

    [Fact]
    public async Task The_manifest_and_data_directory_are_created_and_a_second_run_changes_nothing()
    {
        await using TestHost host = await TestHost.CreateAsync();

        EtcdStaticPod first = await InstallAsync(host);
        string before = host.Snapshot();
        EtcdStaticPod second = await InstallAsync(host);

        Assert.Equal((EtcdChange.Created, EtcdChange.Unchanged), (first.Status, second.Status));
        Assert.Equal(before, host.Snapshot());
        Assert.Equal(EtcdManifest.Write(Samples.Guide(), Samples.Guide().Members[0]), host.Read(MemberItems.ManifestPath));
        Assert.Equal("0:0 600 regular file", host.Stat(MemberItems.ManifestPath));
        Assert.Equal("0:0 700 directory", host.Stat("/etc/kubernetes/manifests"));
        Assert.Equal("0:0 700 directory", host.Stat("/var/lib/etcd"));
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData(EtcdManifestGenerator.Native)]
    [InlineData(EtcdManifestGenerator.Kubeadm)]
    public async Task A_manifest_that_differs_only_in_flag_order_is_not_rewritten(EtcdManifestGenerator generator)
    {
        await using TestHost host = await TestHost.CreateAsync();
        await InstallAsync(host);
        string manifest = host.Read(MemberItems.ManifestPath);
        host.Write(MemberItems.ManifestPath, FlagOrderTests.Reordered(manifest, 1), "600");
        host.Write("~/kubeadmcfg.yaml", FlagOrderTests.Reordered(manifest, 0));
        host.Install("kubeadm", "[ \"$1\" = version ] && echo v1.35.0 || cat > /etc/kubernetes/manifests/etcd.yaml");

        Assert.Equal(EtcdChange.Unchanged, (await InstallAsync(host, generator: generator)).Status);
        Assert.Equal(FlagOrderTests.Reordered(manifest, 1), host.Read(MemberItems.ManifestPath));
    }

    [Fact]
    public async Task The_manifest_folder_never_holds_anything_but_the_manifest()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("mv", "case $* in *etcd.yaml) ls -A /etc/kubernetes/manifests > /etc/listing ;; esac; exec /usr/bin/mv \"$@\"");

        await InstallAsync(host);

        Assert.Equal("", host.Read("/etc/listing"));
        Assert.Equal(["etcd.yaml"], Directory.GetFileSystemEntries(host["/etc/kubernetes/manifests"]).Select(Path.GetFileName));
    }

    [Fact]
    public async Task Other_files_and_links_in_the_manifest_folder_cause_a_warning()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/kubernetes/manifests/etcd.yaml.bak", "");
        Directory.CreateDirectory(host["/etc/kubernetes/manifests/folder"]);
        File.CreateSymbolicLink(host["/etc/kubernetes/manifests/link"], "/etc/passwd");

        await InstallAsync(host);

        string warning = Assert.Single(_warnings);
        Wording.Mentions(warning, $"{TestHost.HostName}: ", " /etc/kubernetes/manifests/");
        Wording.Approve(warning, @"(?<=/etc/kubernetes/manifests/)[\w.-]*\w");
        Assert.Contains("/etc/kubernetes/manifests/etcd.yaml.bak", warning, StringComparison.Ordinal);
        Assert.Contains("/etc/kubernetes/manifests/link", warning, StringComparison.Ordinal);
        Assert.DoesNotContain("folder/", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_that_was_stopped_is_not_started()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(MemberItems.StoppedManifestPath, "manifest", "600");

        Assert.Equal("MemberStopped", (await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host))).ErrorId);
        Assert.False(File.Exists(host[MemberItems.ManifestPath]));
    }

    [Fact]
    public async Task A_kubelet_that_does_not_run_is_a_warning()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Unit(active: "activating", sub: "auto-restart");

        await InstallAsync(host);

        Wording.Approve(_warnings);
    }

    [Fact]
    public async Task Wrong_files_are_named_and_the_manifest_is_not_placed()
    {
        await using TestHost host = await TestHost.CreateAsync();
        var expected = new ExpectedFiles(null, false, null, null, new Dictionary<string, StagedKey>());

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host, expected));

        Assert.Equal("MemberFilesInvalid", error.ErrorId);
        Wording.Approve(error.Message.Replace(host.HomeOfUser, "<home>", StringComparison.Ordinal));
        Assert.False(Directory.Exists(host["/etc/kubernetes"]));
    }

    [Fact]
    public async Task Kubeadm_writes_the_manifest_from_the_copied_configuration()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("~/kubeadmcfg.yaml", "configuration\n");
        host.Install("kubeadm", """
            [ "$1" = version ] && { echo v1.36.3; exit; }
            [ "$*" = "init phase etcd local --config=/dev/stdin" ] || exit 9
            cp "${5#--config=}" /etc/kubernetes/manifests/etcd.yaml
            """);

        EtcdStaticPod first = await InstallAsync(host, generator: EtcdManifestGenerator.Kubeadm);
        EtcdStaticPod second = await InstallAsync(host, generator: EtcdManifestGenerator.Kubeadm);

        Assert.Equal((EtcdChange.Created, EtcdChange.Unchanged), (first.Status, second.Status));
        Assert.Equal("configuration\n", host.Read(MemberItems.ManifestPath));
        Assert.Equal("kubeadm v1.36.3 init phase etcd local", first.Steps[^1].Reason);
        Assert.Equal(
            Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes("configuration\n"))).ToLowerInvariant(),
            first.Steps[^1].Sha256);
    }

    [Theory]
    [InlineData(null, true, "KubeadmNotFound")]
    [InlineData("exit 0", false, "KubeadmConfigMissing")]
    [InlineData(
        "[ $1 = version ] && { echo v1.28.1; exit; }; echo W: old >&2; echo 'no kind \"ClusterConfiguration\" is registered' >&2; exit 3",
        true,
        "KubeadmFailed")]
    public async Task A_kubeadm_failure_is_reported_with_its_last_output_lines(string? kubeadm, bool hasConfig, string errorId)
    {
        await using TestHost host = await TestHost.CreateAsync();
        Assert.SkipWhen(File.Exists("/usr/bin/kubeadm"), "this machine has a kubeadm");
        if (kubeadm is not null)
        {
            host.Install("kubeadm", kubeadm);
        }

        if (hasConfig)
        {
            host.Write("~/kubeadmcfg.yaml", "configuration\n");
        }

        EtcdHostException error =
            await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host, generator: EtcdManifestGenerator.Kubeadm));

        Assert.Equal(errorId, error.ErrorId);
        Wording.Approve(error.Message);
    }

    private Task<EtcdStaticPod> InstallAsync(
        TestHost host, ExpectedFiles? expected = null, EtcdManifestGenerator generator = EtcdManifestGenerator.Native)
        => StaticPodInstaller.InstallAsync(
            host.Session, TestHost.FirstMember(Samples.Guide()), expected, generator,
            new ChangeTools(new OperationLog(_ => { }, _warnings.Add)),
            TestContext.Current.CancellationToken);
}
