using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// Checks the certificate and key files on a member's host. Every file that the kubeadm HA etcd guide installs on a host must exist and be
/// valid. Additional files are reported. The check never copies a private key off the host.
/// </summary>
internal sealed class MemberFilesChecker(MemberTarget target, ExpectedFiles expected, DateTimeOffset now)
{
    private const string Absent = "missing";
    private const string CaCertificate = KubeadmCertificates.CaName + ".crt";

    private readonly string _root = target.Topology.CertificatesDirectory;
    private readonly IReadOnlyList<string> _names = KubeadmCertificates.FilesOf(expected.IncludesCaKey);

    /// <summary>
    /// Returns a query that checks the certificate and key files on a member's host, and yields one result per file. The results for the
    /// expected files come first, in the order of the file listing in the kubeadm HA etcd guide. The results for unexpected files follow.
    /// </summary>
    public static HostQuery<IReadOnlyList<CheckedFile>> Query(MemberTarget target, ExpectedFiles expected, DateTimeOffset now)
    {
        var checker = new MemberFilesChecker(target, expected, now);
        HostQuery<MemberFilesInspection> inspection = MemberFilesInspection.Query(checker._root, checker._names, expected.Keys);
        return new("", answer => [.. checker.Check(answer.State, answer.Of(inspection))]) { Steps = checker.Steps(), Needs = [inspection] };
    }

    private HostStep[] Steps() =>
    [
        MemberSteps.KubeadmConfig(Encoding.UTF8.GetString(expected.KubeadmConfig.GetValueOrDefault().Span)),
        new DirectoryStep(_root, MemberSteps.DirectoryMode, Enforce: true),
        new DirectoryStep(UnixPath.Join(_root, "etcd"), MemberSteps.DirectoryMode, Enforce: true),
        .. MemberSteps.RootFiles(_root, _names.Select(name => new StagedFile(name, default))),
    ];

    private IEnumerable<CheckedFile> Check(HostState state, MemberFilesInspection inspected) =>
    [
        .. Steps().Where(step => !IsOmitted(step, state)).Select(step => OfStep(step, state, inspected)),
        .. inspected.Found.Except(_names.Select(n => UnixPath.Join(_root, n))).Order(StringComparer.Ordinal).Select(Unexpected),
    ];

    private bool IsOmitted(HostStep step, HostState state) => expected.IsCaKeyOptional
        && step.Target == UnixPath.Join(_root, KubeadmCertificates.CaKeyFile) && state.Paths[step.Target].Kind == PathKind.Absent;

    private CheckedFile OfStep(HostStep step, HostState state, MemberFilesInspection inspected)
    {
        PathState found = state.Paths[step.Target];
        List<FileFinding> findings = found.Kind == PathKind.Absent
            ? [new(FileFindingKind.Absent, Desired(step), Absent)]
            : [.. PermissionFindings(step, found, state)];
        string? certificate = null;
        if (found.Kind == PathKind.File && step is FileStep file)
        {
            string name = step.Target.StartsWith(_root, StringComparison.Ordinal) ? step.Target[(_root.TrimEnd('/').Length + 1)..] : "";
            certificate = inspected.Certificate(name);
            findings.AddRange(name.Length == 0 ? ConfigFindings(file, found)
                : StagedFile.IsKeyPath(name) ? KeyFindings(name, found, inspected)
                : CertificateFindings(name, found, inspected));
        }

        return Row(state.Resolve(step.Target), findings, found, certificate);
    }

    private CheckedFile Unexpected(string path)
    {
        bool isCaKey = path.EndsWith("/ca.key", StringComparison.Ordinal);
        string actual = isCaKey ? "unexpected: the CA's key must not be on this host" : "unexpected file";
        return Row(path, [new(FileFindingKind.Unexpected, "absent", actual)], null, null);
    }

    private CheckedFile Row(string path, List<FileFinding> findings, PathState? found, string? certificate) => new(
        new()
        {
            Topology = target.Topology,
            Member = target.Member,
            StagingPath = expected.StagingPath,
            HostName = target.HostName,
            Path = path,
            IsExpected = found is not null,
            Passed = findings.Count == 0,
            Findings = [.. findings.Select(f => f.ToString())],
            Owner = found is null or { Kind: PathKind.Absent } ? null : found.Owner,
            Mode = found is null or { Kind: PathKind.Absent } ? null : StepChange.Octal(found.Mode),
            Sha256 = found is { Kind: PathKind.File } ? found.Sha256 : null,
            NotAfter = certificate is null ? null : CertificateChecks.NotAfterOf(certificate),
        },
        findings);

    private static string Desired(HostStep step) => step is DirectoryStep ? "a directory" : "a file";

    private static IEnumerable<FileFinding> PermissionFindings(HostStep step, PathState found, HostState state)
    {
        (PathKind kind, string owner, int mode) = step is FileStep file
            ? (PathKind.File, state.ResolveOwner(file.Owner), file.Mode)
            : (PathKind.Directory, HostStep.RootOwner, ((DirectoryStep)step).Mode);
        if (found.Kind != kind)
        {
            yield return new(FileFindingKind.Kind, Desired(step), kind == PathKind.File ? "not a regular file" : "not a directory");
        }

        if (found.Owner != owner)
        {
            yield return new(FileFindingKind.Owner, owner, found.Owner);
        }

        if (found.Mode != mode)
        {
            yield return new(FileFindingKind.Mode, StepChange.Octal(mode), StepChange.Octal(found.Mode));
        }
    }

    private IEnumerable<FileFinding> ConfigFindings(FileStep file, PathState found) =>
        expected.KubeadmConfig is null || file.Matches(found.Sha256)
        ? []
        : [new(FileFindingKind.Content, "the topology's kubeadm configuration", "the file differs from its copy in the staging folder")];

    private IEnumerable<FileFinding> CertificateFindings(string name, PathState found, MemberFilesInspection inspected)
    {
        const string Rule = "a certificate that matches the topology";
        string certificate = inspected.Certificate(name) ?? "";
        IEnumerable<string> texts = name == CaCertificate
            ? CertificateChecks.CheckCa(certificate, null, now).Select(f => f.Text)
            : CertificateChecks.CheckLeaf(
                certificate, CertificateKey.NotInspected, inspected.Certificate(CaCertificate) ?? "",
                KubeadmCertificates.LeafOf(target.Topology, target.Member, name[..^".crt".Length]), target.Topology.KeyAlgorithm, now);
        IEnumerable<FileFinding> findings = texts.Select(text => new FileFinding(FileFindingKind.Certificate, Rule, text));
        return name == CaCertificate && expected.CaSha256 is { } sha256 && found.Sha256 != sha256
            ? findings.Append(new(FileFindingKind.Ca, Rule, "differs from the CA in the staging folder"))
            : findings;
    }

    // Checks that a private key file on the host belongs to its certificate. The check compares the certificate's public key with the
    // public key that is derived from the private key. If the staging folder has an identical copy of the private key file, the public key
    // is derived from that copy. If there is no such copy, the check uses the public key that the host reported.
    private IEnumerable<FileFinding> KeyFindings(string name, PathState found, MemberFilesInspection inspected)
    {
        string certificateName = name[..^".key".Length] + ".crt";
        string? certificate = inspected.Certificate(certificateName);
        CertificateKey? key = expected.Keys.TryGetValue(name, out StagedKey? staged) && staged.Sha256 == found.Sha256
            ? staged.Key
            : inspected.PublicKey(name);
        string? text = key is null && inspected.IsUnreadable(name) ? "cannot be read as an unencrypted private key"
            : key is null ? $"the private key was not checked against the certificate {certificateName}: "
                + "openssl is not installed on the host, and the staging folder has no copy of the key"
            : key.Problem is { } problem ? problem
            : certificate is null || CertificateChecks.NotAfterOf(certificate) is null
                ? $"the private key was not checked: {certificateName} is missing or is not a certificate"
            : CertificateChecks.IsKeyOf(certificate, key) ? null
            : $"does not match {certificateName}";
        return text is null ? [] : [new(FileFindingKind.Key, "a key that matches its certificate", text)];
    }
}
