using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Tests.Configuration.Topology;
using YamlDotNet.RepresentationModel;

namespace EtcdHa.Core.Tests.Documents.Kubeadm;

public sealed class ExternalConfigWriterTests
{
    [Theory]
    [InlineData("v1.36.3", null, "v1beta4")]
    [InlineData("v1.36.3", "v1beta3", "v1beta3")]
    [InlineData("v1.30.14", null, "v1beta3")]
    public void The_configuration_lists_every_client_URL_and_the_file_paths_of_the_kubeadm_guide(string version, string? given, string api)
    {
        EtcdExternalConfig config = Write(Samples.Guide() with { ClientPort = 3379 }, version, given);

        string expected = $"""
            apiVersion: "kubeadm.k8s.io/{api}"
            kind: ClusterConfiguration
            kubernetesVersion: {version}
            etcd:
                external:
                    endpoints:
                    - https://10.0.0.6:3379
                    - https://10.0.0.7:3379
                    - https://10.0.0.8:3379
                    caFile: /etc/kubernetes/pki/etcd/ca.crt
                    certFile: /etc/kubernetes/pki/apiserver-etcd-client.crt
                    keyFile: /etc/kubernetes/pki/apiserver-etcd-client.key

            """;
        Assert.Equal(expected, config.Content);
        Assert.Equal(api, config.ApiVersion);
    }

    [Fact]
    public void IPv6_endpoints_are_read_back_unchanged()
    {
        EtcdExternalConfig config = Write(Samples.GuideOnIPv6(), "v1.36.3");

        var stream = new YamlStream();
        stream.Load(new StringReader(config.Content));
        var endpoints = (YamlSequenceNode)stream.Documents[0].RootNode["etcd"]["external"]["endpoints"];
        Assert.Equal(
            ["https://[fd00:10::6]:2379", "https://[fd00:10::7]:2379", "https://[fd00:10::8]:2379"],
            endpoints.Select(e => ((YamlScalarNode)e).Value));
        Assert.Equal(endpoints.Select(e => ((YamlScalarNode)e).Value), config.Endpoints);
    }

    [Theory]
    [InlineData("v1.20.2", null, "/ca.crt", "ExternalConfigApiVersionUnsupported")]
    [InlineData("v1.36.3", "v1beta2", "/ca.crt", "KubeadmApiVersionTooOld")]
    [InlineData("v1.30.14", "v1beta4", "/ca.crt", "KubeadmApiVersionTooNew")]
    [InlineData("v1.36", null, "/ca.crt", "KubernetesVersionInvalid")]
    [InlineData("v1.36.3", null, "ca.crt", "PathNotAbsolute")]
    [InlineData("v1.36.3", null, "/a/../ca.crt", "PathInvalid")]
    public void An_unusable_version_or_path_is_refused(string version, string? api, string caFile, string errorId)
    {
        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() =>
            ExternalConfigWriter.Write(
                Samples.Guide(), version, api, caFile, ExternalConfigWriter.DefaultCertFile, ExternalConfigWriter.DefaultKeyFile));

        Assert.Equal(errorId, error.ErrorId);
    }

    private static EtcdExternalConfig Write(EtcdTopology topology, string version, string? api = null) =>
        ExternalConfigWriter.Write(
            topology, version, api, ExternalConfigWriter.DefaultCaFile, ExternalConfigWriter.DefaultCertFile,
            ExternalConfigWriter.DefaultKeyFile);
}
