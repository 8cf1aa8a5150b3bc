using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Status;

/// <summary>The script that tells a report what a host is: its name and system, the image its etcd manifest names, the container runtime's
/// version as crictl tells it, the programs for images. It changes nothing, and of the manifest only the image leaves the host.</summary>
internal static class ReportQuery
{
    private static readonly string Script = KubeletFacts.AnswerFunction + $$"""
        printf 'about-name|%s\n' "$(uname -n)"
        printf 'about-kernel|%s\n' "$(uname -r)"
        system=$(cat /etc/os-release /usr/lib/os-release 2>/dev/null | sed -n 's/^PRETTY_NAME=//p' | sed 1q | tr -d '"')
        printf 'about-system|%s\n' "$system"
        printf 'about-image|%s\n' "$(sed -n 's/^[[:space:]-]*image:[[:space:]]*//p' {{MemberSteps.ManifestPath}} 2>/dev/null | sed 1q)"
        printf 'about-runtime|%s\n' "$(answer crictl version | sed -n 's/^RuntimeVersion:[[:space:]]*//p' || :)"
        """;

    /// <summary>Asks for the host, without the image's digest, which takes a second look.</summary>
    public static HostQuery<ReportHost> Query { get; } = new(Script, Read)
    {
        Steps = [new UnitStep(MemberSteps.KubeletUnit, [], "")],
        Needs = [KubeletFacts.Query],
    };

    private static ReportHost Read(HostAnswer answer)
    {
        UnitState unit = answer.State.Units[MemberSteps.KubeletUnit];
        KubeletFacts facts = answer.Of(KubeletFacts.Query);
        return new()
        {
            SshTarget = answer.Host,
            HostName = Value(answer, "about-name"),
            OperatingSystem = Value(answer, "about-system"),
            Kernel = Value(answer, "about-kernel"),
            KubeletVersion = facts.Version is { Length: > 0 } version ? version : null,
            KubeletState = unit.LoadState == "loaded" ? $"{unit.ActiveState} ({unit.SubState})" : unit.LoadState,
            ContainerRuntimes = Runtimes(facts.Runtimes, Value(answer, "about-runtime")),
            Image = Value(answer, "about-image"),
        };
    }

    // crictl tells one runtime's version and not by which socket, so it counts only where there is one.
    private static string[] Runtimes(IReadOnlyList<ObservedRuntime> found, string? told)
        => [.. found.Select(r => $"{r.Runtime} {r.Version?.ToString() ?? (found.Count == 1 ? told : null)}".TrimEnd())];

    private static string? Value(RemoteAnswer answer, string name) => answer.Value(name) is { Length: > 0 } value ? value : null;
}
