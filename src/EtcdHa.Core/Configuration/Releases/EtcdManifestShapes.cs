namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// kubeadm's manifest formats, each named after the version that introduced it. The sources are kubeadm's phases/etcd/local.go and
/// util/staticpod/utils.go, the kubernetes/kubernetes pull requests cited below, and manifests from real clusters (1.14.0, 1.16, 1.17,
/// 1.19, 1.21.0, 1.22 to 1.24, 1.29.0 and 1.30.14).
/// </summary>
internal static class EtcdManifestShapes
{
    public static EtcdManifestShape V1_13 { get; } = new();
    public static EtcdManifestShape V1_14 { get; } = V1_13 with { Annotation = EtcdManifestAnnotation.None };

    /// <summary>Adds --listen-metrics-urls (#81385).</summary>
    public static EtcdManifestShape V1_16 { get; } = V1_14 with { ListensForMetrics = true };

    /// <summary>Adds the annotation, and ::1 as the loopback address of IPv6 members (#85745).</summary>
    public static EtcdManifestShape V1_18 { get; } =
        V1_16 with { Annotation = EtcdManifestAnnotation.AdvertiseClientUrls, UsesIPv6Loopback = true };

    /// <summary>Adds the startup probe, and changes the priority class (#90063).</summary>
    public static EtcdManifestShape V1_19 { get; } = V1_18 with { StartupPath = "/health", PriorityClass = "system-node-critical" };

    /// <summary>Adds resource requests (#94479).</summary>
    public static EtcdManifestShape V1_20 { get; } = V1_19 with { RequestsResources = true, RequestsEphemeralStorage = true };

    /// <summary>Also in 1.21.2 (#102704, #102705).</summary>
    public static EtcdManifestShape V1_20_8 { get; } = V1_20 with { RequestsEphemeralStorage = false };

    /// <summary>Adds the seccomp profile, and requests no ephemeral storage (#100234, #102673).</summary>
    public static EtcdManifestShape V1_22 { get; } = V1_20_8 with { SetsSeccompProfile = true };

    /// <summary>Also in 1.23.7 and 1.24 (#109076, #109075, #109074).</summary>
    public static EtcdManifestShape V1_22_10 { get; } = V1_22 with { ChecksCorruption = true };

    /// <summary>Changes the probe paths, and adds watch progress notifications (#110072, #110744, #111383).</summary>
    public static EtcdManifestShape V1_25 { get; } = V1_22_10 with
    {
        LivenessPath = "/health?exclude=NOSPACE&serializable=true",
        StartupPath = "/health?serializable=false",
        NotifiesWatchProgress = true,
    };

    /// <summary>Also in 1.26.7 and 1.27 (#119118, #119117, #114338).</summary>
    public static EtcdManifestShape V1_25_12 { get; } = V1_25 with { WritesPriority = true };

    /// <summary>Adds the readiness probe, and changes the probe paths (#124465).</summary>
    public static EtcdManifestShape V1_31 { get; } =
        V1_25_12 with { LivenessPath = "/livez", ReadinessPath = "/readyz", StartupPath = "/readyz" };

    /// <summary>Also in 1.33.8 (#135400, #135850, #135851).</summary>
    public static EtcdManifestShape V1_32_12 { get; } = V1_31 with { SortsExtraArgs = false };

    /// <summary>Names the probe port, and omits creationTimestamp (#132776, #132838).</summary>
    public static EtcdManifestShape V1_34 { get; } = V1_31 with { NamesProbePort = true };

    /// <summary>Also in 1.35.1 and 1.36 (#135400, #135852, #135853).</summary>
    public static EtcdManifestShape V1_34_4 { get; } = V1_34 with { SortsExtraArgs = false };
}
