using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Files;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>The member's manifest, where there is one, and what else the kubelet would run from its folder.</summary>
internal sealed class ManifestCheck : IHostCheck
{
    public static IReadOnlyList<HostStep> Steps { get; } =
        [new FileStep(MemberSteps.ManifestPath, default, HostStep.RootOwner, MemberSteps.PrivateFileMode, "")];

    public HostQuery Query(PreflightSubject subject) => ManifestFolder.Query with { Steps = Steps, Needs = [HostEtcd.ManifestQuery] };

    public IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer)
    {
        yield return OfManifest(subject, answer) with { Target = MemberSteps.ManifestPath };
        if (answer.Of(ManifestFolder.Query) is not { } folder)
        {
            yield return Unknown(EtcdHostCheckKind.ManifestFolder, "what is in the manifest folder");
            yield break;
        }

        if (folder.Others.Count == 0)
        {
            yield return Pass(EtcdHostCheckKind.ManifestFolder, "nothing else is in the manifest folder");
        }

        const string Remedy = "Move it out of the folder, unless it is a pod that is meant to run.";
        foreach (string path in folder.Others.Order(StringComparer.Ordinal))
        {
            yield return (folder.OtherEtcds.Contains(path)
                ? Error(
                    EtcdHostCheckKind.ManifestFolder,
                    $"{path} is another manifest of etcd; the kubelet runs every file in the folder, also a backup", Remedy)
                : Warn(EtcdHostCheckKind.ManifestFolder, $"{path} lies in the manifest folder; the kubelet runs it too", Remedy)) with
            { Target = path };
        }
    }

    private static CheckResult OfManifest(PreflightSubject subject, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Manifest;
        const string Remedy = "Install-EtcdStaticPod replaces it, which starts etcd anew.";
        const string Empty = "is empty, as a power cut leaves a file that was not synced";
        PathState found = answer.State.Paths[MemberSteps.ManifestPath];
        string? text = answer.Of(HostEtcd.ManifestQuery);
        string desired = EtcdManifest.Write(subject.Topology, subject.Member);
        return found.Kind == PathKind.Absent ? Pass(Kind, "not there yet")
            : found.Kind != PathKind.File ? Error(Kind, "is no regular file", "Move it out of the folder.")
            : BootstrapFlags.Keep(subject.Topology, desired, text) == text ? Pass(Kind, "there, and the topology's own")
            : Warn(Kind, text is "" ? Empty : "there, and not what the topology makes", Remedy)
                with
            { IsMended = true };
    }
}
