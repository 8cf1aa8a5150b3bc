using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// Whether a host's runtime has etcd's image, the same on all hosts, and the sandbox image every pod begins with; else whether the registry
/// answers. Pulls nothing.
/// </summary>
internal static class ImageCheck
{
    private const EtcdHostCheckKind Kind = EtcdHostCheckKind.Image;

    // In front of the lines about the sandbox image.
    private const string Sandbox = "sandbox-";

    /// <summary>The script for a host that was looked at; empty where no program can be asked.</summary>
    public static string Script(PreflightSubject subject, HostAnswer look)
    {
        if (ToolOf(subject, look) is not { Tool: { } tool } found)
        {
            return "";
        }

        string script = PreflightFunctions.Connect + Script(tool, EtcdImage.For(subject.Topology));
        return SandboxImage(subject, found.Runtime) is { } sandbox
            ? $"{script}{{\n{Script(tool, sandbox)}}} | sed 's/^/{Sandbox}/'\n"
            : script;
    }

    public static CheckResult Evaluate(PreflightSubject subject, HostAnswer look, RemoteAnswer answer)
    {
        (ImageTool? tool, _, EtcdHostException? failure) = ToolOf(subject, look);
        string image = EtcdImage.For(subject.Topology);
        CheckResult result = failure is { Id: EtcdError.ImageToolMissing }
                ? CheckResult.Of(Kind, failure, subject.HostName) with { Severity = EtcdCheckSeverity.Warning }
            : tool is null ? Inform(Kind, "not looked for, as it is not clear which container runtime is to have it")
            : Evaluate(Kind, tool, image, answer, "", "bring the image to the host, such as with ctr -n k8s.io images import");
        return result with { Target = image };
    }

    /// <summary>The sandbox image; nothing where it is not known, or no program can be asked.</summary>
    public static IEnumerable<CheckResult> EvaluateSandbox(PreflightSubject subject, HostAnswer look, RemoteAnswer answer)
        => ToolOf(subject, look) is { Tool: { } tool, Runtime: { } runtime } && SandboxImage(subject, runtime) is { } image
            ? [Evaluate(
                EtcdHostCheckKind.SandboxImage, tool, image, answer, Sandbox,
                $"have the runtime take the image from a registry the host reaches ({runtime.SandboxSetting}) and restart it") with
                { Target = image }]
            : [];

    private static string? SandboxImage(PreflightSubject subject, ObservedRuntime? runtime)
        => runtime is null ? null : ImagePuller.SandboxImage(runtime, subject.Topology);

    private static string Script(ImageTool tool, string image) => $$"""
        {{tool.QueryScript(image)}}{{ImageTool.TellFound}}
        [ -n "$found" ] || printf 'registry|%s\n' "$(connect {{PosixShell.Join(Registry(image).Host, Registry(image).Port)}})"

        """.ReplaceLineEndings("\n");

    private static CheckResult Evaluate(
        EtcdHostCheckKind kind, ImageTool tool, string image, RemoteAnswer answer, string prefix, string wayOut)
    {
        string? found = answer.Value(prefix + "image")?.Trim();
        if (found is null or not "")
        {
            return found is null ? Unknown(kind, "whether it has the image") : Pass(kind, $"{image} is there", ImageTool.DigestIn(found));
        }

        (string host, string port) = Registry(image);
        string absent = $"{image} is not there yet";
        string detour = tool.IgnoresRuntimeSettings ? "a mirror in containerd's config_path" : "a mirror or a proxy";
        return answer.Value(prefix + "registry")?.Split('|', 2) switch
        {
            ["0", _] => Inform(
                kind, $"{absent}: the kubelet pulls it before etcd starts; {host}:{port} takes connections",
                "Install-EtcdImage pulls it beforehand."),
            [not "no-tool" and var code, var said] => Warn(
                kind, $"{absent}, and the host has no way of its own to {host}:{port} ({ReachabilityCheck.Why(code, said)})",
                $"Install-EtcdImage shows whether the container runtime gets it all the same, by {detour}. Else {wayOut}."),
            _ => Warn(
                kind, $"{absent}: the kubelet has to pull it before etcd starts",
                "Install-EtcdImage pulls it beforehand, and shows whether the host reaches the registry."),
        };
    }

    private static (string Host, string Port) Registry(string image)
    {
        string registry = ImageTool.RegistryOf(image) is not ImageTool.DockerHub and var named ? named : "registry-1.docker.io";
        int colon = registry.LastIndexOf(':');
        return colon < 0 || registry.EndsWith(']')
            ? (registry.Trim('[', ']'), "443")
            : (registry[..colon].Trim('[', ']'), registry[(colon + 1)..]);
    }

    /// <summary>Turns the images that are not the one most hosts have into warnings.</summary>
    public static IReadOnlyList<CheckResult?> Compared(IReadOnlyList<CheckResult?> results)
    {
        string? common = results.Select(r => r?.Value as string).OfType<string>().GroupBy(id => id).MaxBy(g => g.Count())?.Key;
        return [.. results.Select(r => r?.Value is string id && id != common
            ? r with
            {
                Severity = EtcdCheckSeverity.Warning,
                Finding = $"{r.Finding}, but it is {id}; other hosts have {common}",
                Remedy = "Remove the image on this host and run Install-EtcdImage: the tag was pushed anew, or the registries differ.",
            }
            : r)];
    }

    private static (ImageTool? Tool, ObservedRuntime? Runtime, EtcdHostException? Failure) ToolOf(PreflightSubject subject, HostAnswer look)
    {
        try
        {
            KubeletFacts facts = look.Of(KubeletFacts.Query);
            (ImageTool tool, ObservedRuntime? runtime) = ImagePuller.Choose(subject, facts, []);
            return (tool, runtime, null);
        }
        catch (EtcdHostException e)
        {
            return (null, null, e);
        }
    }
}
