using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Tests.Host.Etcd;

public sealed class ServiceSettingsTests
{
    private const string Image = "registry.k8s.io/etcd:3.5.16-0";

    [Fact]
    public void Flags_override_variables_and_unusable_settings_are_named()
    {
        (EtcdNameValue[] portable, string[] leftOut) = ServiceSettings.Read(
            ["etcd", "--name=a", "--max-wals", "7", "--peer-cert-allowed-cn=old", "--client-crl-file=/crl", "--client-cert-auth"],
            [
                "ETCD_MAX_WALS=8",
                "ETCD_MAX_REQUEST_BYTES=10485760",
                "ETCD_VERSION=3.5.16",
                "ETCD_LOG_OUTPUTS=/var/log/etcd",
                "ETCD_LOG_FORMAT=json",
            ],
            null).Partition(Image);

        Assert.Equal([new("max-request-bytes=10485760"), new("max-wals=7"), new("peer-cert-allowed-cn=old")], portable);
        Assert.Equal(["client-crl-file", "log-format", "log-outputs"], leftOut);
    }

    [Fact]
    public void The_values_in_a_configuration_file_are_converted_to_the_syntax_of_flags()
    {
        const string Config = """
            heartbeat-interval: 250
            grpc-keepalive-min-time: 5000000000
            cors:
            cipher-suites:
            - A
            - B
            peer-transport-security:
              cert-file: /etc/etcd/peer.crt
              client-cert-auth: false
            """;

        (EtcdNameValue[] portable, string[] leftOut) = ServiceSettings.Read([], [], Config).Partition(Image);

        Assert.Equal([new("cipher-suites=A,B"), new("grpc-keepalive-min-time=5000000000ns"), new("heartbeat-interval=250")], portable);
        Assert.Equal(["peer-client-cert-auth"], leftOut);
    }

    [Fact]
    public void The_allowed_names_in_a_configuration_file_get_the_names_of_their_flags()
    {
        const string Config = """
            client-transport-security: { allowed-hostname: [api] }
            peer-transport-security: { allowed-cn: [etcd] }
            """;

        Assert.Equal(
            [new("client-cert-allowed-hostname=api"), new("peer-cert-allowed-cn=etcd")],
            ServiceSettings.Read([], [], Config).Partition(Image).Portable);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{ broken")]
    public void An_unreadable_configuration_file_is_named(string config)
        => Assert.Equal(["config-file"], ServiceSettings.Read([], [], config).Partition(Image).LeftOut);

    [Fact]
    public void An_old_flag_name_that_conflicts_with_the_manifest_of_etcd_3_6_is_left_out()
    {
        var settings = ServiceSettings.Read(["--experimental-initial-corrupt-check=true"], [], null);

        Assert.Single(settings.Partition(Image).Portable);
        Assert.Single(settings.Partition("registry.k8s.io/etcd:3.6.8-0").LeftOut);
    }
}
