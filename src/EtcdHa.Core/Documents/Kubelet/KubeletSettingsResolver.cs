namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// Chooses a host's kubelet settings from the requested options and the host's facts. Rejects options that cannot work with the host's
/// kubelet version or container runtime.
/// </summary>
internal static class KubeletSettingsResolver
{
    /// <param name="kubeletVersion">The output of <c>kubelet --version</c>. If it is null or invalid, the topology's version is
    /// used.</param>
    /// <exception cref="EtcdHostException"><c>KubeletFlagRemoved</c> or <c>KubeletFieldUnsupported</c>: the kubelet does not support the
    /// requested format. Also <c>KubeletSettingUnsupported</c>, <c>ContainerRuntimeAmbiguous</c>, <c>ContainerRuntimeEndpointInvalid</c>,
    /// <c>ContainerdCriDisabled</c>, <c>ContainerdCriNotLoaded</c>, <c>DockershimRemoved</c> and <c>CgroupDriverMismatch</c>.</exception>
    public static KubeletSettings Decide(
        string host, KubeletOptions options, string? kubeletVersion, string topologyVersion, IReadOnlyList<ObservedRuntime> found)
    {
        var warnings = new List<string>();
        KubeletRelease? release = KubeletRelease.Read(kubeletVersion);
        if (release is null)
        {
            warnings.Add($"the kubelet version could not be determined. Assuming the topology's version, {topologyVersion}.");
            release = KubeletRelease.Read(topologyVersion);
        }

        EtcdKubeletGeneration generation = GenerationOf(host, options, kubeletVersion ?? $"{release}", release);
        if (options.Setting is not null && generation != EtcdKubeletGeneration.ConfigFile)
        {
            throw new EtcdHostException(EtcdError.KubeletSettingUnsupported, host, generation, options.DropInPath) { Subject = host };
        }

        ObservedRuntime? runtime = RuntimeFor(host, options.ContainerRuntimeEndpoint, release, found, warnings);
        if (runtime is { ServesCri: false })
        {
            EtcdError id = runtime.HasUnsupportedCgroupFlag ? EtcdError.ContainerdCriNotLoaded : EtcdError.ContainerdCriDisabled;
            throw new EtcdHostException(id, host, runtime.Endpoint) { Subject = host };
        }

        string guideDriver = generation == EtcdKubeletGeneration.Flags113 ? "cgroupfs" : KubeletSettings.GuideCgroupDriver;
        string driver = options.CgroupDriver is { } given
            ? ValidateCgroupDriver(host, given, release, runtime, warnings)
            : runtime?.CgroupDriver ?? guideDriver;
        if (options.CgroupDriver is null && runtime is { CgroupDriver: null })
        {
            warnings.Add($"the cgroup driver of {runtime} could not be determined. Look up the driver in {runtime.DriverSetting}. "
                + $"If the driver is not {guideDriver}, set kubelet.cgroupDriver in the topology.");
        }

        return new KubeletSettings(generation, release, driver, EndpointOf(options, generation, runtime))
        {
            Runtime = runtime?.Runtime,
            Warnings = warnings,
        };
    }

    /// <param name="endpoint">The configured CRI socket, or null to detect the runtime.</param>
    /// <exception cref="EtcdHostException"><c>DockershimRemoved</c>, <c>ContainerRuntime…</c>.</exception>
    public static ObservedRuntime? RuntimeFor(
        string host, string? endpoint, KubeletRelease? release, IReadOnlyList<ObservedRuntime> found, ICollection<string> warnings)
    {
        if (endpoint is not null)
        {
            bool isSocketUrl = endpoint.StartsWith("unix:///", StringComparison.Ordinal) && !endpoint.EndsWith('/');
            if (!isSocketUrl || endpoint.Any(c => char.IsControl(c) || char.IsWhiteSpace(c)))
            {
                throw new EtcdHostException(EtcdError.ContainerRuntimeEndpointInvalid, host, endpoint) { Subject = host };
            }

            ObservedRuntime? given = found.FirstOrDefault(r => r.Runtime != EtcdContainerRuntime.Docker && r.IsAt(endpoint));
            if (given is null)
            {
                warnings.Add($"no known container runtime was found at {endpoint}. The kubelet needs a runtime at that endpoint.");
            }

            return given;
        }

        ObservedRuntime[] candidates = Candidates(release, found);
        string names = string.Join(", ", candidates.AsEnumerable());
        return candidates switch
        {
            [] => HandleNoRuntime(host, release, found, warnings),
            [var only] => only,
            _ => throw new EtcdHostException(EtcdError.ContainerRuntimeAmbiguous, host, names) { Subject = host },
        };
    }

    // With Docker and a kubelet up to 1.23, containerd is not a candidate, because Docker installs it for its own use. kubeadm has the same
    // rule. cri-dockerd takes precedence over Docker.
    private static ObservedRuntime[] Candidates(KubeletRelease? release, IReadOnlyList<ObservedRuntime> found)
    {
        bool hasDockershim = release < KubeletRelease.WithoutDockershim;
        bool allowsDocker = hasDockershim && !found.Any(r => r.Runtime == EtcdContainerRuntime.CriDockerd);
        ObservedRuntime[] candidates = [.. found.Where(r => r.ServesCri && (r.Runtime != EtcdContainerRuntime.Docker || allowsDocker))];
        return hasDockershim && found.Any(r => r.Runtime == EtcdContainerRuntime.Docker)
            ? [.. candidates.Where(r => r.Runtime != EtcdContainerRuntime.Containerd)]
            : candidates;
    }

    private static ObservedRuntime? HandleNoRuntime(
        string host, KubeletRelease? release, IReadOnlyList<ObservedRuntime> found, ICollection<string> warnings)
    {
        if (found.Any(r => r.Runtime == EtcdContainerRuntime.Docker))
        {
            throw new EtcdHostException(EtcdError.DockershimRemoved, host, release?.ToString() ?? "") { Subject = host };
        }

        if (found.Count == 0)
        {
            warnings.Add(
                "no running container runtime was found. Using the default settings from the kubeadm HA etcd guide. "
                + "The kubelet cannot start etcd without a runtime.");
        }

        // A runtime that is left here does not serve the CRI. Return it, so that the caller can report why.
        return found is [var unusable, ..] ? unusable : null;
    }

    private static EtcdKubeletGeneration GenerationOf(string host, KubeletOptions options, string version, KubeletRelease? release)
    {
        EtcdKubeletGeneration suitable = release?.Generation ?? EtcdKubeletGeneration.ConfigFile;
        (string Name, KubeletRelease Since)? removed = options.Generation switch
        {
            EtcdKubeletGeneration.Flags113 => ("--allow-privileged", KubeletRelease.WithoutAllowPrivileged),
            EtcdKubeletGeneration.Flags123 => ("--container-runtime", KubeletRelease.WithoutContainerRuntime),
            _ => null,
        };
        if (removed is { } flag && release >= flag.Since)
        {
            throw new EtcdHostException(EtcdError.KubeletFlagRemoved, host, version, options.Generation, flag.Name, flag.Since, suitable)
            {
                Subject = host,
            };
        }

        if (options.Generation == EtcdKubeletGeneration.ConfigFile && release < KubeletRelease.WithoutContainerRuntime)
        {
            KubeletRelease first = KubeletRelease.WithoutContainerRuntime;
            throw new EtcdHostException(EtcdError.KubeletFieldUnsupported, host, version, first, suitable) { Subject = host };
        }

        return options.Generation == EtcdKubeletGeneration.Auto ? suitable : options.Generation;
    }

    private static string? EndpointOf(KubeletOptions options, EtcdKubeletGeneration generation, ObservedRuntime? runtime)
    {
        if (options.ContainerRuntimeEndpoint is { } given)
        {
            return given;
        }

        if (runtime is null)
        {
            bool namesEndpoint = generation is EtcdKubeletGeneration.Flags123 or EtcdKubeletGeneration.ConfigFile;
            return namesEndpoint ? KubeletSettings.GuideEndpoint : null;
        }

        return runtime.Runtime == EtcdContainerRuntime.Docker ? null : runtime.Endpoint;
    }

    // The kubelet cannot start pods if its cgroup driver differs from the runtime's.
    private static string ValidateCgroupDriver(
        string host, string given, KubeletRelease? release, ObservedRuntime? runtime, List<string> warnings)
    {
        if (runtime?.CgroupDriver is { } actual && actual != given)
        {
            bool usesRuntimeDriver = runtime.ReportsDriver && release >= KubeletRelease.WithDriverFromRuntime;
            if (!usesRuntimeDriver)
            {
                throw new EtcdHostException(EtcdError.CgroupDriverMismatch, host, given, runtime, actual, runtime.DriverSetting)
                {
                    Subject = host,
                };
            }

            warnings.Add($"the kubelet gets its cgroup driver ({actual}) from {runtime}. The configured driver {given} has no effect.");
        }

        return given;
    }
}
