using System.Net;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Validates the cluster-wide settings: versions, image, paths, certificates and SSH.</summary>
internal static partial class SettingsRules
{
    /// <summary>
    /// Normalizes a topology: the Kubernetes version gets a leading <c>v</c>, and directory paths lose any trailing slash. Throws if the
    /// version or a path is invalid.
    /// </summary>
    public static EtcdTopology Canonical(EtcdTopology topology) => topology with
    {
        KubernetesVersion = KubernetesVersion.Parse(topology.KubernetesVersion).ToString(),
        KubeadmApiVersion = KubeadmApiVersions.Of(topology),
        DataDir = CanonicalPath("data directory", topology.DataDir),
        CertificatesDir = CanonicalPath("certificates directory", topology.CertificatesDir),
        ControlPlaneCertificatesDir =
            CanonicalPath("control plane certificates directory", topology.ControlPlaneCertificatesDir),
    };

    /// <summary>The topology must be normalized.</summary>
    public static void CheckSettings(EtcdTopology topology, List<string> warnings)
    {
        KubernetesRelease release = KubernetesReleases.Of(topology);
        CheckVersions(topology, release, warnings);
        CheckImage(topology);
        VersionGate.Check(topology, warnings);
        CheckPaths(topology);
        CheckCertificates(topology, release, warnings);
        MemberRules.CheckPort("the topology", "client", topology.ClientPort);
        MemberRules.CheckPort("the topology", "peer", topology.PeerPort);
        MemberRules.CheckPort("the topology", "metrics", topology.MetricsPort);
        SshNames.Check(topology.Ssh);
        MemberRules.CheckPort("the topology", "SSH", topology.Ssh.Port);
        MemberRules.CheckTimeout(topology.Ssh.ConnectTimeout, "the topology");
        ControlPlaneRules.Check(topology);
        BackupScheduleRules.Check(topology.BackupSchedule);
        CheckHealthCheckTimeout(topology.HealthCheckTimeout);
    }

    /// <summary>
    /// Validates a SAN by kubeadm's rule (apis/kubeadm/validation ValidateCertSANs): an IP address, an RFC 1123 subdomain or a wildcard
    /// subdomain. Returns IPv6 addresses in canonical form. Rejects octets with leading zeros, which kubeadm reads as decimal and other
    /// programs read as octal.
    /// </summary>
    public static string CanonicalSan(string san)
    {
        if (IpLiteral.TryParse(san ?? "", out IPAddress address))
        {
            return IpLiteral.Format(address);
        }

        bool looksLikeIPv4 = IPv4Lookalike().IsMatch(san ?? "");
        if (san is null || looksLikeIPv4 || !IsDnsName(san))
        {
            throw new EtcdTopologyException(EtcdError.SanInvalid, san);
        }

        return san;

        static bool IsDnsName(string name) => DnsNames.IsSubdomain(name) || DnsNames.IsWildcard(name);
    }

    private static void CheckVersions(EtcdTopology topology, KubernetesRelease release, List<string> warnings)
    {
        KubeadmApiVersions.Check(topology, release);
        var version = KubernetesVersion.Parse(topology.KubernetesVersion);
        KubernetesRelease newest = KubernetesReleases.All[^1];
        if (release.Minor > newest.Minor)
        {
            warnings.Add(
                $"Kubernetes {version} is newer than any version that EtcdHa knows. EtcdHa assumes that the etcd manifest, etcd flags "
                + $"and kubeadm API are the same as in Kubernetes {newest}.");
        }
        else if (version.Patch > release.CheckedPatch && topology.ImageTag is null)
        {
            warnings.Add(
                $"Kubernetes {version} is newer than {release}.{release.CheckedPatch}, the newest patch release known as of "
                + $"{KubernetesReleases.AsOf}. The etcd image is assumed to be {EtcdImage.For(topology)}.");
        }
    }

    private static void CheckImage(EtcdTopology topology)
    {
        if (topology.ImageRepository is string repository && !Repository().IsMatch(repository))
        {
            throw new EtcdTopologyException(EtcdError.ImageRepositoryInvalid, repository);
        }

        if (topology.ImageTag is string tag && !Tag().IsMatch(tag))
        {
            throw new EtcdTopologyException(EtcdError.ImageTagInvalid, tag);
        }

        if ((topology.ImageName ?? topology.ImageDigest) is not null)
        {
            EtcdImage.With(topology, EtcdImage.For(topology));
        }
    }

    private static void CheckPaths(EtcdTopology topology)
    {
        // The pod mounts the data and the certificates as separate volumes, and the kubelet runs every file in the manifest directory, so
        // none of the three may contain another.
        (string What, string Path)[] directories =
        [
            ("data directory", topology.DataDir),
            ("certificates directory", topology.CertificatesDir),
            ("manifest directory", EtcdTopology.DefaultManifestDirectory),
        ];
        foreach ((string what, string path) in directories)
        {
            (string What, string Path) outer = directories.FirstOrDefault(d => d.What != what && IsWithin(path, d.Path));
            if (outer.Path is not null)
            {
                throw new EtcdTopologyException(EtcdError.PathsOverlap, what, path, outer.What, outer.Path) { Subject = path };
            }
        }
    }

    private static void CheckCertificates(EtcdTopology topology, KubernetesRelease release, List<string> warnings)
    {
        if (topology.EncryptionAlgorithm == EtcdKeyAlgorithm.EcdsaP384 && !release.SupportsEcdsaP384)
        {
            throw new EtcdTopologyException(
                EtcdError.TopologyKeyAlgorithmUnsupported, topology.EncryptionAlgorithm.KubeadmName(), topology.KubernetesVersion)
            {
                Subject = topology.EncryptionAlgorithm,
            };
        }

        CheckValidity("leaf certificates", topology.CertificateValidityPeriod);
        CheckValidity("CA", topology.CaCertificateValidityPeriod);
        if (topology.CertificateValidityPeriod > topology.CaCertificateValidityPeriod)
        {
            throw new EtcdTopologyException(
                EtcdError.ValidityInvalid,
                "leaf certificates",
                GoDuration.Format(topology.CertificateValidityPeriod),
                $"longer than the CA's {GoDuration.Format(topology.CaCertificateValidityPeriod)}")
            {
                Subject = topology.CertificateValidityPeriod,
            };
        }

        var defaults = new EtcdTopology { Members = [], KubernetesVersion = topology.KubernetesVersion };
        if (topology.CertificateValidityPeriod > defaults.CertificateValidityPeriod
            || topology.CaCertificateValidityPeriod > defaults.CaCertificateValidityPeriod)
        {
            warnings.Add(
                "The certificate validity is longer than kubeadm recommends. The recommended maximum is "
                + $"{GoDuration.Format(defaults.CertificateValidityPeriod)} for leaf certificates and "
                + $"{GoDuration.Format(defaults.CaCertificateValidityPeriod)} for the CA.");
        }
    }

    // kubeadm divides the timeout by the startup probe's period (10 s) to get failureThreshold, which must be at least 1 and fit 32 bits.
    private static void CheckHealthCheckTimeout(TimeSpan timeout)
    {
        string? reason = timeout switch
        {
            _ when timeout <= TimeSpan.Zero => "zero or negative, so the startup probe would give etcd no time to start",
            _ when timeout / TimeSpan.FromSeconds(10) > int.MaxValue
                => "too long: the failureThreshold of etcd's startup probe would overflow",
            _ => null,
        };
        if (reason is not null)
        {
            throw new EtcdTopologyException(EtcdError.HealthCheckTimeoutInvalid, GoDuration.Format(timeout), reason) { Subject = timeout };
        }
    }

    private static void CheckValidity(string what, TimeSpan validity)
    {
        string? reason = validity switch
        {
            _ when validity <= TimeSpan.Zero => "zero or negative, so certificates would expire immediately",
            _ when validity > GoDuration.Max => "longer than the maximum duration that kubeadm supports",
            _ when validity.Ticks % TimeSpan.TicksPerSecond != 0 => "not a whole number of seconds",
            _ => null,
        };
        if (reason is not null)
        {
            throw new EtcdTopologyException(EtcdError.ValidityInvalid, what, GoDuration.Format(validity), reason) { Subject = validity };
        }
    }

    /// <summary>Validates an absolute path on the hosts and removes any trailing slash.</summary>
    public static string CanonicalPath(string what, string path)
    {
        // kubeadm also rejects a relative path, with "path is not absolute".
        if (path is null || !path.StartsWith('/'))
        {
            throw new EtcdTopologyException(EtcdError.PathNotAbsolute, what, path) { Subject = path };
        }

        string trimmed = path.TrimEnd('/');
        bool hasOddSegment = trimmed.Split('/').Skip(1).Any(s => s is "" or "." or "..");
        if (trimmed.Length == 0 || hasOddSegment || trimmed.Any(char.IsControl))
        {
            throw new EtcdTopologyException(EtcdError.PathInvalid, what, path) { Subject = path };
        }

        return trimmed;
    }

    public static bool IsWithin(string path, string directory) =>
        path == directory || path.StartsWith(directory + "/", StringComparison.Ordinal);

    [GeneratedRegex(@"\A[0-9]+\.[0-9]+\.[0-9]+\.[0-9]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex IPv4Lookalike();

    [GeneratedRegex(@"\A[A-Za-z0-9_][A-Za-z0-9._-]{0,127}\z", RegexOptions.CultureInvariant)]
    private static partial Regex Tag();

    // Matches an image repository: a registry host, an optional port and an optional path.
    [GeneratedRegex(
        @"\A([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?(/[a-z0-9]+((\.|_|__|-+)[a-z0-9]+)*)*\z", RegexOptions.CultureInvariant)]
    private static partial Regex Repository();
}
