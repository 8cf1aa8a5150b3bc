namespace EtcdHa.Core.Spec.Releases;

/// <summary>
/// The formats of the etcd manifest that kubeadm has generated over time, oldest first. Each format is named after the kubeadm version that
/// introduced it. The formats are taken from kubeadm's source code (phases/etcd/local.go and util/staticpod/utils.go) and from the
/// kubernetes/kubernetes pull requests cited below. Manifests from real clusters are a further source (Kubernetes 1.14.0, 1.16, 1.17, 1.19,
/// 1.21.0, 1.22 to 1.24, 1.29.0 and 1.30.14).
/// </summary>
internal static class EtcdManifestShapes
{
    public static EtcdManifestShape V1_13 { get; } = new();
    public static EtcdManifestShape V1_14 { get; } = V1_13 with { Annotation = EtcdManifestAnnotation.None };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.16. This format adds the --listen-metrics-urls flag (Kubernetes pull request #81385).
    /// </summary>
    public static EtcdManifestShape V1_16 { get; } = V1_14 with { ListensForMetrics = true };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.18. This format adds the advertise-client-urls annotation. It also uses ::1 as the loopback
    /// address of IPv6 members (Kubernetes pull request #85745).
    /// </summary>
    public static EtcdManifestShape V1_18 { get; } =
        V1_16 with { Annotation = EtcdManifestAnnotation.AdvertiseClientUrls, UsesIPv6Loopback = true };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.19. This format adds the startup probe. It also changes the pod's priority class to
    /// system-node-critical (Kubernetes pull request #90063).
    /// </summary>
    public static EtcdManifestShape V1_19 { get; } = V1_18 with { StartupPath = "/health", PriorityClass = "system-node-critical" };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.20. This format adds the container's resource requests (Kubernetes pull request #94479).
    /// </summary>
    public static EtcdManifestShape V1_20 { get; } = V1_19 with { RequestsResources = true, RequestsEphemeralStorage = true };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.20.8 and 1.21.2. This format no longer requests ephemeral storage (Kubernetes pull requests
    /// #102704 and #102705).
    /// </summary>
    public static EtcdManifestShape V1_20_8 { get; } = V1_20 with { RequestsEphemeralStorage = false };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.22. This format adds the seccomp profile and has no ephemeral storage request (Kubernetes pull
    /// requests #100234 and #102673).
    /// </summary>
    public static EtcdManifestShape V1_22 { get; } = V1_20_8 with { SetsSeccompProfile = true };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.22.10, 1.23.7 and 1.24. This format makes etcd check for data corruption at startup
    /// (Kubernetes pull requests #109076, #109075 and #109074).
    /// </summary>
    public static EtcdManifestShape V1_22_10 { get; } = V1_22 with { ChecksCorruption = true };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.25. This format changes the URL paths of the probes, and configures etcd's watch progress
    /// notifications (Kubernetes pull requests #110072, #110744 and #111383).
    /// </summary>
    public static EtcdManifestShape V1_25 { get; } = V1_22_10 with
    {
        LivenessPath = "/health?exclude=NOSPACE&serializable=true",
        StartupPath = "/health?serializable=false",
        NotifiesWatchProgress = true,
    };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.25.12, 1.26.7 and 1.27. This format adds the pod's numeric priority field (Kubernetes pull
    /// requests #119118, #119117 and #114338).
    /// </summary>
    public static EtcdManifestShape V1_25_12 { get; } = V1_25 with { WritesPriority = true };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.31. This format adds a readiness probe, and makes the probes use /livez and /readyz
    /// (Kubernetes pull request #124465).
    /// </summary>
    public static EtcdManifestShape V1_31 { get; } =
        V1_25_12 with { LivenessPath = "/livez", ReadinessPath = "/readyz", StartupPath = "/readyz" };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.32.12 and 1.33.8. These versions no longer sort the extra etcd arguments (Kubernetes pull
    /// requests #135400, #135850 and #135851).
    /// </summary>
    public static EtcdManifestShape V1_32_12 { get; } = V1_31 with { SortsExtraArgs = false };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.34. In this format, the probes refer to their port by name, and creationTimestamp is omitted
    /// (Kubernetes pull requests #132776 and #132838).
    /// </summary>
    public static EtcdManifestShape V1_34 { get; } = V1_31 with { NamesProbePort = true };

    /// <summary>
    /// The etcd manifest format of kubeadm 1.34.4, 1.35.1 and 1.36. These versions no longer sort the extra etcd arguments (Kubernetes pull
    /// requests #135400, #135852 and #135853).
    /// </summary>
    public static EtcdManifestShape V1_34_4 { get; } = V1_34 with { SortsExtraArgs = false };
}
