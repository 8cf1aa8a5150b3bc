using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>
/// Inspects a member's host for the cluster report, without changing anything. The inspection covers the operating system, the kubelet, the
/// container runtime, the etcd image and the certificates. It also covers the files that the kubeadm HA etcd guide installs on each host.
/// </summary>
internal static class HostInspector
{
    /// <summary>
    /// Inspects a member's host for the cluster report. The inspection takes two SSH round trips; the second reads the digest of the etcd
    /// image. Private keys stay on the host.
    /// </summary>
    public static async Task<ReportedHost> ObserveAsync(
        HostSession session, MemberTarget target, ExpectedFiles expected, DateTimeOffset now, CancellationToken cancellationToken)
    {
        HostQuery<IReadOnlyList<CheckedFile>> files = MemberFilesChecker.Query(target, expected, now);
        HostQuery<KubeletDecision> kubelet = KubeletInstaller.Query(target, target.Kubelet);
        string desired = EtcdManifest.Write(target.Topology, target.Member);
        IReadOnlyList<HostStep> pod = MemberSteps.StaticPod(target.Topology, target.Member, desired, target.Access);
        HostAnswer answer = await session.QueryAsync(
            [files, kubelet, new HostQuery("") { Steps = pod }, ReportQuery.Query, HostEtcd.ManifestQuery], cancellationToken);

        // Copy the --initial-cluster* flags from the host's manifest into the desired manifest before comparing the two manifests. These
        // flags intentionally keep their values from the member's first start. Without the copy, the cluster report would show them as
        // configuration drift.
        string kept = BootstrapFlags.Keep(target.Topology, desired, answer.Of(HostEtcd.ManifestQuery));
        pod = MemberSteps.StaticPod(target.Topology, target.Member, kept, target.Access);
        return new ReportedHost(
            await WithDigestAsync(session, answer, cancellationToken),
            [
                .. answer.Of(files).Select(f => File(f.Row)),
                .. StepComparer.Compare(pod, answer.State).Where(IsOfMember).Select(c => File(target.Member, c, answer.State)),
                .. KubeletFiles(target.Member, kubelet, answer),
            ],
            Certificates(target, answer));
    }

    // Checks whether the cluster report should list a file or folder. The report omits the static pod folder and the kubelet's drop-in
    // folder, because EtcdHa requires no particular owner or mode for these two folders.
    private static bool IsOfMember(StepChange change) => change.Step is FileStep or DirectoryStep { Enforce: true };

    // Returns the cluster report's rows for the kubelet's drop-in and configuration file. If the host has no supported kubelet version,
    // returns a single row instead, which reports the kubelet's systemd unit as invalid.
    private static IEnumerable<ReportFile> KubeletFiles(EtcdMember member, HostQuery<KubeletDecision> kubelet, HostAnswer answer)
    {
        try
        {
            return [.. answer.Of(kubelet).Changes.Where(c => IsOfMember(c) || c is { Step: UnitStep, Change: not EtcdChange.Unchanged })
                .Select(c => File(member, c, answer.State))];
        }
        catch (EtcdHostException e)
        {
            return [Row(member, MemberSteps.KubeletUnit, [e.Message], PathState.Absent)];
        }
    }

    private static ReportFile File(EtcdFileCheck row) => new()
    {
        Member = row.Member.Name,
        Path = row.Path,
        Valid = row.Passed,
        Findings = row.Findings,
        Owner = row.Owner,
        Mode = row.Mode,
        Sha256 = row.Sha256,
    };

    private static ReportFile File(EtcdMember member, StepChange change, HostState state) => Row(
        member,
        change.Path,
        change.Change == EtcdChange.Unchanged ? [] : [change.Reason],
        change.Step is UnitStep ? PathState.Absent : state.Paths[change.Step.Target]);

    private static ReportFile Row(EtcdMember member, string path, IReadOnlyList<string> findings, PathState found) => new()
    {
        Member = member.Name,
        Path = path,
        Valid = findings.Count == 0,
        Findings = findings,
        Owner = found.Kind == PathKind.Absent ? null : found.Owner,
        Mode = found.Kind == PathKind.Absent ? null : StepChange.Octal(found.Mode),
        Sha256 = found.Kind == PathKind.File ? found.Sha256 : null,
    };

    private static List<ReportCertificate> Certificates(MemberTarget target, HostAnswer answer)
    {
        var certificates = new List<ReportCertificate>();
        foreach (string name in KubeadmCertificates.LeafNames.Prepend(KubeadmCertificates.CaName))
        {
            string file = name + ".crt";
            if (answer.Of(PlacedCertificate.Query(target.Member.PathOf(target.Topology, file)))?.Document is { } document)
            {
                certificates.Add(ReportCertificate.Of(document, target.Member, name, target.Member.PathOf(target.Topology, file)));
            }
        }

        return certificates;
    }

    private static async Task<ReportHost> WithDigestAsync(HostSession session, HostAnswer answer, CancellationToken cancellationToken)
    {
        ReportHost host = answer.Of(ReportQuery.Query);
        KubeletFacts facts = answer.Of(KubeletFacts.Query);
        return host.Image is { } image && await ImagePuller.DigestAsync(session, image, facts, cancellationToken) is { } found
            ? host with { ImageDigest = found.Digest, ImageTool = found.Tool }
            : host;
    }
}
