using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Core.Spec.Releases;

/// <summary>
/// Rejects a topology whose etcd image cannot run with the manifest that kubeadm writes for the topology's Kubernetes version. kubeadm
/// itself gives no warning. etcd would exit on an unknown flag, or the kubelet would kill etcd because the probes fail. The compatibility
/// data is in <see cref="KubernetesReleases"/> (flags, probes and API versions by release), <see cref="EtcdFlags"/>, <see cref="Probes"/>
/// and <see cref="EtcdAdvisories"/>.
/// </summary>
internal static class VersionGate
{
    /// <summary>The etcd versions that accept both the old and the new names of the renamed flags.</summary>
    private static readonly EtcdVersionSpan TwoNames = EtcdVersionSpan.Of("3.6.0", "3.7.0");

    /// <summary>The features that the manifest's probes require from the etcd image.</summary>
    private static readonly (Func<EtcdManifestShape, bool> IsUsedBy, EtcdVersionSpan Versions, string Reason)[] Probes =
    [
        // etcd has the /livez and /readyz endpoints since 3.4.29 and 3.5.11. Sources: etcd CHANGELOG-3.4 (#17128) and CHANGELOG-3.5
        // (#17039); kubernetes/kubernetes#124465.
        (shape => shape.ReadinessPath is not null, EtcdVersionSpan.Of("3.4.29 3.5.11", null),
            "the manifest's probes use /livez and /readyz"),

        // Before kubernetes/kubernetes#81385, kubeadm's liveness probe ran a shell command (util/staticpod EtcdProbe). Such a manifest does
        // not work with Kubernetes' etcd 3.6 images, which have no shell.
        (shape => !shape.ListensForMetrics, EtcdVersionSpan.Of("3.2.0", "3.6.0"),
            "the manifest's probe needs a shell in the image"),
    ];

    /// <summary>Checks that a normalized topology's etcd image supports the manifest's flags and probes.</summary>
    /// <exception cref="EtcdTopologyException"><c>ImageTagIncompatible</c>, <c>ExtraArgUnsupported</c> or
    /// <c>ExtraArgAliasConflict</c>.</exception>
    public static void Check(EtcdTopology topology, List<string> warnings)
    {
        string tag = EtcdImage.TagOf(topology);
        if (EtcdImage.VersionOf(tag) is not Version etcd || etcd < EtcdFlags.Oldest)
        {
            warnings.Add(
                $"Image tag '{tag}' does not start with an etcd version of {EtcdFlags.Oldest.ToString(2)} or newer. The image's "
                + $"compatibility with the manifest of Kubernetes {topology.KubernetesVersion} cannot be checked.");
            return;
        }

        if (Conflict(topology) is string reason)
        {
            throw new EtcdTopologyException(
                EtcdError.ImageTagIncompatible, tag, topology.KubernetesVersion, reason, NearestPairs(topology));
        }

        // If a member has a non-default metrics port, its manifest gets --listen-metrics-urls. The etcd version must then support that
        // flag, like any extra argument.
        bool movesMetrics = topology.Members.Any(m => (m.MetricsPort ?? topology.MetricsPort) != EtcdManifestShape.KubeadmMetricsPort);
        string[] moved = movesMetrics ? [EtcdFlags.ListenMetricsUrls] : [];
        foreach (string flag in topology.ExtraArgs.Select(a => a.Name).Concat(moved).Distinct())
        {
            CheckFlag(flag, topology, etcd, warnings);
        }

        if (TwoNames.Includes(etcd) && EtcdFlagConflicts.Find(Effective(topology)) is var (old, renamed))
        {
            throw new EtcdTopologyException(EtcdError.ExtraArgAliasConflict, old, renamed, etcd);
        }
    }

    /// <summary>Returns the manifest's flags that only some etcd versions support.</summary>
    public static IEnumerable<string> FlagsOf(EtcdTopology topology)
    {
        IEnumerable<string> renamed = DefaultArguments(topology).Select(a => a.Name);
        return ShapeOf(topology).ListensForMetrics ? renamed.Prepend(EtcdFlags.ListenMetricsUrls) : renamed;
    }

    /// <summary>Returns those of kubeadm's default etcd arguments whose names changed in etcd 3.6.</summary>
    public static IEnumerable<EtcdNameValue> DefaultArguments(EtcdTopology topology) =>
        ShapeOf(topology).RenamedArguments(EtcdImage.UsesCurrentFlagNames(KubernetesReleases.Of(topology), EtcdImage.TagOf(topology)));

    // Returns the user's extra etcd arguments, plus each of kubeadm's default arguments that no extra argument of the same name replaces.
    private static List<EtcdNameValue> Effective(EtcdTopology topology) =>
        [.. topology.ExtraArgs, .. DefaultArguments(topology).Where(d => topology.ExtraArgs.All(e => e.Name != d.Name))];

    /// <summary>Returns the reason why the etcd image cannot start with kubeadm's manifest, or null if they are compatible.</summary>
    public static string? Conflict(EtcdTopology topology)
    {
        Version etcd = EtcdImage.VersionOf(EtcdImage.TagOf(topology))!;
        EtcdManifestShape shape = ShapeOf(topology);
        (string What, EtcdVersionSpan Versions)[] needs =
        [
            .. FlagsOf(topology).Select(f => ($"the manifest has --{f}", EtcdFlags.Find(f)!)),
            .. Probes.Where(p => p.IsUsedBy(shape)).Select(p => (p.Reason, p.Versions)),
        ];
        (string What, EtcdVersionSpan Versions) unmet = needs.FirstOrDefault(n => !n.Versions.Includes(etcd));
        return unmet.What is null ? null : $"{unmet.What}, which {unmet.Versions}";
    }

    private static void CheckFlag(string flag, EtcdTopology topology, Version etcd, List<string> warnings)
    {
        if (EtcdFlags.Find(flag) is not EtcdVersionSpan span)
        {
            string? nearest = FieldNames.Nearest(flag, EtcdFlags.Current.Select(f => f.Name));
            warnings.Add(
                $"Extra argument --{flag} is not a known flag of etcd {EtcdFlags.Oldest.ToString(2)} to 3.7. etcd exits if it gets an "
                + "unknown flag." + (nearest is null ? "" : $" Did you mean --{nearest}?"));
        }
        else if (!span.Includes(etcd))
        {
            KubernetesRelease? nearest = ByDistance(topology)
                .FirstOrDefault(r => span.Includes(EtcdImage.VersionOf(r.EtcdTag(r.CheckedPatch))!));
            string pair = nearest is null ? "none that kubeadm installs"
                : $"Kubernetes {nearest.Newest} with image tag {nearest.EtcdTag(nearest.CheckedPatch)}";
            throw new EtcdTopologyException(EtcdError.ExtraArgUnsupported, flag, etcd, span, pair);
        }
    }

    /// <summary>
    /// Suggests compatible pairs of Kubernetes version and etcd image: the same Kubernetes version with kubeadm's default image, and the
    /// same image with the closest Kubernetes version.
    /// </summary>
    private static string NearestPairs(EtcdTopology topology)
    {
        // kubeadm's default etcd image is known only for the Kubernetes minor versions in KubernetesReleases.All.
        bool isKnown = KubernetesReleases.All.Any(r => r.Minor == KubernetesReleases.Of(topology).Minor);
        string tag = isKnown ? $"image tag {EtcdImage.TagOf(topology with { ImageTag = null })}"
            : "the image tag from kubeadm config images list";
        string own = $"Kubernetes {topology.KubernetesVersion} with {tag}";
        KubernetesRelease? nearest = ByDistance(topology)
            .FirstOrDefault(r => Conflict(topology with { KubernetesVersion = r.Newest.ToString() }) is null);
        return nearest is null ? own : $"{own}, or Kubernetes {nearest.Newest} with image tag {topology.ImageTag}";
    }

    private static IOrderedEnumerable<KubernetesRelease> ByDistance(EtcdTopology topology)
    {
        int minor = KubernetesVersion.Parse(topology.KubernetesVersion).Minor;
        return KubernetesReleases.All.OrderBy(r => Math.Abs(r.Minor - minor)).ThenByDescending(r => r.Minor);
    }

    internal static EtcdManifestShape ShapeOf(EtcdTopology topology) =>
        KubernetesReleases.Of(topology).Shapes.At(KubernetesVersion.Parse(topology.KubernetesVersion).Patch);
}
