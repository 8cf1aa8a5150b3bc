namespace EtcdHa.Core.Spec.Releases;

/// <summary>
/// The parts of kubeadm's etcd manifest that differ between Kubernetes versions, not including the image and the addresses. The default
/// property values describe the manifest of Kubernetes 1.13. <see cref="EtcdManifestShapes"/> lists the changes in later Kubernetes
/// versions.
/// </summary>
internal sealed record EtcdManifestShape
{
    /// <summary>
    /// kubeadm's default port for etcd's metrics (constants.EtcdMetricsPort). To use a different port, etcd needs --listen-metrics-urls as
    /// an extra argument.
    /// </summary>
    public const int KubeadmMetricsPort = 2381;

    public EtcdManifestAnnotation Annotation { get; init; } = EtcdManifestAnnotation.CriticalPod;

    /// <summary>Whether etcd has a metrics listener. If false, the liveness probe runs etcdctl in the container.</summary>
    public bool ListensForMetrics { get; init; }

    /// <summary>
    /// Whether a member with an IPv6 address uses <c>::1</c> as its loopback address. If false, every member uses 127.0.0.1.
    /// </summary>
    public bool UsesIPv6Loopback { get; init; }

    public string LivenessPath { get; init; } = "/health";

    /// <summary>The path of the readiness probe, or null if there is no readiness probe.</summary>
    public string? ReadinessPath { get; init; }

    /// <summary>
    /// The URL path of the etcd pod's startup probe, or null if the pod has no startup probe. Without a startup probe, the liveness probe
    /// gets a longer initial delay and uses the Kubernetes default for periodSeconds.
    /// </summary>
    public string? StartupPath { get; init; }

    public bool RequestsResources { get; init; }
    public bool RequestsEphemeralStorage { get; init; }
    public string PriorityClass { get; init; } = "system-cluster-critical";

    /// <summary>
    /// Whether the etcd manifest sets a numeric pod priority in addition to the priority class, so that the kubelet stops etcd last.
    /// </summary>
    public bool WritesPriority { get; init; }

    public bool SetsSeccompProfile { get; init; }
    public bool ChecksCorruption { get; init; }
    public bool NotifiesWatchProgress { get; init; }

    /// <summary>
    /// Whether kubeadm sorts all etcd arguments in the manifest by name, then by value. If false, the extra arguments come last, in the
    /// order that the user specified.
    /// </summary>
    public bool SortsExtraArgs { get; init; } = true;

    /// <summary>
    /// Whether the etcd pod's probes refer to their port by the name <c>probe-port</c> instead of by number. The kubeadm releases that use
    /// this name also omit <c>creationTimestamp</c> from the manifest.
    /// </summary>
    public bool NamesProbePort { get; init; }

    /// <summary>
    /// Returns the default etcd flags of kubeadm whose names changed in etcd 3.6, with their values. If
    /// <paramref name="usesCurrentFlagNames"/> is true, the flags have the names of etcd 3.6. If it is false, they have the older names.
    /// </summary>
    public IEnumerable<EtcdNameValue> RenamedArguments(bool usesCurrentFlagNames)
    {
        if (ChecksCorruption)
        {
            yield return usesCurrentFlagNames
                ? new(EtcdFlags.FeatureGates, "InitialCorruptCheck=true")
                : new("experimental-initial-corrupt-check", "true");
        }

        if (NotifiesWatchProgress)
        {
            yield return new(usesCurrentFlagNames ? "watch-progress-notify-interval" : "experimental-watch-progress-notify-interval", "5s");
        }
    }
}

/// <summary>The annotation that kubeadm sets on the etcd pod.</summary>
internal enum EtcdManifestAnnotation
{
    /// <summary>The etcd pod has no annotation.</summary>
    None,

    /// <summary>The pod has the annotation <c>scheduler.alpha.kubernetes.io/critical-pod</c> with an empty value.</summary>
    CriticalPod,

    /// <summary>The pod has the annotation <c>kubeadm.kubernetes.io/etcd.advertise-client-urls</c>.</summary>
    AdvertiseClientUrls,
}
