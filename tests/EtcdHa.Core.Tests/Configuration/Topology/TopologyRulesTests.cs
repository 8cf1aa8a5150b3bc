using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Tests.Configuration.Topology;

public sealed class TopologyRulesTests
{
    [Fact]
    public void The_kubeadm_guide_topology_with_a_token_is_valid_unchanged_and_without_warnings()
    {
        EtcdTopology topology = Samples.Guide() with { InitialClusterToken = "etcd-cluster-1" };

        ValidatedTopology validated = TopologyRules.Validate(topology);

        Assert.Empty(validated.Warnings);
        Assert.Equal(TopologyFile.Write(topology), TopologyFile.Write(validated.Topology));
    }

    [Fact]
    public void Addresses_versions_and_paths_are_canonicalized()
    {
        EtcdTopology topology = Samples.Guide() with
        {
            KubernetesVersion = "1.36.3",
            DataDir = "/var/lib/etcd/",
            Members = [new("infra0", "FD00:0010::0006") { ServerCertSans = ["FD00:0:0:0::1"] }],
            PeerCertSans = ["2001:DB8:0:0:1:0:0:1"],
        };

        EtcdTopology canonical = TopologyRules.Validate(topology).Topology;

        Assert.Equal("v1.36.3", canonical.KubernetesVersion);
        Assert.Equal("/var/lib/etcd", canonical.DataDir);
        Assert.Equal("fd00:10::6", canonical.Members[0].Address);
        Assert.Equal(["fd00::1"], canonical.Members[0].ServerCertSans);
        Assert.Equal(["2001:db8::1:0:0:1"], canonical.PeerCertSans);
    }

    [Theory]
    [InlineData("infra_0", "infra-0")]
    [InlineData("Infra0", "infra0")]
    [InlineData("-infra0-", "infra0")]
    [InlineData("infra0.", "infra0")]
    [InlineData("", "infra0")]
    public void An_invalid_name_is_refused_with_a_valid_suggestion(string name, string suggestion)
    {
        EtcdTopologyException error = RefusedMember(new(name, "10.0.0.6"), "MemberNameInvalid");

        Wording.Mentions(error.RecommendedAction, $" {suggestion}:");
        Assert.Equal(name, error.Subject);
    }

    [Fact]
    public void An_address_without_a_name_is_refused_with_the_notation_for_both()
        => Wording.Mentions(RefusedMember(new("10.0.0.7", ""), "MemberNameIsAddress").RecommendedAction, "infra0=10.0.0.7");

    [Theory]
    [InlineData("localhost")]
    [InlineData("pki")]
    public void A_name_that_clashes_with_certificates_or_staging_is_refused(string name) =>
        RefusedMember(new(name, "10.0.0.6"), "MemberNameReserved");

    [Theory]
    [InlineData("infra0.example.com")]
    [InlineData("0")]
    [InlineData("10.0.0.6")]
    public void A_subdomain_or_the_member_address_is_a_valid_name(string name) =>
        Assert.Equal(name, TopologyRules.ValidateMember(new(name, "10.0.0.6")).Name);

    [Theory]
    [InlineData("etcd0.example.com", "MemberAddressIsName")]
    [InlineData("10.0.0.06", "MemberAddressInvalid")]
    [InlineData("10.6", "MemberAddressInvalid")]
    [InlineData("0x0a000006", "MemberAddressInvalid")]
    [InlineData("[fd00::6]", "MemberAddressInvalid")]
    [InlineData("[fd00::6]:22", "MemberAddressInvalid")]
    [InlineData("fe80::6%eth0", "MemberAddressInvalid")]
    [InlineData("10.0.0.6 ", "MemberAddressInvalid")]
    [InlineData("", "MemberAddressMissing")]
    [InlineData("::ffff:10.0.0.6", "MemberAddressMapped")]
    [InlineData("0.0.0.0", "MemberAddressUnspecified")]
    [InlineData("::", "MemberAddressUnspecified")]
    [InlineData("224.0.0.1", "MemberAddressNotGlobalUnicast")]
    [InlineData("ff02::1", "MemberAddressNotGlobalUnicast")]
    [InlineData("169.254.1.1", "MemberAddressNotGlobalUnicast")]
    [InlineData("fe80::6", "MemberAddressNotGlobalUnicast")]
    [InlineData("255.255.255.255", "MemberAddressNotGlobalUnicast")]
    public void An_address_kubeadm_or_etcd_cannot_use_is_refused(string address, string errorId) =>
        Assert.Equal("infra0", RefusedMember(new("infra0", address), errorId).Subject);

    [Theory]
    [InlineData("127.0.0.1", "10.0.0.7")]
    [InlineData("127.0.0.2", "10.0.0.7")]
    [InlineData("::1", "fd00::7")]
    public void A_loopback_address_is_refused_for_a_member_on_a_host(string loopback, string other)
    {
        const string ErrorId = "MemberAddressLoopback";

        Refused(t => t with { Members = [new("a", other), new("b", loopback)] }, ErrorId);
        Refused(t => t with { Members = [new("b", loopback) { Ssh = new("ubuntu@10.0.0.6") }] }, ErrorId);
        Assert.Equal(ErrorId, Assert.Throws<EtcdTopologyException>(() => new EtcdMember("a", other).OnHost(loopback)).ErrorId);
    }

    [Fact]
    public void Members_that_are_all_on_loopback_are_accepted_with_a_warning_if_no_port_is_shared()
    {
        static EtcdMember Local(string name, int port)
            => new(name, "127.0.0.1") { ClientPort = port, PeerPort = port + 1, MetricsPort = port + 2 };

        Assert.Single(Accepted(t => t with { Members = [Local("a", 2379), Local("b", 12379), Local("c", 22379)] }));
        Refused(t => t with { Members = [Local("a", 2379), Local("b", 12379), Local("c", 12381)] }, "MemberPortDuplicate");
    }

    [Fact]
    public void A_DNS_name_given_as_an_address_is_refused_with_a_hint_about_dnsName()
    {
        EtcdTopologyException error = RefusedMember(new("infra0", "etcd0.example.com"), "MemberAddressIsName");

        Assert.Contains("dnsName: etcd0.example.com", error.RecommendedAction, StringComparison.Ordinal);
        Wording.Approve(error.RecommendedAction);
    }

    [Fact]
    public void Members_must_differ_in_name_address_and_ssh_target()
    {
        Refused(t => t with { Members = [new("a", "10.0.0.6"), new("a", "10.0.0.7")] }, "MemberNameDuplicate");
        Refused(t => t with { Members = [new("a", "fd00::6"), new("b", "FD00:0::6")] }, "MemberAddressDuplicate");
        Refused(t => t with { Members = [new("a", "10.0.0.6") { ClientPort = 12379 }, new("b", "10.0.0.6")] }, "MemberAddressDuplicate");
        Refused(
            t => t with { Members = [new("a", "10.0.0.6"), new("b", "10.0.0.7") { Ssh = new("ubuntu@10.0.0.6") }] },
            "MemberSshTargetDuplicate");
        Refused(
            t => t with
            {
                Members = [new("a", "10.0.0.6") { Ssh = new("Jump:2201") }, new("b", "10.0.0.7") { Ssh = new("jump:2201") }],
            },
            "MemberSshTargetDuplicate");
        Accepted(t => t with
        {
            Members = [new("a", "10.0.0.6") { Ssh = new("jump:2201") }, new("b", "10.0.0.7") { Ssh = new("jump:2202") }],
        });
    }

    [Fact]
    public void Mixed_address_families_are_refused_with_both_members_named()
    {
        EtcdTopologyException error =
            Refused(t => t with { Members = [new("a", "10.0.0.6"), new("b", "fd00::7")] }, "MemberAddressFamilyMixed");

        Assert.Contains("a", error.Message, StringComparison.Ordinal);
        Assert.Contains("fd00::7", error.Message, StringComparison.Ordinal);
        Assert.Equal("b", error.Subject);
    }

    [Fact]
    public void Ports_must_be_in_range_and_distinct()
    {
        Refused(t => t with { ClientPort = 0 }, "PortInvalid");
        Refused(t => t with { PeerPort = 65536 }, "PortInvalid");
        Refused(t => t with { Ssh = new() { Port = -1 } }, "PortInvalid");
        RefusedMember(new("infra0", "10.0.0.6") { MetricsPort = 70000 }, "PortInvalid");
        Refused(t => t with { ClientPort = 2380 }, "PortDuplicate");
        Refused(t => t with { Members = [new("infra0", "10.0.0.6") { PeerPort = 2381 }] }, "PortDuplicate");
        Accepted(t => t with { Members = [new("infra0", "10.0.0.6") { ClientPort = 2380, PeerPort = 2379 }] });
    }

    [Theory]
    [InlineData("http://10.0.0.6:2379", "PortDuplicate")]
    [InlineData("http://127.0.0.1:2381,http://0.0.0.0:2380", "PortDuplicate")]
    [InlineData("http://0.0.0.0:2381,http://127.0.0.1:2381", "PortDuplicate")]
    [InlineData("http://127.0.0.1:2381,http://10.0.0.6:2381", "ExtraArgConflict")]
    [InlineData("http://127.0.0.1:2381, http://127.0.0.1:2381,http://127.0.0.2:2381", null)]
    [InlineData("http://127.0.0.1:2379", null)]
    [InlineData("http://0.0.0.0:2381", null)]
    public void A_metrics_URL_that_conflicts_with_another_listener_is_refused(string urls, string? errorId)
    {
        EtcdTopology With(EtcdTopology topology) => topology with { ExtraArgs = [new("listen-metrics-urls", urls)] };
        if (errorId is null)
        {
            Accepted(With);
            return;
        }

        Refused(With, errorId);
    }

    [Theory]
    [InlineData("1.36", "KubernetesVersionInvalid")]
    [InlineData("stable-1", "KubernetesVersionInvalid")]
    [InlineData("v1.36.0-rc.1", "KubernetesVersionInvalid")]
    [InlineData("v1.036.0", "KubernetesVersionInvalid")]
    [InlineData("v1.39.0", "KubernetesVersionUnsupported")]
    [InlineData("v1.12.10", "KubernetesVersionUnsupported")]
    [InlineData("v2.36.0", "KubernetesVersionUnsupported")]
    public void An_inexact_or_unsupported_Kubernetes_version_is_refused(string version, string errorId) =>
        Refused(t => t with { KubernetesVersion = version }, errorId);

    [Fact]
    public void The_error_for_an_unknown_version_lists_the_supported_versions() =>
        Assert.Contains(
            "1.31, 1.32, 1.33, 1.34, 1.35, 1.36",
            Refused(t => t with { KubernetesVersion = "v1.99.0" }, "KubernetesVersionUnsupported").RecommendedAction,
            StringComparison.Ordinal);

    [Fact]
    public void The_error_for_an_unknown_minor_version_has_the_command_that_finds_its_image() =>
        Assert.Contains(
            "(Get-EtcdImage -From <host> -KubernetesVersion v1.99.0).Tag",
            Refused(t => t with { KubernetesVersion = "v1.99.0" }, "KubernetesVersionUnsupported").RecommendedAction,
            StringComparison.Ordinal);

    [Fact]
    public void A_future_minor_version_with_an_image_tag_is_treated_like_the_newest_known_version()
    {
        Wording.Approve(Accepted(t => t with { KubernetesVersion = "v1.99.0", ImageTag = "3.7.0-0" }));
        EtcdTopology known = Samples.Guide("v1.37.1") with { ImageTag = "3.7.0-0" };
        Assert.Equal(
            EtcdManifest.Write(known, known.Members[0]),
            EtcdManifest.Write(known with { KubernetesVersion = "v1.99.0" }, known.Members[0]));
    }

    [Fact]
    public void A_patch_release_newer_than_any_known_causes_a_warning() =>
        Assert.Contains(
            Accepted(t => t with { KubernetesVersion = "v1.36.99" }), w => w.Contains("etcd:3.6.8-0", StringComparison.Ordinal));

    [Theory]
    [InlineData("v1.37.1", "v1beta3", "KubeadmApiVersionTooOld", "1.36", "v1beta4")]
    [InlineData("v1.36.3", "v1beta2", "KubeadmApiVersionTooOld", "1.26", "v1beta4 or v1beta3")]
    [InlineData("v1.22.17", "v1beta1", "KubeadmApiVersionTooOld", "1.21", "v1beta3 or v1beta2")]
    [InlineData("v1.20.2", "v1beta4", "KubeadmApiVersionTooNew", "1.31", "v1beta2 or v1beta1")]
    [InlineData("v1.36.3", "v1", "KubeadmApiVersionUnknown", "v1beta1, v1beta2, v1beta3, v1beta4", "v1beta4 or v1beta3")]
    public void An_unsupported_API_version_is_refused_with_the_version_limit_and_the_alternatives(
        string version, string api, string errorId, string bound, string instead)
    {
        EtcdTopologyException error = Refused(t => t with { KubernetesVersion = version, KubeadmApiVersion = api }, errorId);

        Assert.Contains(bound, error.Message, StringComparison.Ordinal);
        Assert.Contains(instead, error.RecommendedAction, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.13.12", "v1beta1")]
    [InlineData("v1.20.2", "v1beta2")]
    [InlineData("v1.30.14", "v1beta3")]
    [InlineData("v1.31.14", "v1beta4")]
    [InlineData("v1.36.3", "v1beta4")]
    public void The_API_version_defaults_to_the_newest_that_kubeadm_reads(string version, string api) =>
        Assert.Equal(api, TopologyRules.Validate(Samples.Guide(version)).Topology.KubeadmApiVersion);

    [Fact]
    public void A_setting_that_an_older_API_version_does_not_support_is_refused()
    {
        Func<EtcdTopology, EtcdTopology>[] changes =
        [
            t => t with { EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256 },
            t => t with { EncryptionAlgorithm = EtcdKeyAlgorithm.Rsa3072 },
            t => t with { CertificateValidityPeriod = TimeSpan.FromHours(100) },
            t => t with { CaCertificateValidityPeriod = TimeSpan.FromHours(8760) },
            t => t with { ExtraEnvs = [new("GOMAXPROCS", "2")] },
            t => t with { ExtraArgs = [new("cipher-suites", "a"), new("cipher-suites", "b")] },
        ];
        Assert.All(changes, change =>
        {
            EtcdTopologyException error = Refused(t => change(t with { KubeadmApiVersion = "v1beta3" }), "KubeadmApiFieldUnsupported");
            Assert.Contains("v1beta4", error.RecommendedAction, StringComparison.Ordinal);
            Accepted(t => change(t with { KubeadmApiVersion = "v1beta4" }));
        });
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(9_000_000_000)]
    public void A_health_check_timeout_that_is_out_of_range_is_refused(long minutes) =>
        Refused(t => t with { HealthCheckTimeout = TimeSpan.FromMinutes(minutes) }, "HealthCheckTimeoutInvalid");

    [Theory]
    [InlineData("status.podIP", "")]
    [InlineData("metadata.labels['tier']", "")]
    [InlineData("spec.nodeName", "")]
    public void A_variable_with_a_supported_fieldRef_is_accepted(string path, string value) =>
        Accepted(t => t with { ExtraEnvs = [new("FROM_FIELD", value) { FieldPath = path }] });

    [Theory]
    [InlineData("status.phase", "")]
    [InlineData("metadata.labels", "")]
    [InlineData("status.podIP", "10.0.0.6")]
    public void An_unsupported_fieldRef_or_a_fieldRef_with_a_value_is_refused(string path, string value) =>
        Refused(t => t with { ExtraEnvs = [new("FROM_FIELD", value) { FieldPath = path }] }, "ExtraEnvFieldInvalid");

    [Theory]
    [InlineData("v1.36.3", "3.5.24-0")]
    [InlineData("v1.34.9", "3.5.10-0")]
    [InlineData("v1.31.14", "3.5.10-0")]
    [InlineData("v1.31.14", "3.4.28-0")]
    [InlineData("v1.33.13", "3.7.0-0")]
    public void An_image_whose_etcd_cannot_start_with_the_manifest_is_refused(string version, string tag) =>
        Refused(t => t with { KubernetesVersion = version, ImageTag = tag }, "ImageTagIncompatible");

    [Theory]
    [InlineData("v1.36.3", "3.6.0-0")]
    [InlineData("v1.36.3", "v3.7.0")]
    [InlineData("v1.34.9", "3.5.24-0")]
    [InlineData("v1.34.9", "3.7.0-0")]
    [InlineData("v1.31.14", "3.6.8-0")]
    [InlineData("v1.31.14", "3.4.30-0")]
    public void An_image_whose_etcd_knows_the_flags_passes(string version, string tag) =>
        Assert.DoesNotContain(
            Accepted(t => t with { KubernetesVersion = version, ImageTag = tag }), w => w.Contains("tag", StringComparison.Ordinal));

    [Fact]
    public void A_tag_without_a_version_causes_a_warning_and_an_invalid_tag_or_repository_is_refused()
    {
        Assert.Contains(Accepted(t => t with { ImageTag = "latest" }), w => w.Contains("'latest'", StringComparison.Ordinal));
        Refused(t => t with { ImageTag = "3.6.8:0" }, "ImageTagInvalid");
        Refused(t => t with { ImageRepository = "registry.example.com/" }, "ImageRepositoryInvalid");
        Refused(t => t with { ImageRepository = "" }, "ImageRepositoryInvalid");
        Accepted(t => t with { ImageRepository = "registry.example.com:5000/mirror/k8s" });
    }

    [Fact]
    public void Directories_must_be_absolute_normalized_and_must_not_overlap()
    {
        Refused(t => t with { DataDir = "var/lib/etcd" }, "PathNotAbsolute");
        Refused(t => t with { CertificatesDir = "" }, "PathNotAbsolute");
        Refused(t => t with { DataDir = "/" }, "PathInvalid");
        Refused(t => t with { DataDir = "/var/../etc" }, "PathInvalid");
        Refused(t => t with { DataDir = "/var//etcd" }, "PathInvalid");
        Refused(t => t with { DataDir = "/var/et\ncd" }, "PathInvalid");
        Refused(t => t with { DataDir = "/etc/kubernetes/pki/etcd" }, "PathsOverlap");
        Refused(t => t with { DataDir = "/etc/kubernetes" }, "PathsOverlap");
        Refused(t => t with { CertificatesDir = "/etc/kubernetes/manifests/pki" }, "PathsOverlap");
        Accepted(t => t with { DataDir = "/data/etcd dir" });
    }

    [Theory]
    [InlineData("Infra0")]
    [InlineData("a_b")]
    [InlineData("*")]
    [InlineData("a.*.b")]
    [InlineData("192.168.005.5")]
    [InlineData("")]
    [InlineData("https://a")]
    public void A_SAN_that_kubeadm_refuses_is_refused(string san)
    {
        Refused(t => t with { ServerCertSans = [san] }, "SanInvalid");
        RefusedMember(new("infra0", "10.0.0.6") { PeerCertSans = [san] }, "SanInvalid");
    }

    [Fact]
    public void The_SANs_of_the_kubeadm_golden_case_are_accepted() =>
        Accepted(
            t => t with
            {
                ServerCertSans = ["infra0.example.com", "*.etcd.example.com", "192.168.5.5", "127.0.0.1", "localhost", "fd00::1"],
            });

    [Fact]
    public void Validity_must_be_positive_whole_seconds_and_a_leaf_must_not_outlast_its_CA()
    {
        Refused(t => t with { CertificateValidityPeriod = TimeSpan.Zero }, "ValidityInvalid");
        Refused(t => t with { CaCertificateValidityPeriod = TimeSpan.FromHours(-1) }, "ValidityInvalid");
        Refused(t => t with { CertificateValidityPeriod = TimeSpan.FromMilliseconds(1500) }, "ValidityInvalid");
        Refused(t => t with { CaCertificateValidityPeriod = TimeSpan.MaxValue }, "ValidityInvalid");
        Refused(t => t with { CertificateValidityPeriod = TimeSpan.FromHours(87601) }, "ValidityInvalid");
        Assert.Contains(
            Accepted(t => t with { CertificateValidityPeriod = TimeSpan.FromHours(8761) }),
            w => w.Contains("8760h", StringComparison.Ordinal));
    }

    [Fact]
    public void ECDSA_P384_requires_Kubernetes_1_34()
    {
        Refused(
            t => t with { KubernetesVersion = "v1.33.13", EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP384 },
            "TopologyKeyAlgorithmUnsupported");
        Accepted(t => t with { KubernetesVersion = "v1.34.0", EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP384 });
    }

    [Theory]
    [InlineData("", "x", "ExtraArgInvalid")]
    [InlineData("--quota-backend-bytes", "1", "ExtraArgInvalid")]
    [InlineData("a b", "1", "ExtraArgInvalid")]
    [InlineData("log-level", "a\0b", "ExtraArgInvalid")]
    [InlineData("log-level", "a\u007Fb", "ExtraArgInvalid")]
    [InlineData("log-level", "a\u0085b", "ExtraArgInvalid")]
    [InlineData("log-level", "a\uFFFEb", "ExtraArgInvalid")]
    [InlineData("name", "other", "ExtraArgConflict")]
    [InlineData("data-dir", "/data", "ExtraArgConflict")]
    [InlineData("initial-cluster", "x", "ExtraArgConflict")]
    [InlineData("initial-cluster-token", "x", "ExtraArgConflict")]
    [InlineData("listen-client-urls", "https://127.0.0.1:2379", "ExtraArgConflict")]
    [InlineData("peer-key-file", "/x", "ExtraArgPathNotMounted")]
    [InlineData("client-cert-auth", "false", "ExtraArgConflict")]
    [InlineData("config-file", "/etc/etcd.yaml", "ExtraArgConflict")]
    [InlineData("force-new-cluster", "true", "ExtraArgConflict")]
    [InlineData("wal-dir", "/fast/wal", "ExtraArgPathNotMounted")]
    [InlineData("wal-dir", "/var/lib/etcd/../wal", "ExtraArgPathNotMounted")]
    [InlineData("client-crl-file", "/etc/crl.pem", "ExtraArgPathNotMounted")]
    public void An_extra_argument_that_would_contradict_the_topology_is_refused(string name, string value, string errorId) =>
        Assert.Equal(name, Refused(t => t with { ExtraArgs = [new(name, value)] }, errorId).Subject);

    [Theory]
    [InlineData("data-dir", "/data")]
    [InlineData("client-cert-auth", "true")]
    [InlineData("peer-key-file", "/etc/kubernetes/pki/etcd/peer.key")]
    public void An_extra_argument_that_matches_the_topology_is_accepted(string name, string value)
        => Assert.Empty(Accepted(t => t with { DataDir = "/data", ExtraArgs = [new(name, value)] }));

    [Fact]
    public void Extra_arguments_including_duplicates_are_accepted_unless_they_conflict()
    {
        Accepted(t => t with
        {
            ExtraArgs = [new("quota-backend-bytes", "8589934592"), new("wal-dir", "/var/lib/etcd/wal"), new("dup", "b"), new("dup", "")],
        });
        Accepted(t => t with { ExtraArgs = [new("listen-metrics-urls", "http://0.0.0.0:2381")] });
        Refused(t => t with { MetricsPort = 2391, ExtraArgs = [new("listen-metrics-urls", "http://0.0.0.0:2381")] }, "ExtraArgConflict");
        Assert.Contains(
            Accepted(t => t with { ExtraArgs = [new("listen-metrics-urls", "https://[::]:2399")] }),
            w => w.Contains("probes", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("1A", "ExtraEnvInvalid")]
    [InlineData("", "ExtraEnvInvalid")]
    [InlineData("ETCD_DATA_DIR", "ExtraEnvShadowed")]
    [InlineData("ETCD_SNAPSHOT_COUNT", "ExtraEnvShadowed")]
    [InlineData("ETCD_FEATURE_GATES", "ExtraEnvShadowed")]
    [InlineData("ETCD_INITIAL_CLUSTER_TOKEN", "ExtraEnvShadowed")]
    public void An_invalid_variable_or_one_that_shadows_a_flag_is_refused(string name, string errorId) =>
        Refused(t => t with { ExtraEnvs = [new(name, "1")] }, errorId);

    [Fact]
    public void Other_environment_variables_are_accepted_unless_duplicated_or_shadowed()
    {
        Accepted(t => t with { ExtraEnvs = [new("GOMAXPROCS", "2"), new("ETCD_LOG_LEVEL", "debug")] });
        Refused(t => t with { ExtraEnvs = [new("A", "1"), new("A", "2")] }, "ExtraEnvInvalid");
        Refused(t => t with { ExtraArgs = [new("log-level", "info")], ExtraEnvs = [new("ETCD_LOG_LEVEL", "debug")] }, "ExtraEnvShadowed");
    }

    [Theory]
    [InlineData("")]
    [InlineData("a b")]
    [InlineData("none")]
    [InlineData("-a")]
    public void A_token_that_would_need_quoting_is_refused(string token) =>
        Refused(t => t with { InitialClusterToken = token }, "InitialClusterTokenInvalid");

    [Fact]
    public void An_omitted_token_causes_a_warning_unless_it_will_be_generated_or_the_cluster_exists()
    {
        Assert.Contains(
            Accepted(t => t with { InitialClusterToken = null }), w => w.Contains("initial-cluster-token", StringComparison.Ordinal));
        Assert.Empty(Accepted(t => t with { InitialClusterToken = null, InitialClusterTokenGenerated = true }));
        Assert.Empty(Accepted(t => t with { InitialClusterToken = null, ClusterId = "88eb37b11ee1aad3" }));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 0)]
    [InlineData(4, 1)]
    [InlineData(5, 0)]
    [InlineData(8, 2)]
    [InlineData(9, 1)]
    public void A_single_member_an_even_count_or_more_than_seven_members_cause_a_warning(int members, int warnings) =>
        Assert.Equal(
            warnings,
            Accepted(
                t => t with { Members = [.. Enumerable.Range(1, members).Select(i => new EtcdMember($"m{i}", $"10.0.0.{i}"))] }).Count);

    [Fact]
    public void A_topology_without_members_is_refused() => Refused(t => t with { Members = [] }, "TopologyHasNoMembers");

    [Fact]
    public void A_zero_or_negative_SSH_timeout_is_refused()
    {
        Refused(t => t with { Ssh = new() { ConnectTimeout = TimeSpan.Zero } }, "TimeoutInvalid");
        RefusedMember(
            new("infra0", "10.0.0.6") { Ssh = new EtcdSshTarget("h") { ConnectTimeout = TimeSpan.FromSeconds(-1) } },
            "TimeoutInvalid");
    }

    [Theory]
    [InlineData("http://etcd0.example.com:2381")]
    [InlineData("http://127.0.0.1")]
    [InlineData("http://127.0.0.1:2381/metrics")]
    [InlineData("127.0.0.1:2381")]
    public void A_metrics_URL_that_stops_etcd_from_starting_causes_a_warning(string url)
        => Assert.Contains(
            Accepted(t => t with { ExtraArgs = [new("listen-metrics-urls", "http://127.0.0.1:2381," + url)] }),
            w => w.Contains($",{url} must be", StringComparison.Ordinal));

    [Theory]
    [InlineData("PortDuplicate", "listen-metrics-urls", "http://10.0.0.6:2379")]
    [InlineData("PortDuplicate", "listen-client-http-urls", "http://127.0.0.1:2381")]
    [InlineData("ExtraArgConflict", "name", "other")]
    [InlineData("ExtraArgInvalid", "a b", "1")]
    [InlineData("ExtraArgPathNotMounted", "wal-dir", "/fast/wal")]
    [InlineData("ExtraArgUnsupported", "enable-v2", "true")]
    public void An_invalid_argument_of_a_member_is_refused_with_the_member_name(string errorId, string name, string value)
    {
        EtcdTopologyException error =
            Refused(t => t with { Members = [t.Members[0] with { ExtraArgs = [new(name, value)] }, .. t.Members.Skip(1)] }, errorId);

        Assert.Contains("infra0", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Member_arguments_are_validated_together_with_the_topology_settings()
    {
        Func<EtcdTopology, EtcdTopology> With(EtcdMember own) => t => t with { Members = [own, .. t.Members.Skip(1)] };
        EtcdMember member =
            new("infra0", "10.0.0.6") { ExtraArgs = [new("listen-metrics-urls", "http://127.0.0.1:2381,http://10.0.0.6:2381")] };
        Assert.Empty(Accepted(With(member)));
        Assert.Empty(Accepted(t => With(member)(t) with { MetricsPort = 2391 }));
        Refused(With(member with { MetricsPort = 2391 }), "ExtraArgConflict");
        Refused(
            t => With(new("infra0", "10.0.0.6") { ExtraEnvs = [new("ETCD_LOG_LEVEL", "debug")] })(t) with
            {
                ExtraArgs = [new("log-level", "info")],
            },
            "ExtraEnvShadowed");
        Refused(
            t => With(new("infra0", "10.0.0.6") { ExtraEnvs = [new("A", "1")] })(t) with { KubeadmApiVersion = "v1beta3" },
            "KubeadmApiFieldUnsupported");
        Wording.Approve(Accepted(With(new("infra0", "10.0.0.6") { ExtraArgs = [new("heartbeat-interval", "fast")] })));
    }

    [Theory]
    [InlineData("v1.31.14", "250", "100")]
    [InlineData("v1.32.13", "100", "250")]
    public void A_duplicate_argument_causes_a_warning_with_the_ignored_value(string version, string taken, string other)
    {
        EtcdTopology Twice(EtcdTopology topology) => topology with
        {
            KubernetesVersion = version,
            ExtraArgs =
            [
                new("heartbeat-interval", "250"),
                new("election-timeout", "5000"),
                new("heartbeat-interval", "100"),
                new("feature-gates", "A=true"),
                new("feature-gates", "B=true"),
            ],
        };

        string warning = Assert.Single(
            Accepted(t => Twice(t) with { ImageTag = "3.6.8-0" }), w => w.Contains($"'{taken}'", StringComparison.Ordinal));

        Wording.Approve(warning);
        Assert.EndsWith($"'{other}'.", warning, StringComparison.Ordinal);
        Assert.Equal(
            $"--heartbeat-interval={taken}",
            EtcdPodSpec.Of(KubeadmEtcdConfig.Of(Twice(Samples.Guide()), Samples.Guide().Members[0]))
                .Command.Last(a => a.Contains("heartbeat", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true, "heartbeat-interval", "250")]
    [InlineData(true, "election-timeout", "60000")]
    [InlineData(false, "heartbeat-interval", "200")]
    public void Heartbeat_and_election_timers_that_etcd_rejects_cause_a_warning(bool isWarned, string name, string value)
        => Assert.Equal(isWarned, Accepted(t => t with { ExtraArgs = [new(name, value)] })
            .Any(
                w => w.Contains("election-timeout", StringComparison.Ordinal)
                    && w.Contains("heartbeat-interval", StringComparison.Ordinal)));

    private static EtcdTopologyException Refused(Func<EtcdTopology, EtcdTopology> change, string errorId)
    {
        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() => TopologyRules.Validate(change(WithToken())));
        Assert.Equal(errorId, error.ErrorId);
        Assert.DoesNotContain("{", error.Message + error.RecommendedAction, StringComparison.Ordinal);
        return error;
    }

    [Theory]
    [InlineData("quota-backend-bytes", "8", true)]
    [InlineData("quota-backend-bytes", "8GB", true)]
    [InlineData("quota-backend-bytes", "8589934592", false)]
    [InlineData("quota-backend-bytes", "0", false)]
    [InlineData("heartbeat-interval", "fast", true)]
    [InlineData("heartbeat-interval", "100", false)]
    public void An_invalid_or_implausible_number_in_an_extra_argument_causes_a_warning(string name, string value, bool isWarned)
        => Assert.Equal(
            isWarned,
            Accepted(t => t with { ExtraArgs = [new(name, value)] }).Any(w => w.Contains($"{name}={value}", StringComparison.Ordinal)));

    private static EtcdTopologyException RefusedMember(EtcdMember member, string errorId)
    {
        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() => TopologyRules.ValidateMember(member));
        Assert.Equal(errorId, error.ErrorId);
        return error;
    }

    private static IReadOnlyList<string> Accepted(Func<EtcdTopology, EtcdTopology> change) =>
        TopologyRules.Validate(change(WithToken())).Warnings;

    private static EtcdTopology WithToken() => Samples.Guide() with { InitialClusterToken = "etcd-cluster-1" };
}
