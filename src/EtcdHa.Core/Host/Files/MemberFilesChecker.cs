using System.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// Checks that every certificate and key of the kubeadm guide exists on a member's host and is valid, and reports other files. No private
/// key leaves the host.
/// </summary>
internal sealed class MemberFilesChecker(MemberTarget target, ExpectedFiles expected, DateTimeOffset now, bool isInUse)
{
    private const string Absent = "missing";
    private const string CaCertificate = KubeadmCertificates.CaName + ".crt";

    // Lists the files in a directory. A name can contain a line break, but not two slashes in a row, so those mark the start of a path.
    private const string ListFunction = """
        list() { [ ! -d "$2" ] || find "$1" "/$2" ! -type d | prefixed 'found|'; }

        """;

    private readonly IReadOnlyList<string> _names = KubeadmCertificates.FilesOf(expected.IncludesCaKey);
    private readonly AccessPolicy _access = target.Access;

    /// <summary>
    /// Yields one result per file: first the expected files in the order of the kubeadm guide's listing, then the unexpected ones.
    /// </summary>
    /// <param name="isStrict">Whether a certificate that only an old etcd accepts is a problem in an existing cluster too.</param>
    public static HostQuery<IReadOnlyList<CheckedFile>> Query(
        MemberTarget target, ExpectedFiles expected, DateTimeOffset now, bool isStrict = false)
    {
        var checker = new MemberFilesChecker(target, expected, now, isInUse: !isStrict && target.Topology.ClusterId is not null);

        // Operators who follow the kubeadm guide may have left private keys in ~/pki. Symbolic links are not followed there.
        string script = ListFunction + $"list -L {PosixShell.Quote(target.Topology.CertificatesDir)}\nlist -P \"$home/pki\"\n";
        return new(script, answer => [.. checker.Check(answer)])
        {
            Items = [.. checker.Items().Select(named => named.Item)],
            Needs = [.. checker._names.Select(checker.QueryOf)],
        };
    }

    private static List<string> Found(HostAnswer answer)
    {
        List<string> paths = [];
        foreach (string line in answer.Values("found"))
        {
            if (line.StartsWith("//", StringComparison.Ordinal))
            {
                paths.Add(line[1..]);
            }
            else if (paths.Count > 0)
            {
                paths[^1] += "?" + line;
            }
        }

        return paths;
    }

    private HostQuery QueryOf(string name) => StagedFile.IsKeyPath(name)
        ? PlacedKey.Query(PathOf(name), expected.Keys.GetValueOrDefault(name)?.Sha256)
        : PlacedCertificate.Query(PathOf(name));

    private string? CertificateOf(string name, HostAnswer answer)
        => name.EndsWith(".crt", StringComparison.Ordinal) ? answer.Of(PlacedCertificate.Query(PathOf(name)))?.Pem : null;

    private string PathOf(string name) => target.Member.PathOf(target.Topology, name);

    // The name is kubeadm's name for a certificate or key, and is empty for the other items.
    private (string Name, HostItem Item)[] Items() =>
    [
        .. MemberItems.KubeadmConfig(target.Topology, Encoding.UTF8.GetString(expected.KubeadmConfig.GetValueOrDefault().Span))
            .Select(item => ("", item)),
        .. MemberItems.CertificateDirectories(target.Topology, target.Member, _names, _access).Select(item => ("", item)),
        .. _names.Select(name => (name, MemberItems.Certificate(target.Topology, target.Member, new(name, Array.Empty<byte>()), _access))),
    ];

    // A command that keeps the host's manifest was not asked to remove drift, so it does not look for unexpected files.
    private IEnumerable<CheckedFile> Check(HostAnswer answer) =>
    [
        .. Items().Where(named => !IsOmitted(named.Name, named.Item, answer.State))
            .Select(named => CheckFile(named.Name, named.Item, answer)),
        .. Found(answer).Where(_ => target.Kept is null).Except(UsedPaths()).Order(StringComparer.Ordinal).Select(Unexpected),
    ];

    // A flag can name further files, such as a revocation list or the peers' own CA.
    private IEnumerable<string> UsedPaths()
        => _names.Select(PathOf).Concat(MemberArguments.Of(target.Topology, target.Member).Select(argument => argument.Value));

    private bool IsOmitted(string name, HostItem item, HostState state)
    {
        if (item is DirectoryItem { Enforce: false })
        {
            return true;
        }

        bool isOptionalCaKey = name == KubeadmCertificates.CaKeyFile && (expected.IsCaKeyOptional || target.Kept is not null);
        return state.Paths[item.Target].Kind == PathKind.Absent && (expected.Optional.Contains(name) || isOptionalCaKey);
    }

    private CheckedFile CheckFile(string name, HostItem item, HostAnswer answer)
    {
        HostState state = answer.State;
        PathState found = state.Paths[item.Target];
        List<FileFinding> findings = found.Kind == PathKind.Absent
            ? [new(FileFindingKind.Absent, Desired(item), Absent)]
            : [.. PermissionFindings(item, found, state)];
        string? certificate = null;
        if (found.Kind == PathKind.File && item is FileItem file)
        {
            certificate = CertificateOf(name, answer);
            findings.AddRange(name switch
            {
                "" => ConfigFindings(file, found),
                _ when StagedFile.IsKeyPath(name) => KeyFindings(name, found, answer),
                _ => CertificateFindings(name, found, answer),
            });
        }

        return Row(state.Resolve(item.Target), findings, found, certificate);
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
            Mode = found is null or { Kind: PathKind.Absent } ? null : ItemChange.Octal(found.Mode),
            Sha256 = found is { Kind: PathKind.File } ? found.Sha256 : null,
            NotAfter = certificate is null ? null : CertificateChecks.NotAfterOf(certificate),
        },
        findings);

    private static string Desired(HostItem item) => item is DirectoryItem ? "a directory" : "a file";

    private IEnumerable<FileFinding> PermissionFindings(HostItem item, PathState found, HostState state)
    {
        // An upgrade copies no files, and the running etcd shows that it can use the existing ones.
        if (target.IsUpgrade)
        {
            yield break;
        }

        (PathKind kind, string owner, int mode) = item is DirectoryItem directory
            ? (PathKind.Directory, directory.Owner, directory.Mode)
            : (PathKind.File, ((FileItem)item).Owner, ((FileItem)item).Mode);
        (owner, mode) = ItemComparer.AccessOf(item, owner, mode, state);
        if (found.Kind != kind)
        {
            yield return new(FileFindingKind.Kind, Desired(item), kind == PathKind.File ? "not a regular file" : "not a directory");
        }

        if (found.Owner != owner)
        {
            yield return new(FileFindingKind.Owner, owner, found.Owner);
        }

        if (found.Mode != mode)
        {
            yield return new(FileFindingKind.Mode, ItemChange.Octal(mode), ItemChange.Octal(found.Mode));
        }
    }

    private IEnumerable<FileFinding> ConfigFindings(FileItem file, PathState found) =>
        expected.KubeadmConfig is null || file.Matches(found.Sha256)
        ? []
        : [new(FileFindingKind.Content, "the topology's kubeadm configuration", "the file has different content")];

    private IEnumerable<FileFinding> CertificateFindings(string name, PathState found, HostAnswer answer)
    {
        const string Rule = "a certificate that matches the topology";
        string certificate = CertificateOf(name, answer) ?? "";
        IEnumerable<string> texts = name == CaCertificate
            ? CertificateChecks.CheckCa(certificate, null, now, isInUse).Select(f => f.Text)
            : CertificateChecks.CheckLeaf(
                certificate, CertificateKey.NotInspected, CertificateOf(CaCertificate, answer) ?? "",
                KubeadmCertificates.LeafOf(target.Topology, target.Member, name[..^".crt".Length]),
                expected.Keys.ContainsKey(Path.ChangeExtension(name, ".key")) ? target.Topology.EncryptionAlgorithm : null, now, isInUse);
        IEnumerable<FileFinding> findings = texts.Select(text => new FileFinding(FileFindingKind.Certificate, Rule, text));
        FileFindingKind kind = expected.RotationCaSha256.Contains(found.Sha256) ? FileFindingKind.Certificate : FileFindingKind.Ca;
        return name == CaCertificate && expected.CaSha256 is { } sha256 && found.Sha256 != sha256
            ? findings.Append(new(kind, Rule, "differs from the CA in the staging folder"))
            : findings;
    }

    // The public key comes from the staging folder if that has an identical copy of the key file, and otherwise from the host.
    private IEnumerable<FileFinding> KeyFindings(string name, PathState found, HostAnswer answer)
    {
        string certificateName = name[..^".key".Length] + ".crt";
        string? certificate = CertificateOf(certificateName, answer);
        PlacedKey placed = PlacedKey.Read(answer, PathOf(name));
        CertificateKey? key = expected.Keys.TryGetValue(name, out StagedKey? staged) && staged.Sha256 == found.Sha256
            ? staged.Key
            : placed.PublicKey;
        string? text = key switch
        {
            null when placed.IsUnreadable => "cannot be read as an unencrypted private key",
            null => $"the private key was not checked against the certificate {certificateName}: "
                + "openssl is not installed on the host, and the staging folder has no copy of the key",
            { Problem: { } problem } => problem,
            _ when certificate is null || CertificateChecks.NotAfterOf(certificate) is null
                => $"the private key was not checked: {certificateName} is missing or is not a certificate",
            _ => CertificateChecks.IsKeyOf(certificate, key) ? null : $"does not match {certificateName}",
        };
        return text is null ? [] : [new(FileFindingKind.Key, "a key that matches its certificate", text)];
    }
}
