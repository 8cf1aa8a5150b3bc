using System.Buffers.Text;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Certificates;

/// <summary>The certificates of etcd on a host, of a member or of an API server. Needs neither etcd nor a quorum, and of private keys the
/// host tells the public half alone.</summary>
internal sealed class HostCertificates(CertificateReview review, EtcdFoundCertificate place)
{
    private const int OthersRead = 0x3F;
    private const int OthersWrite = 0x12;

    // A file may hold a key, too: blocks with one are cut out before anything leaves the host.
    private const string Function = """
        blocks() {
            printf 'blocks|%s\n' "$({
                sed -n -e '/PRIVATE KEY/,/PRIVATE KEY/d' -e '/BEGIN CERTIFICATE-/,/END CERTIFICATE-/p' < "$1"
            } 2>/dev/null | base64 -w0)"
        }

        """;

    // From which address the host reaches another.
    private const string SourceFunction = """
        source_to() { ip -o route get "$1" 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/source|\1/p'; }

        """;

    /// <summary>What all certificates of a host have in common.</summary>
    /// <param name="member">Null: a host of the control plane.</param>
    public static EtcdFoundCertificate PlaceOf(HostSession session, EtcdTopology topology, EtcdMember? member) => new()
    {
        Topology = topology,
        Member = member,
        Source = member is null ? EtcdCertificateSource.ControlPlane : EtcdCertificateSource.Host,
        HostName = session.HostName,
        Name = "",
        Path = "",
    };

    /// <summary>The page's files of a member, or those its etcd was told to use.</summary>
    public async Task<ObservedCertificates> OfMemberAsync(HostSession session, CancellationToken cancellationToken)
    {
        (EtcdTopology topology, EtcdMember member) = (place.Topology, place.Member!);
        HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
        var routes = new HostQuery<IReadOnlyList<string>>(
            SourceFunction
                + string.Concat(topology.Members.Where(m => m != member).Select(m => $"source_to {PosixShell.Quote(m.Address)}\n")),
            answer => [.. answer.Values("source").Distinct()]);
        (ObservedCertificates seen, HostAnswer answer) = await ObserveAsync(
            session,
            [etcd, routes],
            reply => CertificateFile.OfMember(topology.CertificatesDirectory, reply?.Of(etcd).Settings),
            name => KubeadmCertificates.LeavesOf(topology, member).FirstOrDefault(profile => profile.Name == name),
            cancellationToken);
        return seen with
        {
            Rows = [.. seen.Rows.Select(row => row.Name == KubeadmCertificates.PeerName ? WithSources(row, answer.Of(routes)) : row)],
            Sources = answer.Of(routes),
            IsEtcdRunning = answer.Of(etcd).Own.Count > 0,
        };
    }

    /// <summary>Those of an API server, by its manifest or else in the control plane's certificates directory.</summary>
    public async Task<IReadOnlyList<EtcdFoundCertificate>> OfApiServerAsync(HostSession session, CancellationToken cancellationToken)
        => (await ObserveAsync(
            session,
            [HostApiServer.Query],
            reply => CertificateFile.OfApiServer(place.Topology.ControlPlaneCertificatesDirectory, reply?.Of(HostApiServer.Query).Manifest),
            _ => null,
            cancellationToken)).Seen.Rows;

    // One round trip where the files are in kubeadm's places, which the host tells with them; a second one where they are not.
    private async Task<(ObservedCertificates Seen, HostAnswer First)> ObserveAsync(
        HostSession session, IReadOnlyList<HostQuery> queries, Func<HostAnswer?, IReadOnlyList<CertificateFile>> filesOf,
        Func<string, CertificateProfile?> profileOf, CancellationToken cancellationToken)
    {
        IReadOnlyList<CertificateFile> files = filesOf(null);
        HostAnswer first = await session.QueryAsync([.. queries, Query(files)], cancellationToken);
        IReadOnlyList<CertificateFile> told = filesOf(first);
        HostAnswer answer = told.SequenceEqual(files) ? first : await session.QueryAsync([Query(told)], cancellationToken);
        return (Read(answer, told, profileOf), first);
    }

    private static HostQuery Query(IReadOnlyList<CertificateFile> files)
        => new(Function + MemberFilesInspection.Functions + string.Concat(files.Select(file
            => $"blocks {PosixShell.Quote(file.Path)}\n"
                + (file.KeyPath is { } key ? $"public_key {PosixShell.Quote(key)} unknown\n" : ""))))
        {
            Steps = [.. files.SelectMany(f => new[] { f.Path, f.KeyPath }).OfType<string>().Select(p => new PendingFileStep(p, "", 0))],
        };

    private ObservedCertificates Read(
        HostAnswer answer, IReadOnlyList<CertificateFile> files, Func<string, CertificateProfile?> profileOf)
    {
        string[] blocks = answer.Values("blocks");
        Queue<string> keys = new(answer.Values("pub"));
        if (blocks.Length != files.Count || keys.Count != files.Count(f => f.KeyPath is not null) || blocks.Any(b => !Base64.IsValid(b)))
        {
            throw answer.Unreadable();
        }

        Dictionary<string, string> texts = files.Zip(blocks).DistinctBy(f => f.First.Path)
            .ToDictionary(f => f.First.Path, f => Encoding.UTF8.GetString(Convert.FromBase64String(f.Second)), StringComparer.Ordinal);
        List<EtcdFoundCertificate> rows = [];
        foreach (CertificateFile file in files)
        {
            EtcdFoundCertificate row = place with { Name = file.Name, Path = file.Path };
            string? key = file.KeyPath is null ? null : keys.Dequeue();
            PathState found = answer.State.Paths[file.Path];
            rows.Add(found.Kind == PathKind.Absent
                ? row with { Findings = [new(EtcdCertificateState.Missing, "not there")] }
                : WithFiles(
                    review.Of(row, texts[file.Path], file.CaPath is { } ca ? texts[ca] : null, profileOf(file.Name)),
                    file, answer.State.Paths, texts[file.Path], key));
        }

        return new(rows, string.Concat(files.Where(f => f.CaPath is null).Select(f => texts[f.Path])));
    }

    /// <param name="publicHalf">What the host told of the key: nothing where it has no openssl; null: there is none to look at.</param>
    private static EtcdFoundCertificate WithFiles(
        EtcdFoundCertificate row, CertificateFile file, IReadOnlyDictionary<string, PathState> paths, string text, string? publicHalf)
    {
        PathState certificate = paths[file.Path];
        PathState key = file.KeyPath is null ? PathState.Absent : paths[file.KeyPath];
        string? wrongKey = publicHalf is null || row.Sha256 is null ? null
            : key.Kind == PathKind.Absent ? "is not there"
            : publicHalf.Length == 0 ? null
            : publicHalf == MemberFilesInspection.Unreadable ? "cannot be read as an unencrypted private key"
            : CertificateChecks.IsKeyOf(text, CertificateKey.FromPublicKeyInfo(Convert.FromBase64String(publicHalf))) ? null
            : "belongs to another certificate";
        EtcdCertificateFinding?[] findings =
        [
            wrongKey is null ? null : new(EtcdCertificateState.KeyMismatch, $"its key {file.KeyPath} {wrongKey}"),
            IsOpen(key, OthersRead) ? new(EtcdCertificateState.WeakMode, $"mode of {file.KeyPath} is {StepChange.Octal(key.Mode)}") : null,
            IsOpen(certificate, OthersWrite)
                ? new(EtcdCertificateState.WeakMode, $"its mode is {StepChange.Octal(certificate.Mode)}") : null,
        ];
        return row with
        {
            HasItsKey = wrongKey is not null ? false : publicHalf is { Length: > 0 } && row.Sha256 is not null ? true : null,
            Owner = certificate.Owner,
            Mode = StepChange.Octal(certificate.Mode),
            Findings = [.. row.Findings, .. findings.OfType<EtcdCertificateFinding>()],
        };
    }

    // A link's own mode says nothing.
    private static bool IsOpen(PathState path, int others) => path.Kind == PathKind.File && (path.Mode & others) != 0;

    // A member compares the address a peer comes from with the peer's certificate, unless that has no names at all (listener_tls.go).
    private static EtcdFoundCertificate WithSources(EtcdFoundCertificate peer, IReadOnlyList<string> sources)
    {
        string missing = string.Join(", ", sources.Except(peer.SubjectAlternativeName));
        return missing.Length == 0 || peer.SubjectAlternativeName.Count == 0 ? peer : peer with
        {
            Findings =
            [
                .. peer.Findings,
                new(EtcdCertificateState.PeerSourceMissing, $"it does not name {missing}, from where its host reaches other members"),
            ],
        };
    }
}

/// <param name="Rows">One a file.</param>
/// <param name="CaPem">The CAs that are trusted there, PEM.</param>
internal sealed record ObservedCertificates(IReadOnlyList<EtcdFoundCertificate> Rows, string CaPem)
{
    /// <summary>Addresses from which a member's host reaches the other members.</summary>
    public IReadOnlyList<string> Sources { get; init; } = [];

    /// <summary>True when the member's etcd runs.</summary>
    public bool IsEtcdRunning { get; init; }
}
