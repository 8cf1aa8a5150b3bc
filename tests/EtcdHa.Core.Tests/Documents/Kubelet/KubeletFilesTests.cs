using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Tests.Documents.Kubelet;

public sealed class KubeletFilesTests
{
    private static readonly KubeletSettings GuideSettings = new();

    [Fact]
    public void The_drop_in_matches_the_kubeadm_guide_if_the_configuration_path_does()
    {
        var options = new KubeletOptions(ConfigPath: KubeletOptions.GuideConfigPath);

        Assert.Equal(
            "[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --config=/etc/systemd/system/kubelet.service.d/kubelet.conf\n"
                + "Restart=always\n",
            KubeletFiles.DropIn(options, GuideSettings));
        Assert.Equal("/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf", options.DropInPath);
    }

    [Fact]
    public void The_configuration_has_the_fields_of_the_kubeadm_guide_in_the_same_order()
    {
        const string Text = """
            apiVersion: kubelet.config.k8s.io/v1beta1
            kind: KubeletConfiguration
            authentication:
              anonymous:
                enabled: false
              webhook:
                enabled: false
            authorization:
              mode: AlwaysAllow
            cgroupDriver: systemd
            address: 127.0.0.1
            containerRuntimeEndpoint: unix:///var/run/containerd/containerd.sock
            staticPodPath: /etc/kubernetes/manifests

            """;

        Assert.Equal(Text, KubeletFiles.Configuration(new KubeletOptions(), GuideSettings));
    }

    [Fact]
    public void The_default_configuration_path_is_outside_the_systemd_drop_in_folder() =>
        Assert.DoesNotContain(".service.d", new KubeletOptions().ConfigPath, StringComparison.Ordinal);

    [Fact]
    public void Custom_paths_and_runtime_settings_appear_in_the_drop_in_and_the_configuration()
    {
        var options = new KubeletOptions("/srv/manifests", "/etc/k let/100%.yaml");
        KubeletSettings settings =
            GuideSettings with { CgroupDriver = "cgroupfs", ContainerRuntimeEndpoint = "unix:///run/crio/crio.sock" };

        Assert.Contains(
            "/usr/bin/kubelet \"--config=/etc/k let/100%%.yaml\"\n", KubeletFiles.DropIn(options, settings), StringComparison.Ordinal);
        string configuration = KubeletFiles.Configuration(options, settings);
        Assert.Contains("\ncgroupDriver: cgroupfs\n", configuration, StringComparison.Ordinal);
        Assert.Contains("\ncontainerRuntimeEndpoint: unix:///run/crio/crio.sock\n", configuration, StringComparison.Ordinal);
        Assert.EndsWith("\nstaticPodPath: /srv/manifests\n", configuration, StringComparison.Ordinal);
    }

    // The ExecStart lines in the kubeadm guide for Kubernetes 1.13, 1.15 and 1.23.
    [Theory]
    [InlineData("v1.13.12", "--address=127.0.0.1 --pod-manifest-path=/etc/kubernetes/manifests --allow-privileged=true")]
    [InlineData("v1.15.12", "--address=127.0.0.1 --pod-manifest-path=/etc/kubernetes/manifests --cgroup-driver=systemd")]
    [InlineData("v1.22.17", "--address=127.0.0.1 --pod-manifest-path=/etc/kubernetes/manifests --cgroup-driver=systemd")]
    [InlineData(
        "v1.23.17",
        "--address=127.0.0.1 --pod-manifest-path=/etc/kubernetes/manifests --cgroup-driver=systemd --container-runtime=remote "
            + "--container-runtime-endpoint=unix:///var/run/containerd/containerd.sock")]
    [InlineData(
        "v1.26.15",
        "--address=127.0.0.1 --pod-manifest-path=/etc/kubernetes/manifests --cgroup-driver=systemd --container-runtime=remote "
            + "--container-runtime-endpoint=unix:///var/run/containerd/containerd.sock")]
    [InlineData("v1.27.0", "--config=/etc/kubernetes/kubelet-etcd.yaml")]
    public void The_default_drop_in_of_each_generation_matches_the_kubeadm_guide(string version, string arguments)
    {
        var options = new KubeletOptions();

        KubeletSettings settings = KubeletSettingsResolver.Decide("infra0", options, version, "v1.36.3", []);

        Assert.Equal(
            $"[Service]\nExecStart=\nExecStart=/usr/bin/kubelet {arguments}\nRestart=always\n", KubeletFiles.DropIn(options, settings));
        Wording.Approve(Assert.Single(settings.Warnings));
    }

    [Fact]
    public void Extra_fields_are_merged_into_existing_sections_or_appended_in_alphabetical_order()
    {
        const string Setting = """
            {"volumePluginDir":"/var/lib/kubelet/volumeplugins","failCgroupV1":false,"resolvConf":"",
             "maxPods":20,"cpuCFSQuotaPeriod":"10ms",
             "authentication":{"x509":{"clientCAFile":"/etc/ca.crt"}},"evictionHard":{"memory.available":"5%"},
             "allowedUnsafeSysctls":["net.*"],"systemReserved":{}}
            """;

        string text = KubeletFiles.Configuration(new KubeletOptions(Setting: Setting), GuideSettings);

        Assert.Contains(
            "\n  webhook:\n    enabled: false\n  x509:\n    clientCAFile: /etc/ca.crt\nauthorization:\n", text, StringComparison.Ordinal);
        Assert.EndsWith(
            """
            staticPodPath: /etc/kubernetes/manifests
            allowedUnsafeSysctls: ["net.*"]
            cpuCFSQuotaPeriod: 10ms
            evictionHard:
              memory.available: 5%
            failCgroupV1: false
            maxPods: 20
            resolvConf: ""
            systemReserved: {}
            volumePluginDir: /var/lib/kubelet/volumeplugins

            """,
            text,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"staticPodPath":"/x"}""", "KubeletSettingReserved", "staticPodPath")]
    [InlineData("""{"StaticPodPath":"/x"}""", "KubeletSettingInvalid", "StaticPodPath")]
    [InlineData("""{"staticpodpath":"/x"}""", "KubeletSettingReserved", "staticpodpath")]
    [InlineData("""{"address":"0.0.0.0"}""", "KubeletSettingReserved", "address")]
    [InlineData("""{"healthzPort":0}""", "KubeletSettingReserved", "healthzPort")]
    [InlineData("""{"authentication":{"anonymous":{"enabled":true}}}""", "KubeletSettingReserved", "authentication.anonymous.enabled")]
    [InlineData("""{"authorization":"Webhook"}""", "KubeletSettingReserved", "authorization")]
    [InlineData("""{"resolvConf":null}""", "KubeletSettingInvalid", "resolvConf")]
    [InlineData("""{"evictionHard":{"memory.available":null}}""", "KubeletSettingInvalid", "memory.available")]
    [InlineData("""{"fail cgroup":false}""", "KubeletSettingInvalid", "fail cgroup")]
    [InlineData("[]", "KubeletSettingInvalid", "[]")]
    [InlineData("{", "KubeletSettingInvalid", "{")]
    public void A_reserved_or_invalid_setting_is_refused_by_name(string setting, string errorId, string name)
    {
        EtcdHostException error = Assert.Throws<EtcdHostException>(() => KubeletConfiguration.Check(setting));
        Assert.Equal((errorId, name), (error.ErrorId, error.Subject));
    }

    [Fact]
    public void Extra_fields_are_refused_for_a_kubelet_that_is_configured_with_flags()
    {
        var options = new KubeletOptions(Setting: """{"failSwapOn":false}""");
        EtcdHostException error =
            Assert.Throws<EtcdHostException>(() => KubeletSettingsResolver.Decide("infra0", options, "v1.26.15", "v1.36.3", []));
        Assert.Equal("KubeletSettingUnsupported", error.ErrorId);
    }

    [Theory]
    [InlineData(
        "[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --address=127.0.0.1 --pod-manifest-path=/etc/kubernetes/manifests "
            + "--allow-privileged=true --cgroup-driver=systemd --container-runtime=remote\nRestart=always\n",
        "")]
    [InlineData(
        "[Service]\nEnvironment=\"HTTPS_PROXY=http://u:sesame@proxy\" \"MORE=--v=2\"\n"
            + "# Slice=x --gone=1\nExecStart=\nExecStart=/usr/bin/kubelet --config=/x \\\n"
            + "  --pod-infra-container-image=registry.example/pause:3.2 --runtime-request-timeout=15m\n",
        "Environment, --v, --pod-infra-container-image, --runtime-request-timeout")]
    [InlineData(
        "kind: KubeletConfiguration\ncgroupDriver: cgroupfs\nfailSwapOn: false\nevictionHard:\n  memory.available: 5%\n",
        "failSwapOn, evictionHard")]
    public void Settings_that_the_new_files_drop_are_listed_without_their_values(string old, string lost)
        => Assert.Equal(lost, string.Join(", ", KubeletFiles.DroppedSettings(old, new KubeletOptions(), GuideSettings)));

    [Fact]
    public void A_flag_is_not_reported_as_dropped_if_the_equivalent_field_is_set()
        => Assert.Empty(KubeletFiles.DroppedSettings(
            "ExecStart=/usr/bin/kubelet --runtime-request-timeout=15m",
            new KubeletOptions(Setting: """{"runtimeRequestTimeout":"15m"}"""),
            GuideSettings));
}
