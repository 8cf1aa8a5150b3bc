namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>Decides what a host's kubelet is told, from what was asked for and found; refuses what cannot work.</summary>
internal static class KubeletChoice
{
    /// <param name="kubeletVersion">What <c>kubelet --version</c> says; null or unreadable: the topology's version stands in.</param>
    /// <exception cref="EtcdHostException">
    /// <c>KubeletFlagRemoved</c>, <c>KubeletFieldUnknown</c>: the generation is not this kubelet's. <c>KubeletSettingWithoutFile</c>,
    /// <c>ContainerRuntimeAmbiguous</c>, <c>ContainerRuntimeEndpointInvalid</c>, <c>ContainerdCriDisabled</c>,
    /// <c>ContainerdCriNotLoaded</c>, <c>DockershimRemoved</c>, <c>CgroupDriverMismatch</c>.
    /// </exception>
    public static KubeletSettings Decide(
        string host, KubeletOptions options, string? kubeletVersion, string topologyVersion, IReadOnlyList<ObservedRuntime> found)
    {
        var warnings = new List<string>();
        KubeletRelease? release = KubeletRelease.Read(kubeletVersion);
        if (release is null)
        {
            warnings.Add($"the kubelet does not tell its version; taken for the topology's, {topologyVersion}.");
            release = KubeletRelease.Read(topologyVersion);
        }

        EtcdKubeletGeneration generation = GenerationOf(host, options, kubeletVersion ?? $"{release}", release);
        if (options.Setting is not null && generation != EtcdKubeletGeneration.ConfigFile)
        {
            throw new EtcdHostException(EtcdError.KubeletSettingWithoutFile, host, generation, options.DropInPath) { Subject = host };
        }

        ObservedRuntime? runtime = RuntimeFor(host, options.ContainerRuntimeEndpoint, release, found, warnings);
        if (runtime is { ServesCri: false })
        {
            EtcdError id = runtime.HasRefusedFlag ? EtcdError.ContainerdCriNotLoaded : EtcdError.ContainerdCriDisabled;
            throw new EtcdHostException(id, host, runtime.Endpoint) { Subject = host };
        }

        string pageDriver = generation == EtcdKubeletGeneration.Flags113 ? "cgroupfs" : KubeletSettings.GuideCgroupDriver;
        string driver = options.CgroupDriver is { } given
            ? Checked(host, given, release, runtime, warnings)
            : runtime?.CgroupDriver ?? pageDriver;
        if (options.CgroupDriver is null && runtime is { CgroupDriver: null })
        {
            warnings.Add($"the cgroup driver of {runtime} could not be told; see {runtime.DriverSetting}, "
                + $"and set kubelet.cgroupDriver in the topology if it is not {pageDriver}.");
        }

        return new KubeletSettings(generation, release, driver, EndpointOf(options, generation, runtime))
        {
            Runtime = runtime?.Runtime,
            Warnings = warnings,
        };
    }

    /// <summary>The container runtime the kubelet is to use.</summary>
    /// <param name="endpoint">The endpoint that was given; null: it is looked for.</param>
    /// <exception cref="EtcdHostException"><c>ContainerRuntime…</c>, <c>DockershimRemoved</c>.</exception>
    public static ObservedRuntime? RuntimeFor(
        string host, string? endpoint, KubeletRelease? release, IReadOnlyList<ObservedRuntime> found, ICollection<string> warnings)
    {
        if (endpoint is not null)
        {
            if (!endpoint.StartsWith("unix:///", StringComparison.Ordinal) || endpoint.EndsWith('/')
                || endpoint.Any(c => char.IsControl(c) || char.IsWhiteSpace(c)))
            {
                throw new EtcdHostException(EtcdError.ContainerRuntimeEndpointInvalid, host, endpoint) { Subject = host };
            }

            ObservedRuntime? given = found.FirstOrDefault(r => r.Runtime != EtcdContainerRuntime.Docker && r.IsAt(endpoint));
            if (given is null)
            {
                warnings.Add($"no known container runtime was found at {endpoint}; the kubelet needs one there.");
            }

            return given;
        }

        ObservedRuntime[] candidates = Candidates(release, found);
        string names = string.Join(", ", candidates.AsEnumerable());
        return candidates switch
        {
            [] => Nothing(host, release, found, warnings),
            [var only] => only,
            _ => throw new EtcdHostException(EtcdError.ContainerRuntimeAmbiguous, host, names) { Subject = host },
        };
    }

    // Docker brings a containerd of its own. kubeadm took Docker then, up to 1.23; behind cri-dockerd Docker is no runtime of its own.
    private static ObservedRuntime[] Candidates(KubeletRelease? release, IReadOnlyList<ObservedRuntime> found)
    {
        bool hasDockershim = release < KubeletRelease.WithoutDockershim;
        bool isDockerOne = hasDockershim && !found.Any(r => r.Runtime == EtcdContainerRuntime.CriDockerd);
        ObservedRuntime[] candidates = [.. found.Where(r => r.ServesCri && (r.Runtime != EtcdContainerRuntime.Docker || isDockerOne))];
        return hasDockershim && found.Any(r => r.Runtime == EtcdContainerRuntime.Docker)
            ? [.. candidates.Where(r => r.Runtime != EtcdContainerRuntime.Containerd)]
            : candidates;
    }

    private static ObservedRuntime? Nothing(
        string host, KubeletRelease? release, IReadOnlyList<ObservedRuntime> found, ICollection<string> warnings)
    {
        if (found.Any(r => r.Runtime == EtcdContainerRuntime.Docker))
        {
            throw new EtcdHostException(EtcdError.DockershimRemoved, host, release?.ToString() ?? "") { Subject = host };
        }

        if (found.Count == 0)
        {
            warnings.Add(
                "no container runtime was found; the page's settings are used. Until one runs there, the kubelet cannot start etcd.");
        }

        return found is [var unfit, ..] ? unfit : null;
    }

    private static EtcdKubeletGeneration GenerationOf(string host, KubeletOptions options, string version, KubeletRelease? release)
    {
        EtcdKubeletGeneration fitting = release?.Generation ?? EtcdKubeletGeneration.ConfigFile;
        (string Flag, KubeletRelease Since)? removed = options.Generation switch
        {
            EtcdKubeletGeneration.Flags113 => ("--allow-privileged", KubeletRelease.WithoutAllowPrivileged),
            EtcdKubeletGeneration.Flags123 => ("--container-runtime", KubeletRelease.WithoutContainerRuntime),
            _ => null,
        };
        if (removed is { } gone && release >= gone.Since)
        {
            throw new EtcdHostException(EtcdError.KubeletFlagRemoved, host, version, options.Generation, gone.Flag, gone.Since, fitting)
            {
                Subject = host,
            };
        }

        if (options.Generation == EtcdKubeletGeneration.ConfigFile && release < KubeletRelease.WithoutContainerRuntime)
        {
            KubeletRelease first = KubeletRelease.WithoutContainerRuntime;
            throw new EtcdHostException(EtcdError.KubeletFieldUnknown, host, version, first, fitting) { Subject = host };
        }

        return options.Generation == EtcdKubeletGeneration.Auto ? fitting : options.Generation;
    }

    private static string? EndpointOf(KubeletOptions options, EtcdKubeletGeneration generation, ObservedRuntime? runtime)
    {
        bool namesEndpoint = generation is EtcdKubeletGeneration.Flags123 or EtcdKubeletGeneration.ConfigFile;
        return options.ContainerRuntimeEndpoint
            ?? (runtime is null ? namesEndpoint ? KubeletSettings.GuideEndpoint : null
            : runtime.Runtime == EtcdContainerRuntime.Docker ? null
            : runtime.Endpoint);
    }

    // A kubelet of another driver than its runtime's starts no pod.
    private static string Checked(string host, string given, KubeletRelease? release, ObservedRuntime? runtime, List<string> warnings)
    {
        if (runtime?.CgroupDriver is { } actual && actual != given)
        {
            if (!(runtime.ReportsDriver && release >= KubeletRelease.WithDriverFromRuntime))
            {
                throw new EtcdHostException(
                    EtcdError.CgroupDriverMismatch, host, given, runtime, actual, runtime.DriverSetting)
                { Subject = host };
            }

            warnings.Add($"the kubelet takes its cgroup driver, {actual}, from {runtime}; {given} has no effect.");
        }

        return given;
    }
}
