namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// The parts of kubeadm's manifest that differ between Kubernetes versions, apart from the image. The defaults describe Kubernetes 1.13,
/// and <see cref="EtcdManifestShapes"/> lists the later changes.
/// </summary>
internal sealed record EtcdManifestShape
{
    /// <summary>kubeadm's constants.EtcdMetricsPort. Another port needs --listen-metrics-urls as an extra argument.</summary>
    public const int KubeadmMetricsPort = 2381;

    public EtcdManifestAnnotation Annotation { get; init; } = EtcdManifestAnnotation.CriticalPod;

    /// <summary>Whether etcd has a metrics listener. If false, the liveness probe runs etcdctl in the container.</summary>
    public bool ListensForMetrics { get; init; }

    /// <summary>
    /// Whether a member with an IPv6 address uses <c>::1</c> as its loopback address. If false, every member uses 127.0.0.1.
    /// </summary>
    public bool UsesIPv6Loopback { get; init; }

    public string LivenessPath { get; init; } = "/health";

    /// <summary>Null if there is no readiness probe.</summary>
    public string? ReadinessPath { get; init; }

    /// <summary>Null if there is no startup probe. The liveness probe then has a longer initial delay and the default period.</summary>
    public string? StartupPath { get; init; }

    public bool RequestsResources { get; init; }
    public bool RequestsEphemeralStorage { get; init; }
    public string PriorityClass { get; init; } = "system-cluster-critical";

    /// <summary>Whether the pod has a numeric priority beside its priority class, so that the kubelet stops etcd last.</summary>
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
    /// Whether the probes refer to their port as <c>probe-port</c>. The same kubeadm releases omit <c>creationTimestamp</c>.
    /// </summary>
    public bool NamesProbePort { get; init; }

    /// <summary>Returns kubeadm's default flags whose names changed in etcd 3.6, under the old or the current names.</summary>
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
    None,

    /// <summary>The pod has the annotation <c>scheduler.alpha.kubernetes.io/critical-pod</c> with an empty value.</summary>
    CriticalPod,

    /// <summary>The pod has the annotation <c>kubeadm.kubernetes.io/etcd.advertise-client-urls</c>.</summary>
    AdvertiseClientUrls,
}
