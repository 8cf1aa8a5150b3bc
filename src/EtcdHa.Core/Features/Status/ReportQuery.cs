using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Status;

/// <summary>
/// Queries a host's name, operating system, etcd image and container runtime version for the cluster report. The query changes nothing on
/// the host. Of the etcd manifest, only the image name is sent to the workstation.
/// </summary>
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

    /// <summary>
    /// The query that collects a host's details, such as its operating system, for the cluster report. The digest of the etcd image is not
    /// collected here, because a separate query reads it.
    /// </summary>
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

    // Returns the name and version of each container runtime. The version that crictl reported is used only if the host has a single
    // runtime, because crictl does not say which runtime it queried.
    private static string[] Runtimes(IReadOnlyList<ObservedRuntime> found, string? crictlVersion)
        => [.. found.Select(r => $"{r.Runtime} {r.Version?.ToString() ?? (found.Count == 1 ? crictlVersion : null)}".TrimEnd())];

    private static string? Value(RemoteAnswer answer, string name) => answer.Value(name) is { Length: > 0 } value ? value : null;
}
