using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Status;

/// <summary>Queries a host's name, operating system, etcd image and container runtime version. The script changes nothing, and returns
/// only the image name from the manifest.</summary>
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

    /// <summary>The query. It does not include the image digest, which needs a second round trip.</summary>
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

    // crictl does not report which runtime it queried, so its version is used only if the host has one runtime.
    private static string[] Runtimes(IReadOnlyList<ObservedRuntime> found, string? crictlVersion)
        => [.. found.Select(r => $"{r.Runtime} {r.Version?.ToString() ?? (found.Count == 1 ? crictlVersion : null)}".TrimEnd())];

    private static string? Value(RemoteAnswer answer, string name) => answer.Value(name) is { Length: > 0 } value ? value : null;
}
