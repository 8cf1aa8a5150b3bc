using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// The settings from which kubeadm builds the etcd pod. The result must match kubeadm's even for settings that EtcdHa never generates,
/// because the tests use them to compare the two.
/// </summary>
internal sealed partial record EtcdPodSpec
{
    private static readonly TimeSpan DefaultHealthCheckTimeout = TimeSpan.FromMinutes(4);

    public required EtcdManifestShape Shape { get; init; }
    public required string NodeName { get; init; }
    public required string AdvertiseAddress { get; init; }
    public required string Image { get; init; }

    /// <summary>Whether the manifest uses the flag names that etcd 3.6 introduced.</summary>
    public required bool UsesCurrentFlagNames { get; init; }

    public required string DataDirectory { get; init; }
    public required string CertificatesDirectory { get; init; }
    public required IReadOnlyList<EtcdNameValue> ExtraArgs { get; init; }
    public required IReadOnlyList<EtcdEnvironmentVariable> ExtraEnvs { get; init; }

    /// <summary>As in kubeadm, extra arguments do not change this URL.</summary>
    public string AdvertiseClientUrl => "https://" + EtcdUrls.HostAndPort(AdvertiseAddress, 2379);

    /// <summary>kubeadm's <c>timeouts.controlPlaneComponentHealthCheck</c>: how long the startup probe may fail.</summary>
    public TimeSpan HealthCheckTimeout { get; init; } = DefaultHealthCheckTimeout;

    /// <param name="kubeadm">The kubeadm version to imitate. If null, the Kubernetes version in the configuration is used.</param>
    /// <exception cref="EtcdTopologyException">The Kubernetes version or the kubeadm version is invalid or unknown.</exception>
    public static EtcdPodSpec Of(KubeadmEtcdConfig config, KubernetesVersion? kubeadm = null)
    {
        var kubernetes = KubernetesVersion.Parse(Required(config.KubernetesVersion, nameof(config.KubernetesVersion)));
        KubernetesVersion version = kubeadm ?? kubernetes;
        KubernetesRelease release = KubernetesReleases.Find(version, config.ImageTag);
        string repository = config.ImageRepository ?? config.ClusterImageRepository ?? release.ImageRepository(version.Patch);
        string tag = config.ImageTag ?? KubernetesReleases.EtcdTag(kubernetes, version);
        return new()
        {
            Shape = release.Shapes.At(version.Patch),

            // As in kubeadm (util/config SetNodeRegistrationDynamicDefaults).
            NodeName = Required(config.NodeName, nameof(config.NodeName)).Trim().ToLowerInvariant(),
            AdvertiseAddress = Canonical(Required(config.AdvertiseAddress, nameof(config.AdvertiseAddress))),
            Image = $"{repository}/etcd:{tag}",
            UsesCurrentFlagNames = EtcdImage.UsesCurrentFlagNames(release, tag),
            DataDirectory = config.DataDirectory ?? EtcdTopology.DefaultDataDirectory,
            CertificatesDirectory = config.CertificatesDirectory ?? EtcdTopology.DefaultCertificatesDirectory,
            ExtraArgs = config.ConvertedExtraArgs,
            ExtraEnvs = config.ExtraEnvs,
            HealthCheckTimeout = config.HealthCheckTimeout ?? DefaultHealthCheckTimeout,
        };
    }

    /// <summary>
    /// The probes' endpoint: the first URL in the last listen-metrics-urls argument (GetEtcdProbeEndpoint in kubeadm's util/staticpod).
    /// </summary>
    public (string Host, int Port, string Scheme) ProbeEndpoint
    {
        get
        {
            string? given = ExtraArgs.LastOrDefault(a => a.Name == EtcdFlags.ListenMetricsUrls)?.Value.Split(',')[0];
            Match url = ListenUrl().Match(given ?? "");
            string host = url.Groups["host"].Value;
            bool hasPort = ushort.TryParse(url.Groups["port"].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port)
                && port > 0;
            bool isHttps = url.Groups["scheme"].Value.Equals("https", StringComparison.OrdinalIgnoreCase);
            return (
                host.Length > 0 ? host.Trim('[', ']') : Loopback,
                hasPort ? port : EtcdManifestShape.KubeadmMetricsPort,
                isHttps ? "HTTPS" : "HTTP");
        }
    }

    /// <summary>
    /// kubeadm's liveness probe up to Kubernetes 1.15 (util/staticpod EtcdProbe). If the first listen address is a DNS name, EtcdHa uses
    /// the loopback address, whereas kubeadm resolves the name.
    /// </summary>
    public string ProbeCommand
    {
        get
        {
            string? given = ExtraArgs.LastOrDefault(a => a.Name == "listen-client-urls")?.Value.Split(',')[0];
            string host = ListenUrl().Match(given ?? "").Groups["host"].Value.Trim('[', ']');
            string address = !IpLiteral.TryParse(host, out IPAddress ip) || ip.Equals(IPAddress.Any) ? "127.0.0.1"
                : ip.Equals(IPAddress.IPv6Any) ? "::1"
                : IpLiteral.Format(ip);
            string certificates = CertificatesDirectory + "/etcd";
            return $"ETCDCTL_API=3 etcdctl --endpoints=https://[{address}]:2379 --cacert={certificates}/ca.crt"
                + $" --cert={certificates}/healthcheck-client.crt --key={certificates}/healthcheck-client.key get foo";
        }
    }

    public IReadOnlyList<string> Command
    {
        get
        {
            IEnumerable<EtcdNameValue> kept = DefaultArguments().Where(d => ExtraArgs.All(e => e.Name != d.Name));
            IEnumerable<EtcdNameValue> arguments = Shape.SortsExtraArgs
                ? kept.Concat(ExtraArgs).OrderBy(a => a.Name, StringComparer.Ordinal).ThenBy(a => a.Value, StringComparer.Ordinal)
                : kept.OrderBy(a => a.Name, StringComparer.Ordinal).Concat(ExtraArgs);
            return ["etcd", .. arguments.Select(a => $"--{a.Name}={a.Value}")];
        }
    }

    /// <summary>Sorted by name. If a name is repeated, its last value is used.</summary>
    public IReadOnlyList<EtcdEnvironmentVariable> Environment =>
        [.. ExtraEnvs.GroupBy(e => e.Name, StringComparer.Ordinal).Select(g => g.Last()).OrderBy(e => e.Name, StringComparer.Ordinal)];

    // kubeadm does the same with the advertise address (util/config SetAPIEndpointDynamicDefaults).
    private static string Canonical(string address)
        => IpLiteral.ParseSloppy(address) is IPAddress parsed ? IpLiteral.Format(parsed) : address;

    private static string Required(string? value, string name) =>
        value ?? throw new ArgumentException(
            $"The kubeadm configuration must set {name}, because EtcdHa, unlike kubeadm, cannot detect it on the host.", nameof(value));

    private string Loopback => Shape.UsesIPv6Loopback && IpLiteral.IsIPv6(AdvertiseAddress) ? "::1" : "127.0.0.1";

    private EtcdNameValue[] MetricsArgument() =>
        [new(EtcdFlags.ListenMetricsUrls, "http://" + EtcdUrls.HostAndPort(Loopback, EtcdManifestShape.KubeadmMetricsPort))];

    private IEnumerable<EtcdNameValue> DefaultArguments()
    {
        string clientUrl = AdvertiseClientUrl;
        string peerUrl = "https://" + EtcdUrls.HostAndPort(AdvertiseAddress, 2380);

        // kubeadm removes a trailing slash in etcd's flags, but keeps it in the volumes and in the probe command.
        string certificates = CertificatesDirectory.TrimEnd('/') + "/etcd";
        return
        [
            new("name", NodeName),
            new("listen-client-urls", $"https://{EtcdUrls.HostAndPort(Loopback, 2379)},{clientUrl}"),
            new("advertise-client-urls", clientUrl),
            new("listen-peer-urls", peerUrl),
            new("initial-advertise-peer-urls", peerUrl),
            new("data-dir", DataDirectory),
            new("cert-file", certificates + "/server.crt"),
            new("key-file", certificates + "/server.key"),
            new("trusted-ca-file", certificates + "/ca.crt"),
            new("client-cert-auth", "true"),
            new("peer-cert-file", certificates + "/peer.crt"),
            new("peer-key-file", certificates + "/peer.key"),
            new("peer-trusted-ca-file", certificates + "/ca.crt"),
            new("peer-client-cert-auth", "true"),
            new("snapshot-count", "10000"),
            .. Shape.ListensForMetrics ? MetricsArgument() : [],
            .. Shape.RenamedArguments(UsesCurrentFlagNames),
            new("initial-cluster", $"{NodeName}={peerUrl}"),
        ];
    }

    // Covers only the part of Go's URL syntax (net/url) that etcd needs. A URL that does not match is treated as not specified.
    [GeneratedRegex(
        @"\A(?<scheme>[A-Za-z][A-Za-z0-9+.-]*)://([^/?#@\s]*@)?(?<host>\[[^\]%\s]*\]|[^:/?#@%\[\]\s]*)(:(?<port>[0-9]*))?([/?#]\P{Cc}*)?\z",
        RegexOptions.CultureInvariant)]
    private static partial Regex ListenUrl();
}
