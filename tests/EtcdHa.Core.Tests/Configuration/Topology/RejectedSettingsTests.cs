using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Tests.Configuration.Topology;

/// <summary>A topology with a value that etcd rejects must still load, because the status and a recovery need it.</summary>
public sealed class RejectedSettingsTests
{
    [Theory]
    [InlineData("3.6.8", "quota-backend-bytes=8GB")]
    [InlineData("3.6.8", "quota-backend-bytes=9223372036854775808")]
    [InlineData("3.6.8", "quota-backend-bytes=8.589934592e+09")]
    [InlineData("3.6.8", "snapshot-count=-1")]
    [InlineData("3.6.8", "snapshot-count=09")]
    [InlineData("3.6.8", "max-concurrent-streams=4294967296")]
    [InlineData("3.6.8", "max-learners=two")]
    [InlineData("3.6.8", "enable-pprof=yes")]
    [InlineData("3.6.8", "enable-pprof=")]
    [InlineData("3.6.8", "version=true")]
    [InlineData("3.6.8", "grpc-keepalive-timeout=20")]
    [InlineData("3.6.8", "compact-hash-check-time=0s")]
    [InlineData("3.5.30", "experimental-corrupt-check-time=1d")]
    [InlineData("3.6.8", "auto-compaction-retention=7d")]
    [InlineData("3.6.8", "auto-compaction-retention=-1")]
    [InlineData("3.6.8", "auto-compaction-mode=Periodic")]
    [InlineData("3.6.8", "log-level=“warn”")]
    [InlineData("3.6.8", "log-level=warning")]
    [InlineData("3.5.30", "logger=capnslog")]
    [InlineData("3.6.8", "log-format=text")]
    [InlineData("3.6.8", "tls-min-version=1.2")]
    [InlineData("3.6.8", "cipher-suites=\"TLS_AES_128_GCM_SHA256\"")]
    [InlineData("3.6.8", "cipher-suites=TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384")]
    [InlineData("3.6.8", "cipher-suites=TLS_AES_128_GCM_SHA256,ECDHE-RSA-AES128-GCM-SHA256")]
    [InlineData("3.6.8", "v2-deprecation=not-yet")]
    [InlineData("3.6.8", "feature-gates=InitialCorruptCheck")]
    [InlineData("3.6.8", "feature-gates=InitialCorruptCheck=yes")]
    [InlineData("3.6.8", "feature-gates=PriorityRequest=true")]
    [InlineData("3.6.8", "listen-metrics-urls=http://127.0.0.1:2381/metrics")]
    [InlineData("3.6.8", "listen-metrics-urls=http://etcd.example.com:2381")]
    [InlineData("3.6.8", "heartbeat-interval=0")]
    [InlineData("3.6.8", "heartbeat-interval=250")]
    [InlineData("3.6.8", "election-timeout=50001")]
    [InlineData("3.6.8", "tls-min-version=TLS1.3", "tls-max-version=TLS1.2")]
    [InlineData("3.6.8", "tls-min-version=TLS1.3", "cipher-suites=TLS_AES_128_GCM_SHA256")]
    [InlineData("3.6.99", "log-level=“warn”")]
    [InlineData("latest", "quota-backend-bytes=8GB")]
    public void A_value_that_etcd_rejects_is_reported_once(string etcd, params string[] arguments)
        => Wording.Mentions(Assert.Single(Warnings(etcd, arguments)), "etcd would exit", arguments[0]);

    [Theory]
    [InlineData("3.6.8", "quota-backend-bytes=$(QUOTA)")]
    [InlineData("3.6.8", "quota-backend-bytes=8_589_934_592")]
    [InlineData("3.6.8", "quota-backend-bytes=0x200000000")]
    [InlineData("3.6.8", "quota-backend-bytes=-1")]
    [InlineData("3.6.8", "snapshot-count=18446744073709551615")]
    [InlineData("3.6.8", "enable-pprof=T")]
    [InlineData("3.6.8", "grpc-keepalive-timeout=0")]
    [InlineData("3.6.8", "auto-compaction-retention=8")]
    [InlineData("3.6.8", "auto-compaction-retention=1h30m")]
    [InlineData("3.6.8", "log-level=WARN")]
    [InlineData("3.7.5", "log-level=warning")]
    [InlineData("3.6.99", "log-level=warning")]
    [InlineData("3.6.8", "listen-metrics-urls=http://localhost:2381, http://[::1]:2399,unix:///run/metrics.sock")]
    [InlineData("3.6.8", "metrics=anything")]
    [InlineData("3.6.8", "auth-token=jwt,sign-method=RS256")]
    [InlineData("3.6.8", "cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305,TLS_RSA_WITH_3DES_EDE_CBC_SHA")]
    [InlineData("3.5.30", "v2-deprecation=not-yet")]
    [InlineData("3.7.5", "feature-gates=PriorityRequest=true, AllAlpha=0,")]
    [InlineData("3.6.8", "heartbeat-interval=250", "election-timeout=1250")]
    [InlineData("3.6.8", "heartbeat-interval=250", "election-timeout=$(TIMEOUT)")]
    public void A_value_that_etcd_may_accept_is_not_reported(string etcd, params string[] arguments)
        => Assert.Empty(Warnings(etcd, arguments));

    [Theory]
    [InlineData("yes", 1)]
    [InlineData("", 0)]
    public void A_variable_has_the_type_of_its_flag_unless_it_is_empty(string value, int warnings)
        => Assert.Equal(warnings, Warnings(Samples.Guide() with { ExtraEnvs = [new("ETCD_ENABLE_PPROF", value)] }).Length);

    [Fact]
    public void Typographic_quotes_are_reported_also_where_etcd_accepts_any_text()
        => Wording.Mentions(Assert.Single(Warnings("3.6.8", "metrics=“extensive”")), "metrics", "quotes");

    [Fact]
    public void A_rejected_secret_is_not_shown() => Assert.DoesNotContain(
        "sesame", Assert.Single(Warnings("3.6.8", "auth-token=sesame")), StringComparison.Ordinal);

    private static string[] Warnings(string etcd, params string[] arguments)
        => Warnings(Samples.Guide(etcd.StartsWith("3.5", StringComparison.Ordinal) ? "v1.33.13" : "v1.36.3") with
        {
            ImageTag = etcd,
            ExtraArgs = [.. arguments.Select(argument => new EtcdNameValue(argument))],
        });

    private static string[] Warnings(EtcdTopology topology)
        => [.. TopologyRules.Validate(topology).Warnings
            .Except(TopologyRules.Validate(topology with { ExtraArgs = [], ExtraEnvs = [] }).Warnings)];
}
