using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Checks that a host's container runtime has the etcd image and the pod sandbox image, and that the etcd image is the same on all hosts.
/// If an image is missing, checks that the registry is reachable. Does not pull images.
/// </summary>
internal static class ImageCheck
{
    private const EtcdHostCheckKind Kind = EtcdHostCheckKind.Image;

    // The prefix of the output lines about the sandbox (pause) image.
    private const string Sandbox = "sandbox-";

    /// <summary>Empty if the host has no usable tool for listing images.</summary>
    public static string Script(CheckSubject subject, HostAnswer inspection)
    {
        if (ToolOf(subject, inspection) is not { Tool: { } tool } found)
        {
            return "";
        }

        string script = CheckFunctions.Connect + Script(tool, ImageOf(subject, inspection));
        return SandboxImage(subject, found.Runtime) is { } sandbox
            ? $"{script}{{\n{Script(tool, sandbox)}}} | sed 's/^/{Sandbox}/'\n"
            : script;
    }

    public static CheckResult Evaluate(CheckSubject subject, HostAnswer inspection, RemoteAnswer answer)
    {
        (ImageTool? tool, _, EtcdHostException? failure) = ToolOf(subject, inspection);
        string image = ImageOf(subject, inspection);
        if (failure is { Id: EtcdError.ImageToolNotFound })
        {
            return CheckResult.Of(Kind, failure, subject.HostName) with { Severity = EtcdCheckSeverity.Warning, Target = image };
        }

        CheckResult result = tool is null
            ? Inform(Kind, "not checked, because the container runtime could not be determined")
            : Evaluate(Kind, tool, image, answer, "", "import the image on the host, for example with ctr -n k8s.io images import");
        return result with { Target = image };
    }

    /// <summary>Empty if the name of the sandbox (pause) image is unknown, or if the host has no tool for listing images.</summary>
    public static IEnumerable<CheckResult> EvaluateSandbox(CheckSubject subject, HostAnswer inspection, RemoteAnswer answer)
    {
        if (ToolOf(subject, inspection) is not { Tool: { } tool, Runtime: { } runtime } || SandboxImage(subject, runtime) is not { } image)
        {
            return [];
        }

        string remedy = $"configure the runtime to use a reachable registry ({runtime.SandboxSetting}) and restart the runtime";
        return [Evaluate(EtcdHostCheckKind.SandboxImage, tool, image, answer, Sandbox, remedy) with { Target = image }];
    }

    private static string ImageOf(CheckSubject subject, HostAnswer inspection)
        => EtcdManifest.ImageOf(subject.Topology, inspection.Of(HostEtcd.AnyManifestQuery));

    private static string? SandboxImage(CheckSubject subject, ObservedRuntime? runtime)
        => runtime is null ? null : ImagePuller.SandboxImage(runtime, subject.Topology);

    private static string Script(ImageTool tool, string image) => $$"""
        {{tool.QueryScript(image)}}{{ImageTool.PrintFound}}
        [ -n "$found$failure" ] || printf 'registry|%s\n' "$(connect {{PosixShell.Join(Registry(image).Host, Registry(image).Port)}})"

        """.ReplaceLineEndings("\n");

    private static CheckResult Evaluate(
        EtcdHostCheckKind kind, ImageTool tool, string image, RemoteAnswer answer, string prefix, string remedy)
    {
        if (answer.Value(prefix + "image-error") is { } error)
        {
            string reason = RemoteText.LastDistinct([error], 1);
            return Warn(
                kind, $"{tool.Name} could not find out whether {image} has been pulled: {reason}",
                "Check that the container runtime is running and answers.");
        }

        string? found = answer.Value(prefix + "image")?.Trim();
        if (found is null)
        {
            return Unknown(kind, $"whether {image} has been pulled");
        }

        if (found.Length > 0)
        {
            return Pass(kind, $"{image} is present", ImageTool.DigestIn(found)) with { Tool = tool.Name };
        }

        (string host, string port) = Registry(image);
        string absent = $"{image} has not been pulled yet";
        string detour = tool.IgnoresRuntimeSettings ? "a mirror in containerd's config_path" : "a mirror or a proxy";
        return answer.Value(prefix + "registry")?.Split('|', 2) switch
        {
            ["0", _] => Inform(
                kind, $"{absent}: the kubelet will pull the image before etcd starts; the registry {host}:{port} is reachable",
                "Run Install-EtcdImage to pull the image in advance."),
            [not "no-tool" and var code, var output] => Warn(
                kind,
                $"{absent}, and a test connection to the registry {host}:{port} failed ({ReachabilityCheck.DescribeFailure(code, output)})",
                $"Run Install-EtcdImage to test whether the container runtime can pull the image through {detour}. "
                + $"If the pull fails, {remedy}."),
            _ => Warn(
                kind, $"{absent}: the kubelet has to pull the image before etcd starts",
                "Run Install-EtcdImage to pull the image in advance and test the connection to the registry."),
        };
    }

    private static (string Host, string Port) Registry(string image)
    {
        string named = ImageTool.RegistryOf(image);
        string registry = named == ImageTool.DockerHub ? "registry-1.docker.io" : named;
        int colon = registry.LastIndexOf(':');
        return colon < 0 || registry.EndsWith(']')
            ? (registry.Trim('[', ']'), "443")
            : (registry[..colon].Trim('[', ']'), registry[(colon + 1)..]);
    }

    /// <summary>Changes a host's result to a warning if its digest of the etcd image differs from the most common one.</summary>
    public static IReadOnlyList<CheckResult?> WarnOnDigestMismatch(IReadOnlyList<CheckResult?> results)
    {
        return [.. results.Select(WarnIfDifferent)];

        CheckResult? WarnIfDifferent(CheckResult? result)
        {
            if (result?.Value is not string digest)
            {
                return result;
            }

            IEnumerable<string> ofImage = results.Where(other => other?.Target == result.Target && other.Tool == result.Tool)
                .Select(r => r?.Value).OfType<string>();
            string common = ofImage.GroupBy(id => id).MaxBy(same => same.Count())!.Key;
            return digest == common ? result : result with
            {
                Severity = EtcdCheckSeverity.Warning,
                Finding = $"{result.Finding}, but the image digest is {digest} on this host and {common} on other hosts",
                Remedy = "Remove the image on this host and run Install-EtcdImage. Digests differ if the image tag was overwritten in "
                    + "the registry, or if the hosts use different registries.",
            };
        }
    }

    private static (ImageTool? Tool, ObservedRuntime? Runtime, EtcdHostException? Failure) ToolOf(
        CheckSubject subject, HostAnswer inspection)
    {
        if (!subject.Kind.HasStaticPod)
        {
            return (null, null, null);
        }

        try
        {
            KubeletFacts facts = inspection.Of(KubeletFacts.Query);
            (ImageTool tool, ObservedRuntime? runtime) = ImagePuller.Choose(subject, facts, []);
            return (tool, runtime, null);
        }
        catch (EtcdHostException e)
        {
            return (null, null, e);
        }
    }
}
