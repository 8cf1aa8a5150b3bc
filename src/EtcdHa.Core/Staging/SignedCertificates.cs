using System.Text;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>A file of certificates that were signed elsewhere for a staging folder's requests.</summary>
internal sealed class SignedCertificates(StagingFolder folder, EtcdTopology topology, string path, DateTimeOffset now)
{
    private readonly StagingFiles _files = folder.Files;
    private readonly List<string> _warnings = [];

    /// <summary>What imported certificates have more than was asked for.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>Takes them. Each belongs to the request with its key, whoever's it is; certificates of CAs in the file, as signers often
    /// add them, are passed over. All of the file is checked first.</summary>
    /// <param name="members">The members to take them for; those of others are passed over.</param>
    /// <param name="force">Replace a right certificate by another right one; one that is wrong is always replaced.</param>
    /// <exception cref="EtcdCertificateException"><c>CertificateFileUnreadable</c>, <c>CertificateFileEmpty</c>;
    /// <c>CertificateNotRequested</c>: no request has its key; <c>CertificateRefused</c>: signed by another CA, other SANs or key usages,
    /// expired; <c>CertificateExists</c>; <c>CertificateAuthorityMissing</c>, or what is there cannot be the CA.</exception>
    public IReadOnlyList<EtcdMemberCertificate> Import(IReadOnlyCollection<EtcdMember> members, bool force)
    {
        string ca = folder.Ca.ReadPair(now).CertificatePem;
        string text = Encoding.UTF8.GetString(StagedCa.ReadForeign(path));
        string[] all = [.. Pem.Certificates(text).Select(der => Pem.Write(Pem.Certificate, der))];
        if (all.Length == 0)
        {
            throw new EtcdCertificateException(EtcdError.CertificateFileEmpty, path, "no certificate in PEM form");
        }

        Request[] requests = [.. topology.Members.SelectMany(m => KubeadmCertificates.LeavesOf(topology, m)
            .Select(p => new Request(m, p, folder.ReadPublicHalf(folder.KeyPath(m, p.Name)))))];
        var signed = all.Select(pem =>
            (Pem: pem, Request: Array.Find(requests, r => r.Key is not null && CertificateChecks.IsKeyOf(pem, r.Key)))).ToArray();
        foreach ((string pem, Request? request) in signed)
        {
            if (request is null)
            {
                RefuseUnlessCa(pem);
            }
            else if (members.Contains(request.Member))
            {
                Check(pem, request, ca, force);
            }
        }

        return signed.All(s => s.Request is null) ? throw NotRequested(all[0])
            : [.. signed.Where(s => s.Request is not null && members.Contains(s.Request.Member))
                .Select(s => Stage(s.Pem, s.Request!, ca))];
    }

    private void Check(string pem, Request request, string ca, bool force)
    {
        (EtcdMember member, CertificateProfile profile, CertificateKey? key) = request;
        IReadOnlyList<string> Findings(string pem) => CertificateChecks.CheckLeaf(pem, key, ca, profile, topology.KeyAlgorithm, now);
        if (Findings(pem) is [_, ..] findings)
        {
            string all = string.Join("; ", findings);
            string requestPath = folder.RequestPath(member, profile.Name);
            throw new EtcdCertificateException(
                EtcdError.CertificateRefused, path, profile.Name, member.Name, all, requestPath, folder.CaCertificatePath);
        }

        string place = folder.CertificatePath(member, profile.Name);
        if (!force && _files.ReadText(place) is { } existing && existing != pem && Findings(existing).Count == 0)
        {
            throw new EtcdCertificateException(EtcdError.CertificateExists, place, path);
        }
    }

    private EtcdMemberCertificate Stage(string pem, Request request, string ca)
    {
        (EtcdMember member, string name) = (request.Member, request.Profile.Name);
        string place = folder.CertificatePath(member, name);
        _warnings.AddRange(CertificateChecks.Surplus(pem, request.Profile)
            .Select(more => $"{path}: {name} of {member}: {more}. etcd takes it."));
        _files.WriteText(folder.CertificatePath(member, KubeadmCertificates.CaName), ca);
        _files.Protect(folder.KeyPath(member, name));
        EtcdChange status = _files.WriteText(place, pem);
        EtcdCertificate certificate = CertificateDocument.TryRead(pem, out _)!.Describe(name, place, folder.KeyPath(member, name), status);
        return new(certificate, topology, member, folder.Path);
    }

    private void RefuseUnlessCa(string pem)
    {
        if (CertificateDocument.TryRead(pem, out string? problem) is not { } certificate)
        {
            throw new EtcdCertificateException(EtcdError.CertificateFileEmpty, path, problem);
        }

        if (!certificate.Extensions.IsCa)
        {
            throw NotRequested(pem);
        }
    }

    private EtcdCertificateException NotRequested(string pem)
        => new(EtcdError.CertificateNotRequested, path, CertificateDocument.TryRead(pem, out _)?.Subject, folder.Path);

    private sealed record Request(EtcdMember Member, CertificateProfile Profile, CertificateKey? Key);
}
