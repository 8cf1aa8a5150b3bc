using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>Checks for the container images that etcd needs on a host, and pulls them before the kubelet needs them.</summary>
internal static class ImagePuller
{
    private const int PullFailed = 77;
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Returns the image's digest and the tool that reported it, such as crictl; null if the digest is unknown.</summary>
    public static async Task<(string Digest, string Tool)?> DigestAsync(
        HostSession session, string image, KubeletFacts facts, CancellationToken cancellationToken)
    {
        if (ToolOf(facts) is not { } tool)
        {
            return null;
        }

        try
        {
            string script = tool.QueryScript(image) + "printf '%s\\n' \"$found\"\n";
            RemoteOutput output = await session.RunAsync("inspect the image", script, QueryTimeout, cancellationToken, repeatable: true);
            return ImageTool.DigestIn(output.Text) is { } digest ? (digest, tool.Name) : null;
        }
        catch (EtcdTimeoutException)
        {
            // The digest is only informational, so a tool that hangs is not an error.
            return null;
        }
    }

    /// <summary>Returns the tool that manages the images of the kubelet's container runtime; null if the host has no such tool.</summary>
    public static ImageTool? ToolOf(KubeletFacts facts)
    {
        ObservedRuntime? runtime = facts.Runtimes.FirstOrDefault(r => r.ServesCri);
        return ImageTool.Choose(runtime?.Runtime, EndpointOf(runtime), facts.ImageTools);
    }

    /// <summary>Pulls the etcd image and the runtime's sandbox (pause) image, unless they are present.</summary>
    /// <exception cref="EtcdHostException"><c>ImagePullFailed</c>, <c>SandboxImagePullFailed</c>, and the errors of
    /// <see cref="Choose"/>.</exception>
    /// <exception cref="EtcdTimeoutException"><c>RemoteCommandTimeout</c>.</exception>
    public static async Task<EtcdHostImage> PullAsync(
        HostSession session, MemberTarget target, TimeSpan wait, OperationLog log, CancellationToken cancellationToken,
        KubeletFacts? known = null)
    {
        string image = target.Image;
        var warnings = new List<string>();
        KubeletFacts facts = known ?? await session.QueryAsync(KubeletFacts.Query, cancellationToken);
        (ImageTool tool, ObservedRuntime? runtime) = Choose(target, facts, warnings);
        foreach (string warning in warnings)
        {
            log.Warning($"{target.HostName}: {warning}");
        }

        (EtcdStepResult step, string? digest) = await PullAsync(EtcdError.ImagePullFailed, image, "");
        List<EtcdStepResult> steps = [step];
        if (runtime is not null && SandboxImage(runtime, target.Topology) is { } sandbox)
        {
            steps.Add((await PullAsync(EtcdError.SandboxImagePullFailed, sandbox, runtime.SandboxSetting)).Step);
        }

        return new EtcdHostImage
        {
            Topology = target.Topology,
            Member = target.Member,
            StagingPath = target.StagingPath,
            HostName = target.HostName,
            Image = image,
            Tool = tool.Name,
            Digest = digest,
            Steps = steps,
            Status = ChangeSummary.Of(steps),
            Duration = session.Elapsed,
        };

        async Task<(EtcdStepResult Step, string? Digest)> PullAsync(EtcdError errorId, string image, string setting)
        {
            log.Verbose($"{target.HostName}: {tool.Name} pull {image}");
            RemoteOutput output = await session.RunAsync("pull " + image, PullScript(tool, runtime, image), wait, cancellationToken);
            bool wasUnknown = output.Answer.Value("unknown") is not null;
            if (output.ExitCode == PullFailed)
            {
                string settings = wasUnknown ? "" : IgnoredSettings(tool, runtime, image);
                string errorText = RemoteText.LastLines(output.ErrorOutput.Span) + settings;
                EtcdHostException error = new(errorId, target.HostName, tool.Name, image, errorText, setting) { Subject = target.Member };
                if (wasUnknown)
                {
                    error.Advice = "The container runtime did not report its images either. To check the runtime, run:"
                        + CommandText.For(target.Topology, "Test-EtcdHost");
                }

                throw error;
            }

            bool wasPresent = output.ThrowIfFailed().Answer.Value("present") is not null;
            string reason = wasUnknown ? "the runtime did not report whether it had the image" : "absent";
            EtcdStepResult step = new()
            {
                Action = "Pull image",
                Target = image,
                Change = wasPresent ? EtcdChange.Unchanged : EtcdChange.Created,
                Reason = wasPresent ? "" : reason,
            };
            return (step, ImageTool.DigestIn(output.Text));
        }
    }

    /// <summary>
    /// Null if unknown. With Docker Engine the kubelet chooses the image, so it is the pause image of kubeadm's image list.
    /// </summary>
    public static string? SandboxImage(ObservedRuntime runtime, EtcdTopology topology) => runtime.SandboxImage
        ?? (runtime.Runtime == EtcdContainerRuntime.Docker
            ? KubeadmImages.All(topology).First(i => i.Repository.EndsWith("/pause", StringComparison.Ordinal)).Image
            : null);

    /// <summary>Chooses the container runtime on a host, and the tool that pulls images for that runtime.</summary>
    /// <exception cref="EtcdHostException"><c>ImageToolNotFound</c>, and the errors of
    /// <see cref="KubeletSettingsResolver.RuntimeFor"/>.</exception>
    public static (ImageTool Tool, ObservedRuntime? Runtime) Choose(MemberTarget target, KubeletFacts facts, List<string> warnings)
    {
        string? endpoint = target.Kubelet.ContainerRuntimeEndpoint;
        KubeletRelease? release = KubeletRelease.Read(facts.Version) ?? KubeletRelease.Read(target.Topology.KubernetesVersion);
        ObservedRuntime? runtime = KubeletSettingsResolver.RuntimeFor(target.HostName, endpoint, release, facts.Runtimes, warnings);
        ImageTool tool = ImageTool.Choose(runtime?.Runtime, endpoint ?? EndpointOf(runtime), facts.ImageTools)
            ?? throw new EtcdHostException(EtcdError.ImageToolNotFound, target.HostName, string.Join(", ", ImageTool.Names))
            {
                Subject = target.Member,
            };
        if (runtime is not null && !tool.SharesStoreWith(runtime.Runtime))
        {
            warnings.Add($"{tool.Name} does not share its image store with {runtime}, so the kubelet may pull the image again.");
        }

        return (tool, runtime);
    }

    // Docker Engine has no CRI endpoint.
    private static string? EndpointOf(ObservedRuntime? runtime)
        => runtime?.Runtime == EtcdContainerRuntime.Docker ? null : runtime?.Endpoint;

    // ctr ignores some of containerd's registry settings. The kubelet uses them, so it may still be able to pull the image.
    private static string IgnoredSettings(ImageTool tool, ObservedRuntime? runtime, string image)
    {
        if (!tool.IgnoresRuntimeSettings)
        {
            return "";
        }

        string? mirror = runtime?.InlineMirrors?.Split(' ').FirstOrDefault(name => name == "*" || name == ImageTool.RegistryOf(image));
        return ". The ctr tool does not use containerd's registry credentials or proxy settings."
            + (mirror is null ? "" : $" The ctr tool also ignores registry.mirrors.\"{mirror}\" in containerd's configuration.")
            + " Install crictl on the host, so that images are pulled with all of containerd's settings.";
    }

    // containerd's config_path can list several directories, but ctr accepts only one. Like containerd (HostDirFromRoot), the script picks
    // the first that has a subfolder named after the registry (host:5000 or host_5000_) or _default.
    private static string HostsScript(string? configPath, string registry)
    {
        string[] names = [registry, registry.Replace(':', '_') + "_", "_default"];
        string[] roots = configPath?.Split(':', StringSplitOptions.RemoveEmptyEntries) ?? [];
        string[] folders = [.. roots.SelectMany(_ => names, (root, name) => $"{root}/{name}")];
        return folders.Length == 0 ? "hosts=" : $$"""
            hosts=
            for folder in {{PosixShell.Join(folders)}}; do
                if [ -d "$folder" ]; then hosts=${folder%/*}; break; fi
            done
            """;
    }

    // A slow runtime may miss the time limit of the query and still pull, so only a failed pull is an error.
    private static string PullScript(ImageTool tool, ObservedRuntime? runtime, string image) => $$"""
        {{tool.QueryScript(image)}}if [ -n "$found" ]; then printf 'present|%s\n' "$found"; exit 0; fi
        [ -z "$failure" ] || echo 'unknown|'
        {{HostsScript(runtime?.RegistryConfigPath, ImageTool.RegistryOf(image))}}
        {{tool.Pull}} >&2 || exit {{PullFailed}}
        inspect_image
        printf 'pulled|%s\n' "$found"
        """.ReplaceLineEndings("\n");
}
