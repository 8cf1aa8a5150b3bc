using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks the member's existing manifest, and any other files that the kubelet would run from the manifest folder.</summary>
internal sealed class ManifestCheck : IHostCheck
{
    public static IReadOnlyList<HostItem> Items { get; } =
        [new FileItem(MemberItems.ManifestPath, default, HostItem.RootOwner, MemberItems.PrivateFileMode, "")];

    public bool AppliesTo(HostKind kind) => kind.HasStaticPod;

    public HostQuery Query(CheckSubject subject) => ManifestFolder.Query with { Items = Items, Needs = [HostEtcd.ManifestQuery] };

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        if (subject.Kind == HostKind.Dedicated)
        {
            yield return CheckManifest(subject, answer) with { Target = MemberItems.ManifestPath };
        }

        if (answer.Of(ManifestFolder.Query) is not { } folder)
        {
            yield return Unknown(EtcdHostCheckKind.ManifestFolder, "the contents of the manifest folder");
            yield break;
        }

        string[] others = [.. folder.Others.Except(subject.Kind.OwnManifests).Order(StringComparer.Ordinal)];
        if (others.Length == 0)
        {
            yield return Pass(EtcdHostCheckKind.ManifestFolder, "the manifest folder has no other files");
        }

        const string Remedy = "Move the file out of the manifest folder, unless its pod is meant to run.";
        foreach (string path in others)
        {
            CheckResult result = folder.OtherEtcds.Any(other => other.Path == path)
                ? ReportOtherEtcd(path)
                : Warn(EtcdHostCheckKind.ManifestFolder, $"the kubelet also runs {path}, which is in the manifest folder", Remedy);
            yield return result with { Target = path };
        }
    }

    private static CheckResult ReportOtherEtcd(string path) => Error(
        EtcdHostCheckKind.ManifestFolder,
        $"{TerminalText.Line(path)} is another etcd manifest; the kubelet runs every file in the manifest folder, even backup copies",
        "If the host is a member, Get-EtcdCluster shows which file etcd runs from, and how to keep it. Otherwise, move the file out of "
            + "the manifest folder.");

    private static CheckResult CheckManifest(CheckSubject subject, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Manifest;
        const string Remedy = "Run Install-EtcdStaticPod to replace the manifest. This restarts etcd.";
        const string Empty = "the manifest is empty, possibly because the power failed before the file was written to disk";
        PathState found = answer.State.Paths[MemberItems.ManifestPath];
        string? text = answer.Of(HostEtcd.ManifestQuery);
        string desired = EtcdManifest.Write(subject.Topology, subject.Member);
        if (found.Kind == PathKind.Absent)
        {
            return Pass(Kind, "does not exist yet");
        }

        if (found.Kind != PathKind.File)
        {
            return Error(Kind, "is not a regular file", "Move the directory, link or special file out of the manifest folder.");
        }

        if (BootstrapFlags.Keep(subject.Topology, desired, text) == text)
        {
            return Pass(Kind, "exists and matches the topology");
        }

        string finding = text is "" ? Empty : "the manifest exists but does not match the topology";
        return Warn(Kind, finding, Remedy) with { IsFixedByInstall = true };
    }
}
