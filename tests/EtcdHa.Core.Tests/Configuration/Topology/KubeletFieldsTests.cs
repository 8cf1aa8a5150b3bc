using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Tests.Configuration.Topology;

public sealed class KubeletFieldsTests
{
    private const string Start = """
        apiVersion: etcdha/v1
        kind: EtcdTopology
        kubernetesVersion: v1.36.3
        members:
        - name: infra0
          address: 10.0.0.6
        - name: infra1
          address: 10.0.0.7
          kubelet: { containerRuntimeEndpoint: "unix:///run/crio/crio.sock" }

        """;

    private const string Settings =
        """{"clusterDNS":["10.0.0.10"],"evictionHard":{"memory.available":"5%"},"failSwapOn":false,"maxPods":17,"providerID":"17"}""";

    [Fact]
    public void Settings_survive_a_round_trip_and_a_member_overrides_single_kubelet_options()
    {
        EtcdTopology topology = Read("""
            caKeyHost: infra1
            throughSsh: true
            kubelet:
              cgroupDriver: cgroupfs
              generation: ConfigFile
              settings:
                providerID: "17"
                maxPods: 17
                failSwapOn: false
                evictionHard: { memory.available: 5% }
                clusterDNS:
                - 10.0.0.10
            """);
        EtcdTopology again = TopologyFile.Read(TopologyFile.Write(topology), "again.yaml");

        Assert.Equal(("infra1", true, topology.Kubelet), (again.CaKeyHost, again.ThroughSsh, again.Kubelet));
        var shared = new KubeletOptions(Generation: EtcdKubeletGeneration.ConfigFile, CgroupDriver: "cgroupfs", Setting: Settings);
        Assert.Equal(shared, KubeletOptions.Of(again, again.Members[0]));
        Assert.Equal(shared with { ContainerRuntimeEndpoint = "unix:///run/crio/crio.sock" }, KubeletOptions.Of(again, again.Members[1]));
    }

    [Theory]
    [InlineData("caKeyHost: infra9", "CaKeyHostUnknown")]
    [InlineData("kubelet: { configPath: kubelet.yaml }", "KubeletOptionInvalid")]
    [InlineData("kubelet: { dropInPath: /etc/../a.conf }", "KubeletOptionInvalid")]
    [InlineData("kubelet: { cgroupDriver: other }", "KubeletOptionInvalid")]
    [InlineData("kubelet: { containerRuntimeEndpoint: /run/a.sock }", "KubeletOptionInvalid")]
    [InlineData("kubelet: { settings: { address: 0.0.0.0 } }", "KubeletSettingReserved")]
    [InlineData("kubelet: { settings: { evictionHard: { a: null } } }", "KubeletSettingInvalid")]
    [InlineData("kubelet: { settings: { maxPods: 0x10 } }", "TopologyFileTypeMismatch")]
    [InlineData("kubelet: { settings: [a] }", "TopologyFileTypeMismatch")]
    [InlineData("kubelet: { settings: { a: 1, a: 2 } }", "TopologyFileFieldDuplicate")]
    public void An_invalid_value_is_refused(string yaml, string errorId)
        => Assert.Equal(errorId, Assert.ThrowsAny<EtcdHaException>(() => Read(yaml)).ErrorId);

    [Theory]
    [InlineData(null)]
    [InlineData(Settings)]
    [InlineData("""{"authentication":{"x509":{"clientCAFile":"/ca.crt"}}}""")]
    public void Extra_settings_are_read_back_from_a_kubelet_configuration(string? settings)
        => Assert.Equal(settings, KubeletFields.SettingsIn(KubeletConfiguration.Write(new(Setting: settings), new())));

    private static EtcdTopology Read(string yaml) => TopologyRules.Validate(TopologyFile.Read(Start + yaml, "etcd.yaml")).Topology;
}
