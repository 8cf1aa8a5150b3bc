using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>A file of certificates that an external CA signed for the certificate requests in a staging folder.</summary>
internal sealed class SignedCertificates(StagingFolder folder, EtcdTopology topology, string path, DateTimeOffset now)
{
    private readonly StagingFiles _files = folder.Files;
    private readonly List<string> _warnings = [];
    private readonly List<CertificateDocument> _leftOut = [];

    public OperatorFiles Files { get; init; } = new();

    /// <summary>The CAs in the imported file that the cluster does not trust.</summary>
    public IEnumerable<CertificateDocument> LeftOut => _leftOut;

    /// <summary>Warnings about imported certificates that have SANs or key usages that their signing request did not ask for.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>
    /// Stages each certificate for the request that has the same public key. CA certificates are skipped. The whole file is checked before
    /// anything is written.
    /// </summary>
    /// <param name="members">The members whose certificates are imported. They replace the topology's members of the same names.
    /// Certificates of other members are skipped.</param>
    /// <param name="force">Whether to replace an existing valid certificate. An invalid certificate is always replaced.</param>
    /// <exception cref="EtcdCertificateException"><c>CertificateFileUnreadable</c> or <c>CertificateFileInvalid</c>: the file cannot be
    /// read or parsed. <c>CertificateRequestNotFound</c>: no signing request has the certificate's public key. <c>CertificateRejected</c>:
    /// the certificate is signed by the wrong CA, has the wrong SANs or key usages, or has expired. <c>CertificateAlreadyExists</c>: a
    /// valid certificate exists and <paramref name="force"/> is false. <c>CaNotFound</c>: the staging folder has no CA. An invalid CA in
    /// the staging folder also causes an exception of this type.</exception>
    public IReadOnlyList<EtcdMemberCertificate> Import(IReadOnlyCollection<EtcdMember> members, bool force)
    {
        string ca = ReadCa();
        return [.. Accepted(ca, members, force, []).Select(signed => Stage(signed.Pem, signed.Request, ca))];
    }

    /// <summary>Throws the errors of <see cref="Import"/>, but writes nothing.</summary>
    /// <param name="planned">The certificates of the files that were checked before, by their path in the staging folder. Those of this
    /// file are added.</param>
    public void RequireImportable(IReadOnlyCollection<EtcdMember> members, bool force, Dictionary<string, string> planned)
        => Accepted(ReadCa(), members, force, planned);

    private string ReadCa() => folder.Ca.ReadPair(topology, now).CertificatePem;

    private (string Pem, Request Request)[] Accepted(
        string ca, IReadOnlyCollection<EtcdMember> members, bool force, Dictionary<string, string> planned)
    {
        using PkiFile file = Files.Read(path);
        string[] all = [.. file.Certificates];
        if (all.Length == 0)
        {
            throw new EtcdCertificateException(EtcdError.CertificateFileInvalid, path, "the file has no certificate");
        }

        Request[] requests =
        [
            .. from member in members.UnionBy(topology.Members, m => m.Name)
               from profile in KubeadmCertificates.LeavesOf(topology, member)
               select new Request(member, profile, folder.ReadPublicKey(folder.KeyPath(member, profile.Name))),
        ];
        var signed = all.Select(pem =>
            (Pem: pem, Request: Array.Find(requests, r => r.Key is not null && CertificateChecks.IsKeyOf(pem, r.Key)))).ToArray();
        foreach ((string pem, Request? request) in signed)
        {
            if (request is null)
            {
                RefuseUnlessCa(pem, ca);
            }
            else if (members.Contains(request.Member))
            {
                Check(pem, request, ca, force, planned);
            }
        }

        if (signed.All(s => s.Request is null))
        {
            throw NotRequested(all[0]);
        }

        var selected = signed.Where(s => s.Request is not null && members.Contains(s.Request.Member));
        return [.. selected.Select(s => (s.Pem, s.Request!))];
    }

    private void Check(string pem, Request request, string ca, bool force, Dictionary<string, string> planned)
    {
        (EtcdMember member, CertificateProfile profile, CertificateKey? key) = request;
        IReadOnlyList<string> Findings(string pem) => CertificateChecks.CheckLeaf(pem, key, ca, profile, topology.EncryptionAlgorithm, now);
        if (Findings(pem) is [_, ..] findings)
        {
            string all = string.Join("; ", findings);
            string requestPath = folder.RequestPath(member, profile.Name);
            throw new EtcdCertificateException(
                EtcdError.CertificateRejected, path, profile.Name, member.Name, all, requestPath, folder.CaCertificatePath);
        }

        string place = folder.CertificatePath(member, profile.Name);
        string? existing = planned.GetValueOrDefault(place) ?? _files.ReadText(place);
        if (!force && existing is not null && existing != pem && Findings(existing).Count == 0)
        {
            throw new EtcdCertificateException(EtcdError.CertificateAlreadyExists, place, path);
        }

        planned[place] = pem;
    }

    private EtcdMemberCertificate Stage(string pem, Request request, string ca)
    {
        EtcdMember member = request.Member;
        string name = request.Profile.Name;
        string place = folder.CertificatePath(member, name);
        _warnings.AddRange(CertificateChecks.ExtraSansAndUsages(pem, request.Profile)
            .Select(more => $"{path}: the {name} certificate of member {member} has different SANs or key usages than requested ({more}). "
                + "etcd still accepts this certificate."));
        _files.WriteText(folder.CertificatePath(member, KubeadmCertificates.CaName), ca);
        _files.Protect(folder.KeyPath(member, name));
        EtcdChange status = _files.WriteText(place, pem);
        EtcdCertificate certificate = CertificateDocument.TryRead(pem, out _)!.Describe(name, place, folder.KeyPath(member, name), status);
        return new(certificate, topology, member, folder.Path);
    }

    private void RefuseUnlessCa(string pem, string ca)
    {
        if (CertificateDocument.TryRead(pem, out string? problem) is not { } certificate)
        {
            throw new EtcdCertificateException(EtcdError.CertificateFileInvalid, path, problem);
        }

        if (!certificate.Extensions.IsCa)
        {
            throw NotRequested(pem);
        }

        bool isTrusted = CertificateDocument.ReadAll(ca).Any(trusted => trusted?.Sha256 == certificate.Sha256);
        if (!isTrusted && GoCertificateRules.Problems([certificate], isCaFile: true) is [var first, ..])
        {
            throw new EtcdCertificateException(
                EtcdError.CertificateFileInvalid, path, $"it has the CA certificate '{certificate.Subject}', and {first}");
        }

        if (!isTrusted)
        {
            _leftOut.Add(certificate);
        }
    }

    private EtcdCertificateException NotRequested(string pem)
        => new(EtcdError.CertificateRequestNotFound, path, CertificateDocument.TryRead(pem, out _)?.Subject, folder.Path);

    private sealed record Request(EtcdMember Member, CertificateProfile Profile, CertificateKey? Key);
}
