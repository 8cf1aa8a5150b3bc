using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Tests.Documents.Kubelet;

public sealed class KubeletSettingsResolverTests
{
    private static readonly ObservedRuntime Containerd =
        new(EtcdContainerRuntime.Containerd, "/run/containerd/containerd.sock", "systemd", new Version(1, 7, 2));
    private static readonly ObservedRuntime DisabledContainerd = Containerd with { ServesCri = false };
    private static readonly ObservedRuntime CriO = new(EtcdContainerRuntime.CriO, "/var/run/crio/crio.sock", "cgroupfs");
    private static readonly ObservedRuntime Docker = new(EtcdContainerRuntime.Docker, "/var/run/docker.sock", "cgroupfs");
    private static readonly ObservedRuntime CriDockerd = new(EtcdContainerRuntime.CriDockerd, "/var/run/cri-dockerd.sock", "systemd");

    [Fact]
    public void A_drop_in_with_a_removed_kubelet_flag_is_refused_with_flag_release_and_remedy()
    {
        EtcdHostException error = Refused(new KubeletOptions(Generation: EtcdKubeletGeneration.Flags113), "v1.15.0", Docker);
        Assert.Equal("KubeletFlagRemoved", error.ErrorId);
        Wording.Mentions(error.Message, "v1.15.0", "Flags113", "--allow-privileged", " 1.15");
        Assert.Contains("-Generation Flags115", error.RecommendedAction, StringComparison.Ordinal);

        error = Refused(new KubeletOptions(Generation: EtcdKubeletGeneration.Flags123), "v1.27.0", Containerd);
        Wording.Mentions(error.Message, "--container-runtime,", " 1.27");
        Assert.Contains("-Generation ConfigFile", error.RecommendedAction, StringComparison.Ordinal);
    }

    [Fact]
    public void A_configuration_file_is_refused_where_the_kubelet_would_not_read_its_endpoint()
    {
        EtcdHostException error = Refused(new KubeletOptions(Generation: EtcdKubeletGeneration.ConfigFile), "v1.26.15", Containerd);
        Assert.Equal("KubeletFieldUnsupported", error.ErrorId);
        Assert.Contains("-Generation Flags123", error.RecommendedAction, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(EtcdKubeletGeneration.Flags113, "v1.14.10")]
    [InlineData(EtcdKubeletGeneration.Flags115, "v1.14.10")]
    [InlineData(EtcdKubeletGeneration.Flags123, "v1.13.0")]
    [InlineData(EtcdKubeletGeneration.Flags115, "v1.36.3")]
    public void A_generation_is_accepted_if_the_kubelet_supports_its_flags(EtcdKubeletGeneration generation, string version)
        => Assert.Equal(generation, Decide(new KubeletOptions(Generation: generation), version, CriO).Generation);

    [Fact]
    public void A_current_kubelet_gets_the_endpoint_flag_but_not_the_removed_container_runtime_flag()
    {
        var options = new KubeletOptions(Generation: EtcdKubeletGeneration.Flags115);
        Assert.Equal(
            [
                "--address=127.0.0.1",
                "--pod-manifest-path=/etc/kubernetes/manifests",
                "--cgroup-driver=cgroupfs",
                "--container-runtime-endpoint=unix:///var/run/crio/crio.sock",
            ],
            KubeletFiles.Arguments(options, Decide(options, "v1.36.3", CriO)));
    }

    [Fact]
    public void Docker_before_Kubernetes_1_24_needs_no_endpoint_and_its_containerd_is_ignored()
    {
        var options = new KubeletOptions();
        KubeletSettings settings = Decide(options, "v1.23.17", Containerd, Docker);
        Assert.Equal((EtcdContainerRuntime.Docker, (string?)null), (settings.Runtime, settings.ContainerRuntimeEndpoint));
        Assert.Equal(
            ["--address=127.0.0.1", "--pod-manifest-path=/etc/kubernetes/manifests", "--cgroup-driver=cgroupfs"],
            KubeletFiles.Arguments(options, settings));
    }

    [Fact]
    public void Kubernetes_1_13_gets_the_cgroup_driver_flag_only_for_a_nondefault_driver()
    {
        var options = new KubeletOptions();
        const string guideArguments = "--address=127.0.0.1 --pod-manifest-path=/etc/kubernetes/manifests --allow-privileged=true";
        Assert.Equal(guideArguments, string.Join(' ', KubeletFiles.Arguments(options, Decide(options, "v1.13.0", Docker))));
        Assert.Equal(
            guideArguments + " --cgroup-driver=systemd",
            string.Join(' ', KubeletFiles.Arguments(options, Decide(options, "v1.13.0", Docker with { CgroupDriver = "systemd" }))));
    }

    [Fact]
    public void Docker_requires_cri_dockerd_from_Kubernetes_1_24()
    {
        Assert.Equal("DockershimRemoved", Refused(new KubeletOptions(), "v1.24.0", Docker).ErrorId);
        Assert.Equal("DockershimRemoved", Refused(new KubeletOptions(), "v1.36.3", DisabledContainerd, Docker).ErrorId);
        Assert.Equal(
            "unix:///var/run/cri-dockerd.sock",
            Decide(new KubeletOptions(), "v1.36.3", DisabledContainerd, CriDockerd, Docker).ContainerRuntimeEndpoint);
    }

    [Fact]
    public void Several_runtimes_are_refused_unless_an_endpoint_is_given()
    {
        EtcdHostException error = Refused(new KubeletOptions(), "v1.36.3", Containerd, CriO);
        Assert.Equal("ContainerRuntimeAmbiguous", error.ErrorId);
        Assert.Contains(
            "Containerd (unix:///run/containerd/containerd.sock), CriO (unix:///var/run/crio/crio.sock)",
            error.Message,
            StringComparison.Ordinal);

        KubeletSettings settings =
            Decide(new KubeletOptions(ContainerRuntimeEndpoint: "unix:///run/crio/crio.sock"), "v1.36.3", Containerd, CriO);
        Assert.Equal(
            (EtcdContainerRuntime.CriO, "unix:///run/crio/crio.sock", "cgroupfs"),
            (settings.Runtime, settings.ContainerRuntimeEndpoint, settings.CgroupDriver));
    }

    [Fact]
    public void A_containerd_without_CRI_is_refused_whether_it_was_detected_or_specified()
    {
        Assert.Equal("ContainerdCriDisabled", Refused(new KubeletOptions(), "v1.36.3", DisabledContainerd).ErrorId);
        Assert.Equal(
            "ContainerdCriDisabled",
            Refused(
                new KubeletOptions(ContainerRuntimeEndpoint: "unix:///var/run/containerd/containerd.sock"),
                "v1.36.3",
                DisabledContainerd).ErrorId);
        Assert.Equal(
            "ContainerdCriNotLoaded",
            Refused(new KubeletOptions(), "v1.36.3", DisabledContainerd with { HasUnsupportedCgroupFlag = true }).ErrorId);
    }

    [Fact]
    public void A_cgroup_driver_that_differs_from_the_runtime_is_refused_with_both_drivers_and_the_file()
    {
        EtcdHostException error = Refused(new KubeletOptions(CgroupDriver: "cgroupfs"), "v1.33.1", Containerd);
        Assert.Equal("CgroupDriverMismatch", error.ErrorId);
        Wording.Approve(error.Message);
        Assert.Contains("/etc/containerd/config.toml", error.RecommendedAction, StringComparison.Ordinal);
    }

    [Fact]
    public void A_kubelet_of_1_34_takes_the_driver_from_containerd_2()
    {
        ObservedRuntime two = Containerd with { Version = new Version(2, 0, 0) };
        var options = new KubeletOptions(CgroupDriver: "cgroupfs");
        Wording.Approve(Assert.Single(Decide(options, "v1.34.0", two).Warnings));
        Assert.Equal("CgroupDriverMismatch", Refused(options, "v1.33.9", two).ErrorId);
        Assert.Equal("CgroupDriverMismatch", Refused(options, "v1.34.0", Containerd).ErrorId);
    }

    [Fact]
    public void An_unknown_cgroup_driver_defaults_to_the_kubeadm_guide_with_a_warning()
    {
        KubeletSettings settings = Decide(new KubeletOptions(), "v1.36.3", Containerd with { CgroupDriver = null });
        Assert.Equal("systemd", settings.CgroupDriver);
        Wording.Approve(Assert.Single(settings.Warnings));
        Assert.Empty(Decide(new KubeletOptions(CgroupDriver: "cgroupfs"), "v1.36.3", Containerd with { CgroupDriver = null }).Warnings);
    }

    [Theory]
    [InlineData("/run/crio/crio.sock")]
    [InlineData("tcp://127.0.0.1:1")]
    [InlineData("unix://run/crio.sock")]
    [InlineData("unix:///run/cr io.sock")]
    [InlineData("unix:///run/\u001b[2J")]
    public void An_endpoint_that_is_not_a_valid_Unix_socket_URL_is_refused(string endpoint)
        => Assert.Equal(
            "ContainerRuntimeEndpointInvalid", Refused(new KubeletOptions(ContainerRuntimeEndpoint: endpoint), "v1.36.3").ErrorId);

    [Fact]
    public void An_endpoint_without_a_detected_runtime_causes_a_warning()
    {
        KubeletSettings settings = Decide(new KubeletOptions(ContainerRuntimeEndpoint: "unix:///run/new.sock"), "v1.36.3", Containerd);
        Assert.Equal("unix:///run/new.sock", settings.ContainerRuntimeEndpoint);
        Assert.Null(settings.Runtime);
        Assert.Contains("unix:///run/new.sock", Assert.Single(settings.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_kubelet_version_defaults_to_the_version_of_the_topology_with_a_warning()
    {
        KubeletSettings settings = KubeletSettingsResolver.Decide("h", new KubeletOptions(), "", "v1.22.17", [CriO]);
        Assert.Equal(EtcdKubeletGeneration.Flags115, settings.Generation);
        Assert.Contains("v1.22.17", Assert.Single(settings.Warnings), StringComparison.Ordinal);
    }

    private static KubeletSettings Decide(KubeletOptions options, string version, params ObservedRuntime[] found)
        => KubeletSettingsResolver.Decide("infra0", options, version, "v1.36.3", found);

    private static EtcdHostException Refused(KubeletOptions options, string version, params ObservedRuntime[] found)
        => Assert.Throws<EtcdHostException>(() => Decide(options, version, found));
}
