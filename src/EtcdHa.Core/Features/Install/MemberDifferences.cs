using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>Computes how a member's host differs from the topology, using facts that were already read from the host.</summary>
internal sealed class MemberDifferences(InstallFacts facts, ExpectedFiles expected, DateTimeOffset now)
{
    private const string Absent = "absent";

    private readonly MemberTarget _target = facts.Target;
    private readonly string _manifest = BootstrapFlags.Keep(
        facts.Target.Topology, EtcdManifest.Write(facts.Target.Topology, facts.Member), facts.Etcd.Manifest);

    public InstallFacts Facts => facts;

    private string Running => $"running as {facts.Member.Name} on {_target.Topology.DataDir}";

    public EtcdDifference Row(
        EtcdDifferenceKind kind, string target, string? expected, string? actual, EtcdCheckSeverity severity = EtcdCheckSeverity.Error)
        => new()
        {
            Topology = _target.Topology,
            Member = _target.Member,
            StagingPath = _target.StagingPath,
            HostName = _target.HostName,
            Kind = kind,
            Target = TerminalText.Line(target),
            Expected = expected ?? Absent,
            Actual = TerminalText.Line(actual ?? Absent, TerminalText.MaxSentence),
            Severity = severity,
        };

    /// <summary>Compares the kubelet's configuration files and systemd unit.</summary>
    public IEnumerable<EtcdDifference> CompareKubelet()
    {
        const string Expected = "running with its configuration";
        try
        {
            IReadOnlyList<ItemChange> changes = facts.Answer.Of(KubeletInstaller.Query(_target, _target.Kubelet)).Changes;
            return changes.Where(c => c.Change != EtcdChange.Unchanged)
                .SelectMany(c => c.Item is UnitItem ? [Row(EtcdDifferenceKind.Kubelet, c.Path, Expected, c.Reason)] : ChangeRows(c));
        }
        catch (EtcdHostException e)
        {
            // A missing or unusable kubelet is a single difference, and its files are not compared.
            return [Row(EtcdDifferenceKind.Kubelet, MemberItems.KubeletUnit, Expected, e.Message)];
        }
    }

    /// <summary>Compares kubeadmcfg.yaml, the certificates and the private keys.</summary>
    public IEnumerable<EtcdDifference> CompareFiles() => facts.Answer.Of(MemberFilesChecker.Query(_target, expected, now))
        .SelectMany(file => file.Findings.Select(finding => FileRow(file.Row.Path, finding)).Concat(ExpiryRows(file.Row)));

    /// <summary>Compares the manifest, the manifest folder and the etcd process.</summary>
    public IEnumerable<EtcdDifference> CompareStaticPod()
    {
        const string Stopped = "stopped by Stop-EtcdMember";
        return facts.Etcd.Stopped is null ? CompareManifestFolder()
            : [Row(EtcdDifferenceKind.Process, "etcd", Running, Stopped, EtcdCheckSeverity.Warning)];
    }

    private IEnumerable<EtcdDifference> CompareManifestFolder() =>
    [
        .. ItemComparer.Compare(MemberItems.StaticPod(_target.Topology, _target.Member, _manifest, _target.Access), facts.State)
            .Where(c => c.Change != EtcdChange.Unchanged)
            .SelectMany(c => c.Path == MemberItems.ManifestPath && facts.Texts.TryGetValue(c.Path, out string? found)
                ? CompareManifest(c, found)
                : ChangeRows(c)),
        .. (facts.Answer.Of(ManifestFolder.Query)?.Others ?? []).Select(path => Row(
            EtcdDifferenceKind.UnexpectedFile, path, null, "present (the kubelet runs every file in this folder as a static pod)",
            EtcdCheckSeverity.Warning)),
        .. CompareProcess(),
    ];

    private IEnumerable<EtcdDifference> CompareManifest(ItemChange change, string found)
    {
        IEnumerable<EtcdDifference> ofText = [];
        if (found != _manifest)
        {
            ofText = EtcdPod.Parse(found) is { } pod
                ? ComparePod(change.Path, pod, EtcdPod.Parse(_manifest)!)
                : [Row(EtcdDifferenceKind.Manifest, change.Path, "a pod that runs etcd", "not an etcd manifest")];
        }

        return ofText.Concat(ChangeRows(change).Where(r => r.Kind != EtcdDifferenceKind.File));
    }

    private IEnumerable<EtcdDifference> ComparePod(string path, EtcdPod found, EtcdPod desired)
    {
        foreach (ManifestDifference d in ManifestDifference.Between(desired, found).Where(IsDrift))
        {
            yield return SettingRow(d.Name == ManifestDifference.Image ? EtcdDifferenceKind.Image : EtcdDifferenceKind.ManifestFlag, d);
        }

        if (!found.StartsEtcdDirectly)
        {
            yield return Row(EtcdDifferenceKind.Manifest, path, "a command that starts etcd", "a shell or another program starts etcd");
        }

        if (ManifestDrift.CompareOutlines(found, desired) is { Length: > 0 } diff)
        {
            yield return Row(EtcdDifferenceKind.Manifest, path, "the topology's manifest", "") with { Actual = TerminalText.SetOff(diff) };
        }
    }

    private EtcdDifference SettingRow(EtcdDifferenceKind kind, ManifestDifference difference)
    {
        return Row(kind, difference.Name, Redact(difference.Expected), Redact(difference.Actual));

        string? Redact(string? value) => value is null ? null : Redaction.Value(difference.Name, value);
    }

    // These are the differences that a plan would list as its reasons for the change.
    private IEnumerable<EtcdDifference> ChangeRows(ItemChange change)
    {
        PathState found = facts.State.Paths[change.Item.Target];
        if (found.Kind == PathKind.Absent)
        {
            yield return Row(EtcdDifferenceKind.File, change.Path, change.Item is DirectoryItem ? "a directory" : "a file", null);
            yield break;
        }

        if (change.Item is FileItem file && found.Sha256 != file.Sha256)
        {
            string actual = found.Kind == PathKind.File ? $"sha256 {found.Sha256}" : "not a regular file";
            yield return Row(EtcdDifferenceKind.File, change.Path, $"sha256 {file.Sha256}", actual);
        }

        if (found.Owner != change.Owner)
        {
            yield return Row(EtcdDifferenceKind.Owner, change.Path, change.Owner!, found.Owner);
        }

        if (ItemChange.Octal(found.Mode) != change.Mode)
        {
            yield return Row(EtcdDifferenceKind.Mode, change.Path, change.Mode!, ItemChange.Octal(found.Mode));
        }
    }

    // A certificate that has already expired is reported by the check of the member's files.
    private IEnumerable<EtcdDifference> ExpiryRows(EtcdFileCheck file)
        => file.NotAfter is { } expiry && expiry >= now && expiry < now + CertificateReview.ExpiryWarningPeriod
            ? [Row(
                EtcdDifferenceKind.Certificate, file.Path,
                "30 days or more",
                $"expires {CertificateChecks.Time(expiry)}", EtcdCheckSeverity.Warning)]
            : [];

    private EtcdDifference FileRow(string path, FileFinding finding) => Row(
        finding.Kind switch
        {
            FileFindingKind.Owner => EtcdDifferenceKind.Owner,
            FileFindingKind.Mode => EtcdDifferenceKind.Mode,
            FileFindingKind.Unexpected => EtcdDifferenceKind.UnexpectedFile,
            FileFindingKind.Key => EtcdDifferenceKind.Key,
            FileFindingKind.Certificate or FileFindingKind.Ca => EtcdDifferenceKind.Certificate,
            _ => EtcdDifferenceKind.File,
        },
        path,
        finding.Expected,
        finding.Actual,
        finding.Kind == FileFindingKind.Unexpected && !StagedFile.IsKeyPath(path) ? EtcdCheckSeverity.Warning : EtcdCheckSeverity.Error);

    private bool IsDrift(ManifestDifference difference) => !BootstrapFlags.IsIgnored(_target.Topology, difference.Name.TrimStart('-'));

    // Compares the flags of the running etcd with the manifest. A difference means that the kubelet has not restarted etcd since the
    // manifest changed.
    private IEnumerable<EtcdDifference> CompareProcess() => facts.Etcd.Own is [{ } process, ..]
        ? ManifestDifference.CompareFlags(ManifestDifference.CommandOf(_manifest)!, process.Arguments).Where(IsDrift)
            .Select(d => SettingRow(EtcdDifferenceKind.Process, d))
        : [Row(EtcdDifferenceKind.Process, "etcd", Running, "not running")];
}
