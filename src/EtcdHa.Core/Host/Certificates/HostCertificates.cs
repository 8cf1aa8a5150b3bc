using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Certificates;

/// <summary>
/// Inspects the etcd certificates of a member or an API server on its host. Needs neither a running etcd nor a quorum. Private keys stay on
/// the host; only their public keys are read. This folder has the queries for certificate and key files.
/// </summary>
internal sealed class HostCertificates(CertificateReview review, EtcdCertificateStatus place)
{
    private const int OthersRead = 0x3F;
    private const int OthersWrite = 0x12;

    /// <summary>Returns the query for the addresses from which a member's host connects to the other members.</summary>
    public static HostQuery<IReadOnlyList<string>> SourcesQuery(EtcdTopology topology, EtcdMember member) => new(
        $"(set -- {PosixShell.Join(topology.Members.Where(m => m != member).Select(m => m.Address))}; for peer do "
            + """ip -o route get "$peer" 2>/dev/null || :; done) | sed -n 's/.* src \([^ ]*\).*/source|\1/p'""",
        answer => [.. answer.Values("source").Distinct()]);

    /// <summary>Returns a status with only the properties that all certificates on the host share.</summary>
    /// <param name="member">Null for a control plane host.</param>
    public static EtcdCertificateStatus TemplateFor(HostSession session, EtcdTopology topology, EtcdMember? member) => new()
    {
        Topology = topology,
        Member = member,
        Source = member is null ? EtcdCertificateSource.ControlPlane : EtcdCertificateSource.Host,
        HostName = session.HostName,
        Name = "",
        Path = "",
    };

    /// <summary>Takes the paths from the member's flags, or else uses kubeadm's defaults.</summary>
    public async Task<ObservedCertificates> ReadMemberAsync(HostSession session, CancellationToken cancellationToken)
    {
        EtcdTopology topology = place.Topology;
        EtcdMember member = place.Member!;
        HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
        HostQuery<IReadOnlyList<string>> routes = SourcesQuery(topology, member);
        (ObservedCertificates seen, HostAnswer answer) = await ObserveAsync(
            session,
            [etcd, routes],
            reply => CertificateFile.ListForMember(topology, member, reply?.Of(etcd).Settings),
            name => KubeadmCertificates.LeavesOf(topology, member).FirstOrDefault(profile => profile.Name == name),
            cancellationToken);
        return seen with
        {
            Rows = [.. seen.Rows.Select(row => row.Name == KubeadmCertificates.PeerName ? WithSources(row, answer.Of(routes)) : row)],
            Sources = answer.Of(routes),
            IsEtcdRunning = answer.Of(etcd).IsRunning,
        };
    }

    /// <summary>
    /// Inspects the certificate files that a member's etcd will read at its next start. Runs the other queries in the same round trip.
    /// </summary>
    /// <param name="flagsOf">Returns the flags in the member's manifest. Files that these flags do not name are left out.</param>
    public async Task<(IReadOnlyList<EtcdCertificateStatus> Rows, HostAnswer Answer)> OfNextStartAsync(
        HostSession session, IReadOnlyList<HostQuery> queries, Func<HostAnswer, EtcdCommandLine?> flagsOf,
        CancellationToken cancellationToken)
    {
        EtcdCommandLine? flags = null;
        (ObservedCertificates seen, HostAnswer answer) = await ObserveAsync(session, queries, FilesOf, _ => null, cancellationToken);

        // The value of a variable in a path is known only when etcd runs.
        string?[] named = [flags?["trusted-ca-file"], flags?["peer-trusted-ca-file"], flags?["cert-file"], flags?["peer-cert-file"]];
        return ([.. seen.Rows.Where(row => named.Contains(row.Path) && !row.Path.Contains('$', StringComparison.Ordinal))], answer);

        IReadOnlyList<CertificateFile> FilesOf(HostAnswer? reply)
        {
            flags = reply is null ? null : flagsOf(reply);
            return [.. CertificateFile.ListForMember(place.Topology, place.Member!, flags)
                .Where(file => file.Name is KubeadmCertificates.CaName or KubeadmCertificates.ServerName or KubeadmCertificates.PeerName)];
        }
    }

    /// <summary>Takes the paths from the API server's manifest, or else uses the control plane's certificates directory.</summary>
    public async Task<IReadOnlyList<EtcdCertificateStatus>> ReadApiServerAsync(HostSession session, CancellationToken cancellationToken)
        => (await ReadApiServerAsync(session, [], cancellationToken)).Seen.Rows;

    /// <param name="queries">Further queries for the same round trip.</param>
    public Task<(ObservedCertificates Seen, HostAnswer Answer)> ReadApiServerAsync(
        HostSession session, IReadOnlyList<HostQuery> queries, CancellationToken cancellationToken)
        => ObserveAsync(
            session,
            [ApiServerFacts.Query, .. queries],
            reply => CertificateFile.ListForApiServer(
                place.Topology.ControlPlaneCertificatesDir, reply?.Of(ApiServerFacts.Query).Manifest),
            _ => null,
            cancellationToken);

    public async Task<ObservedCertificates> ReadFilesAsync(
        HostSession session, IReadOnlyList<CertificateFile> files, CancellationToken cancellationToken)
        => Read(await session.QueryAsync([Query(files)], cancellationToken), files, _ => null);

    // The first round trip reads the default paths and the host's configuration. A second one follows only if other paths are configured.
    private async Task<(ObservedCertificates Seen, HostAnswer First)> ObserveAsync(
        HostSession session, IReadOnlyList<HostQuery> queries, Func<HostAnswer?, IReadOnlyList<CertificateFile>> filesOf,
        Func<string, CertificateProfile?> profileOf, CancellationToken cancellationToken)
    {
        IReadOnlyList<CertificateFile> files = filesOf(null);
        HostAnswer first = await session.QueryAsync([.. queries, Query(files)], cancellationToken);
        IReadOnlyList<CertificateFile> actualFiles = filesOf(first);
        HostAnswer answer = actualFiles.SequenceEqual(files) ? first : await session.QueryAsync([Query(actualFiles)], cancellationToken);
        return (Read(answer, actualFiles, profileOf), first);
    }

    private static HostQuery Query(IReadOnlyList<CertificateFile> files) => new("")
    {
        Needs =
        [
            .. files.Select(file => PlacedCertificate.Query(file.Path)),
            .. files.Select(file => file.KeyPath).OfType<string>().Select(path => PlacedKey.Query(path)),
        ],
    };

    private ObservedCertificates Read(
        HostAnswer answer, IReadOnlyList<CertificateFile> files, Func<string, CertificateProfile?> profileOf)
    {
        Dictionary<string, string> texts = files.Select(file => file.Path).Distinct()
            .ToDictionary(path => path, path => answer.Of(PlacedCertificate.Query(path))?.Pem ?? "", StringComparer.Ordinal);
        List<EtcdCertificateStatus> rows = [];
        foreach (CertificateFile file in files)
        {
            EtcdCertificateStatus row = place with { Name = file.Name, Path = file.Path };
            PlacedKey? key = file.KeyPath is null ? null : PlacedKey.Read(answer, file.KeyPath);
            PathState found = answer.State.Paths[file.Path];
            rows.Add(found.Kind == PathKind.Absent
                ? row with { Findings = [new(EtcdCertificateState.Missing, "missing")] }
                : WithFiles(
                    review.Of(row, texts[file.Path], file.CaPath is { } ca ? texts[ca] : null, profileOf(file.Name)),
                    file, answer.State.Paths, texts[file.Path], key));
        }

        return new(rows, string.Concat(files.Where(f => f.CaPath is null).Select(f => texts[f.Path])))
        {
            Pems = texts,
            Files = files,
        };
    }

    /// <summary>Adds the problems of the certificate's file and key file to its status.</summary>
    /// <param name="placedKey">Null if there is no private key to check.</param>
    private static EtcdCertificateStatus WithFiles(
        EtcdCertificateStatus row, CertificateFile file, IReadOnlyDictionary<string, PathState> paths, string text, PlacedKey? placedKey)
    {
        PathState certificate = paths[file.Path];
        PathState key = file.KeyPath is null ? PathState.Absent : paths[file.KeyPath];
        string? wrongKey = placedKey is null || row.Sha256 is null ? null : KeyProblem(key, placedKey, text);
        EtcdCertificateFinding?[] findings =
        [
            wrongKey is null ? null : new(EtcdCertificateState.KeyMismatch, $"its key {file.KeyPath} {wrongKey}"),
            IsAccessibleToOthers(key, OthersRead)
                ? new(EtcdCertificateState.InsecurePermissions, $"mode of {file.KeyPath} is {ItemChange.Octal(key.Mode)}")
                : null,
            IsAccessibleToOthers(certificate, OthersWrite)
                ? new(EtcdCertificateState.InsecurePermissions, $"its mode is {ItemChange.Octal(certificate.Mode)}") : null,
        ];
        bool isKeyChecked = wrongKey is not null || (placedKey?.PublicKey is not null && row.Sha256 is not null);
        return row with
        {
            HasMatchingKey = isKeyChecked ? wrongKey is null : null,
            Owner = certificate.Owner,
            Mode = ItemChange.Octal(certificate.Mode),
            Findings = [.. row.Findings, .. findings.OfType<EtcdCertificateFinding>()],
        };
    }

    private static string? KeyProblem(PathState path, PlacedKey key, string certificate) => key switch
    {
        _ when path.Kind == PathKind.Absent => "is missing",
        { IsUnreadable: true } => "cannot be read as an unencrypted private key",
        { PublicKey: { } found } when !CertificateChecks.IsKeyOf(certificate, found) => "belongs to another certificate",
        _ => null,
    };

    // Only a regular file counts. The mode of a symbolic link does not control access.
    private static bool IsAccessibleToOthers(PathState path, int others) => path.Kind == PathKind.File && (path.Mode & others) != 0;

    // etcd rejects a peer connection from an address that is not among the SANs, unless the certificate has no SANs (listener_tls.go).
    private static EtcdCertificateStatus WithSources(EtcdCertificateStatus peer, IReadOnlyList<string> sources)
    {
        string missing = string.Join(", ", sources.Except(peer.SubjectAlternativeName));
        return missing.Length == 0 || peer.SubjectAlternativeName.Count == 0 ? peer : peer with
        {
            Findings =
            [
                .. peer.Findings,
                new(
                    EtcdCertificateState.PeerAddressNotInSan,
                    $"the certificate's SANs do not include the address {missing}, from which the host connects to the other members"),
            ],
        };
    }
}

/// <summary>The certificates that were found on one host.</summary>
/// <param name="CaPem">The CAs that the host trusts, as PEM.</param>
internal sealed record ObservedCertificates(IReadOnlyList<EtcdCertificateStatus> Rows, string CaPem)
{
    public IReadOnlyList<CertificateFile> Files { get; init; } = [];

    /// <summary>The certificates in each file, by path. The text is empty if the file is missing.</summary>
    public IReadOnlyDictionary<string, string> Pems { get; init; } = new Dictionary<string, string>();

    /// <summary>The source addresses that the member's host uses to reach the other members.</summary>
    public IReadOnlyList<string> Sources { get; init; } = [];

    public bool IsEtcdRunning { get; init; }
}
