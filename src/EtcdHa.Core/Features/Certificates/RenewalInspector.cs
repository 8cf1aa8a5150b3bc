using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>Inspects the members' certificates, decides which to renew, and refuses a renewal that cannot work. Changes nothing.</summary>
internal sealed class RenewalInspector(ClusterContext context)
{
    /// <summary>For one request, including an SSH login.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private static readonly string[] Serving = [KubeadmCertificates.ServerName, KubeadmCertificates.PeerName];

    private readonly StagingFolder _folder = new(context.StagingPath);

    private ServedCertificates Served => field ??= new(context.Ssh.Route);

    /// <summary>Inspects the members, and throws if the renewal cannot succeed.</summary>
    /// <param name="names">kubeadm's file names without the extension, such as <c>etcd/server</c>.</param>
    /// <param name="within">If set, a certificate is selected for renewal only if it is invalid or expires within this time.</param>
    /// <param name="mustSign">Whether the CA key must already be in the staging folder.</param>
    /// <exception cref="HostsFailedException">A host is unreachable or fails a check.</exception>
    /// <exception cref="EtcdCertificateException">The CA has expired, is not a valid CA, or has no key.</exception>
    public async Task<IReadOnlyList<MemberRenewal>> ObserveAsync(
        IReadOnlyList<EtcdMember> members, IReadOnlyCollection<string> names, TimeSpan? within, CancellationToken cancellationToken,
        bool mustSign = true)
    {
        StagedCa.Pair ca = _folder.Ca.ReadPair(context.Clock.GetUtcNow());
        if (mustSign && !ca.HasKey && members.FirstOrDefault(m => !_folder.HasExternalCa(m)) is { } unsigned)
        {
            throw _folder.Ca.KeyMissing(context.Topology, unsigned.Name, names, members);
        }

        var found = new ConcurrentDictionary<string, MemberRenewal>(StringComparer.Ordinal);
        await context.OnHostsAsync(members, async (member, _, token) =>
        {
            context.Events.Progress(member, "Inspecting");
            found[member.Name] = await ObserveAsync(member, ca, names, within, token);
        }, cancellationToken);

        // An interrupted run has placed the signed certificates of some members. New requests would discard them, and end the run early.
        bool placesSigned = found.Values.Any(renewal => renewal.Source == RenewalSource.Imported);
        return [.. members.Select(m => placesSigned && HasPlacedSigned(found[m.Name]) ? found[m.Name] with { Names = [] } : found[m.Name])];
    }

    private bool HasPlacedSigned(MemberRenewal renewal)
    {
        DateTimeOffset soon = context.Clock.GetUtcNow() + CertificateReview.ExpiryWarningPeriod;
        return renewal.Source == RenewalSource.Requests && renewal.Files.All(file => file.NotAfter > soon)
            && _folder.Certificates(context.Topology, renewal.Member, context.Clock.GetUtcNow()).AreValid;
    }

    private async Task<MemberRenewal> ObserveAsync(
        EtcdMember member, StagedCa.Pair ca, IReadOnlyCollection<string> names, TimeSpan? within,
        CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        EtcdCertificateStatus place = HostCertificates.TemplateFor(session, context.Topology, member);
        var review = new CertificateReview(context.Clock.GetUtcNow(), within ?? TimeSpan.Zero);
        Task<IReadOnlyList<PresentedCertificate>> shown = ReadPresentedAsync(member, cancellationToken);
        ObservedCertificates seen = await new HostCertificates(review, place).ReadMemberAsync(session, cancellationToken);
        RequireExpectedPaths(session, member, seen);
        RequireTrust(session, member, ca, seen);
        EtcdCertificateStatus[] files =
        [
            .. MemberCertificates.Join(place, seen, await shown, review)
                .Where(row => row.Source == EtcdCertificateSource.Host && row.Name != KubeadmCertificates.CaName),
        ];
        string[] desired =
        [
            .. KubeadmCertificates.LeafNames.Except(_folder.UnusedCertificates(member))
                .Where(name => names.Contains(name) && (within is null || NeedsRenewal(files, name))),
        ];
        if (member.HasOneCertificate(context.Topology) && desired.Intersect(Serving).Any())
        {
            desired = [.. Serving.Union(desired)];
        }

        RenewalSource source = RenewalSource.Ca;
        if (_folder.HasExternalCa(member))
        {
            source = IsImported(member, files) ? RenewalSource.Imported : RenewalSource.Requests;
        }

        if (source == RenewalSource.Imported)
        {
            desired = [.. KubeadmCertificates.LeafNames.Where(name => IsNew(member, files, name))];
        }

        if (desired.Contains(KubeadmCertificates.PeerName))
        {
            RequireSourceAddressesInSans(member, seen.Sources);
        }

        if (source == RenewalSource.Ca && desired.Length > 0)
        {
            await RequireSameTimeAsync(session, member, cancellationToken);
        }

        WarnAboutDroppedSans(member, files, desired);

        // A certificate from before a rename or a move is not a template for the new one.
        Dictionary<string, CertificateDocument> templates = KubeadmCertificates.LeafNames
            .Select(name => (name, staged: Staged(member, name)))
            .Where(leaf => leaf.staged is not null && IsOfMember(member, leaf.name, leaf.staged))
            .ToDictionary(leaf => leaf.name, leaf => leaf.staged!);
        foreach (EtcdCertificateStatus file in files.Where(f => source == RenewalSource.Ca && desired.Contains(f.Name)))
        {
            if (file.CaSha256 is not null && CertificateDocument.TryRead(seen.Pems[file.Path], out _) is { } found
                && IsOfMember(member, file.Name, found))
            {
                CheckNames(member, file.Name, found, templates.GetValueOrDefault(file.Name), ca);
            }
        }

        return new MemberRenewal(member, desired, files, seen.IsEtcdRunning) { Source = source, Templates = templates };
    }

    // A new certificate is valid from five minutes before the workstation's time.
    private async Task RequireSameTimeAsync(HostSession session, EtcdMember member, CancellationToken cancellationToken)
    {
        DateTimeOffset sent = context.Clock.GetUtcNow();
        HostAnswer answer = await session.QueryAsync([new HostQuery(ClockSample.Script("first"))], cancellationToken);
        if (ClockSample.Of(sent, context.Clock.GetUtcNow(), answer.Values("clock")) is { } sample
            && -sample.Offset - sample.Uncertainty > TimeSpan.FromMinutes(4))
        {
            throw new EtcdHostException(EtcdError.WorkstationClockAhead, session.HostName, Math.Round(-sample.Offset.TotalMinutes))
            {
                Subject = member,
            };
        }
    }

    private bool IsOfMember(EtcdMember member, string name, CertificateDocument certificate) => !Serving.Contains(name)
        || certificate.Extensions.AlternativeNames.Select(san => san.Value)
            .Intersect([member.Address, member.DnsName, member.ClientHost(context.Topology)]).Any();

    // The names on the host are never signed, but dropping them can lock a client out: etcd takes the user from the common name.
    private void CheckNames(EtcdMember member, string name, CertificateDocument found, CertificateDocument? template, StagedCa.Pair ca)
    {
        CertificateProfile profile = KubeadmCertificates.LeafOf(context.Topology, member, name);
        IEnumerable<string> kept = template is null ? [] : profile.NamesAddedBy(template);
        string dropped = string.Join(" and ", profile.NamesAddedBy(found).Except(kept));
        if (dropped.Length == 0)
        {
            return;
        }

        CommandLine refresh = CommandText.Refresh(context.Topology, context.StagingPath);
        bool isGenuine = CertificateDocument.ReadAll(ca.CertificatePem).Any(own => own is not null && found.WhyNotSignedBy(own) is null);
        if (template is null && isGenuine && found.CommonName != profile.CommonName)
        {
            throw new EtcdCertificateException(EtcdError.RenewalNamesUnconfirmed, member, name, dropped, refresh) { Subject = member };
        }

        context.Log.Warning($"{member}: the new {name} will not have {TerminalText.Line(dropped)}, which only the host's file has. "
            + (isGenuine ? "To keep that, confirm it with:" + refresh : "The CA has not signed that file. See about_EtcdHa_BreakIn."));
    }

    private static bool NeedsRenewal(EtcdCertificateStatus[] files, string name) => files.First(f => f.Name == name).Findings
        .Any(f => f.State is not (EtcdCertificateState.CaExpiresFirst or EtcdCertificateState.MultipleCas));

    // Certificates from an external CA are ready if all are staged and valid, and at least one is newer than the host's.
    private bool IsImported(EtcdMember member, EtcdCertificateStatus[] files)
        => _folder.Certificates(context.Topology, member, context.Clock.GetUtcNow()).AreValid
            && KubeadmCertificates.LeafNames.Any(name => IsNew(member, files, name));

    // The host can have the later certificate if someone renewed it from another workstation.
    private bool IsNew(EtcdMember member, EtcdCertificateStatus[] files, string name)
    {
        CertificateDocument? staged = Staged(member, name);
        EtcdCertificateStatus onHost = files.First(f => f.Name == name);
        return staged?.Sha256 != onHost.Sha256 && !(onHost.NotBefore > staged?.NotBefore);
    }

    // Throws if etcd reads its certificates from other paths than the topology says. A renewal would then have no effect.
    private void RequireExpectedPaths(HostSession session, EtcdMember member, ObservedCertificates seen)
    {
        string[] others =
        [
            .. seen.Files.Where(f => f.KeyPath is not null)
                .SelectMany(f => new[] { (File: f.Name + ".crt", f.Path), (File: f.Name + ".key", Path: f.KeyPath!) })
                .Where(f => f.Path != member.PathOf(context.Topology, f.File)).Select(f => f.Path),
        ];
        if (others.Length > 0)
        {
            throw new EtcdHostException(
                EtcdError.CertificatesDirectoryMismatch, session.HostName, string.Join(", ", others),
                context.Topology.CertificatesDir)
            {
                Subject = member,
            };
        }
    }

    // Throws unless every CA file that etcd uses contains the CA that signs the new certificates. etcd can have separate CA files for peers
    // and for clients.
    private void RequireTrust(HostSession session, EtcdMember member, StagedCa.Pair ca, ObservedCertificates seen)
    {
        string signer = CertificateDocument.TryRead(ca.CertificatePem, out _)!.Sha256;
        EtcdCertificateStatus[] files = [.. seen.Rows.Where(r => r.Name == KubeadmCertificates.CaName)];
        if (CertificateDocument.ReadAll(seen.CaPem).Count(trusted => trusted?.Sha256 == signer) < files.Length)
        {
            string paths = string.Join(", ", files.Select(f => f.Path));
            throw new EtcdHostException(EtcdError.RenewalCaMismatch, session.HostName, paths, _folder.CaCertificatePath)
            {
                Subject = member,
            };
        }
    }

    // etcd rejects a peer connection whose source address is not among the SANs of the peer certificate (listener_tls.go).
    private void RequireSourceAddressesInSans(EtcdMember member, IReadOnlyList<string> sources)
    {
        CertificateProfile peer = KubeadmCertificates.LeafOf(context.Topology, member, KubeadmCertificates.PeerName);
        string missing = string.Join(", ", sources.Except(peer.AlternativeNames.Select(n => n.Value)));
        if (missing.Length > 0)
        {
            throw new EtcdCertificateException(EtcdError.PeerSourceAddressNotInSan, member, missing) { Subject = member };
        }
    }

    private void WarnAboutDroppedSans(EtcdMember member, EtcdCertificateStatus[] files, string[] names)
    {
        IEnumerable<EtcdCertificateStatus> serving = files.Where(f => names.Intersect(Serving).Contains(f.Name));
        string lost = string.Join(", ", serving.SelectMany(f => f.SubjectAlternativeName.Except(
            KubeadmCertificates.LeafOf(context.Topology, member, f.Name).AlternativeNames.Select(n => n.Value))).Distinct());
        if (lost.Length > 0)
        {
            context.Log.Warning(
                $"{member}: the new certificates will not contain the SANs {lost}, because the topology does not list them. "
                + "Use -AddSan to keep them.");
        }
    }

    public CertificateDocument? Staged(EtcdMember member, string name)
        => _folder.Files.ReadText(_folder.CertificatePath(member, name)) is { } pem ? CertificateDocument.TryRead(pem, out _) : null;

    public async Task<IReadOnlyList<PresentedCertificate>> ReadPresentedAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(2 * AnswerTimeout);
        return await Served.ReadAsync(context.Topology, member, limit.Token);
    }
}
