using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// Checks that a topology's etcd image can run with kubeadm's manifest for its Kubernetes version. An incompatible etcd exits because of an
/// unknown flag, or is killed because its probes fail. kubeadm warns about neither. The data is in <see cref="KubernetesReleases"/>,
/// <see cref="EtcdFlags"/> and <see cref="Probes"/>.
/// </summary>
internal static class VersionGate
{
    /// <summary>The etcd versions that accept both the old and the new name of each flag that etcd 3.6 renamed.</summary>
    private static readonly EtcdVersionSpan TwoNames = EtcdVersionSpan.Of("3.6.0", "3.7.0");

    /// <summary>What the probes need from the image, and the etcd versions that have it.</summary>
    private static readonly (Func<EtcdManifestShape, bool> IsUsedBy, EtcdVersionSpan Versions, string Reason)[] Probes =
    [
        // Sources: etcd's CHANGELOG-3.4 (#17128) and CHANGELOG-3.5 (#17039), and kubernetes/kubernetes#124465.
        (shape => shape.ReadinessPath is not null, EtcdVersionSpan.Of("3.4.29 3.5.11", null),
            "the manifest's probes use /livez and /readyz"),

        // Before kubernetes/kubernetes#81385, the liveness probe was a shell command (EtcdProbe in kubeadm's util/staticpod). The etcd 3.6
        // images that Kubernetes publishes have no shell.
        (shape => !shape.ListensForMetrics, EtcdVersionSpan.Of("3.2.0", "3.6.0"),
            "the manifest's liveness probe runs a shell command, so the etcd image must contain a shell"),
    ];

    /// <summary>The topology must be normalized.</summary>
    /// <exception cref="EtcdTopologyException"><c>ImageTagIncompatible</c>: the image cannot run with the manifest.
    /// <c>ExtraArgUnsupported</c>: an extra argument sets a flag that this etcd version does not have. <c>ExtraArgAliasConflict</c>: the
    /// manifest would contain two names for the same flag.</exception>
    public static void Check(EtcdTopology topology, List<string> warnings)
    {
        string tag = EtcdImage.TagOf(topology);
        if (EtcdImage.VersionOf(tag) is not Version etcd || etcd < EtcdFlags.Oldest)
        {
            warnings.Add(
                $"Image tag '{tag}' does not start with an etcd version of {EtcdFlags.Oldest.ToString(2)} or newer. EtcdHa therefore "
                + $"cannot check whether the image works with the etcd manifest for Kubernetes {topology.KubernetesVersion}.");
            return;
        }

        if (Conflict(topology) is string reason)
        {
            throw new EtcdTopologyException(
                EtcdError.ImageTagIncompatible, tag, topology.KubernetesVersion, reason, NearestPairs(topology));
        }

        // A non-default metrics port adds --listen-metrics-urls to the manifest, so etcd must support that flag too.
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

    /// <summary>Returns the names of the flags that kubeadm writes to the etcd manifest but that only some etcd versions support.</summary>
    public static IEnumerable<string> FlagsOf(EtcdTopology topology)
    {
        IEnumerable<string> renamed = DefaultArguments(topology).Select(a => a.Name);
        return ShapeOf(topology).ListensForMetrics ? renamed.Prepend(EtcdFlags.ListenMetricsUrls) : renamed;
    }

    /// <summary>Returns the etcd arguments that kubeadm sets by default and that etcd renamed in version 3.6.</summary>
    public static IEnumerable<EtcdNameValue> DefaultArguments(EtcdTopology topology) =>
        ShapeOf(topology).RenamedArguments(EtcdImage.UsesCurrentFlagNames(KubernetesReleases.Of(topology), EtcdImage.TagOf(topology)));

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

    /// <summary>Suggests two compatible combinations: one keeps the Kubernetes version, and the other keeps the etcd image.</summary>
    private static string NearestPairs(EtcdTopology topology)
    {
        // kubeadm's default image is known only for the versions in KubernetesReleases.All.
        bool isKnown = KubernetesReleases.All.Any(r => r.Minor == KubernetesReleases.Of(topology).Minor);
        string tag = isKnown ? $"image tag {EtcdImage.TagOf(topology with { ImageTag = null })}"
            : "the etcd image tag that 'kubeadm config images list' prints";
        string own = $"Kubernetes {topology.KubernetesVersion} with {tag}";
        return NearestKubernetes(topology) is { } nearest ? $"{own}, or Kubernetes {nearest} with image tag {topology.ImageTag}" : own;
    }

    /// <summary>Returns the closest Kubernetes version whose manifest works with the topology's etcd; null if there is none.</summary>
    public static string? NearestKubernetes(EtcdTopology topology)
        => ByDistance(topology).Select(r => r.Newest.ToString()).Prepend(topology.KubernetesVersion)
            .FirstOrDefault(version => Conflict(topology with { KubernetesVersion = version }) is null);

    private static IOrderedEnumerable<KubernetesRelease> ByDistance(EtcdTopology topology)
    {
        int minor = KubernetesVersion.Parse(topology.KubernetesVersion).Minor;
        return KubernetesReleases.All.OrderBy(r => Math.Abs(r.Minor - minor)).ThenByDescending(r => r.Minor);
    }

    internal static EtcdManifestShape ShapeOf(EtcdTopology topology) =>
        KubernetesReleases.Of(topology).Shapes.At(KubernetesVersion.Parse(topology.KubernetesVersion).Patch);
}
