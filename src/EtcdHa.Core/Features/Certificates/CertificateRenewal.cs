using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>
/// Renews the leaf certificates of running members: issues them in the staging folder, copies them to the host, and verifies that the
/// member presents them. No restart is needed, because etcd rereads its certificate files for each connection.
/// </summary>
internal sealed class CertificateRenewal(ClusterContext context) : IDisposable
{
    // Within this time, the member must present its new certificate, and the other members must accept its new peer certificate.
    private static readonly TimeSpan ServedTimeout = TimeSpan.FromSeconds(3);

    // For one request, including an SSH login.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private static readonly string[] Serving = [KubeadmCertificates.ServerName, KubeadmCertificates.PeerName];

    private readonly StagingFolder _folder = new(context.StagingPath);
    private readonly ConcurrentBag<EtcdMember> _placed = [];

    // One member without keys is enough, because an interrupted renewal may have left the other members' keys in the staging folder.
    private readonly bool _hadNoKeys = context.Topology.Members.Any(context.Staging.KeysWereRemoved);

    /// <summary>
    /// Whether the topology has changed, for example by new SANs. The renewal then also stages it, and updates the hosts' kubeadm
    /// configuration.
    /// </summary>
    public bool IsTopologyNew { get; init; }

    private ServedCertificates Served => field ??= new(context.Ssh.Connector, directFirst: !context.Topology.ThroughSsh);

    private HealthProbe Probe => field ??= context.Ssh.ProbeFor(context.Topology);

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
            throw new EtcdCertificateException(
                EtcdError.CaKeyMissing, _folder.CaKeyPath, unsigned.Name, string.Join(", ", names));
        }

        var found = new ConcurrentDictionary<string, MemberRenewal>(StringComparer.Ordinal);
        await context.OnHostsAsync(members, async (member, _, token) =>
        {
            context.Events.Progress(member, "Inspecting");
            found[member.Name] = await ObserveAsync(member, ca, names, within, token);
        }, cancellationToken);
        return [.. members.Select(m => found[m.Name])];
    }

    /// <summary>Renews one member at a time, and stops at the first failure.</summary>
    /// <param name="renewed">Called for each renewed certificate after the certificate has been verified.</param>
    /// <exception cref="HostsFailedException">A member's renewal failed. The failure and the skipped members have already been
    /// reported.</exception>
    public async Task RenewAllAsync(
        IReadOnlyList<MemberRenewal> renewals, Action<EtcdCertificateRenewal> renewed, CancellationToken cancellationToken)
    {
        RunEvents events = context.Events;
        for (int i = 0; i < renewals.Count; i++)
        {
            EtcdMember member = renewals[i].Member;
            if (!await HostWork.TryAsync(member, events.HostFailed, (_, token) => RenewOneAsync(renewals[i], token), cancellationToken))
            {
                foreach (EtcdMember other in renewals.Skip(i + 1).Select(r => r.Member))
                {
                    events.ReportSkipped(other, member);
                }

                throw new HostsFailedException();
            }
        }

        async Task RenewOneAsync(MemberRenewal renewal, CancellationToken token)
        {
            events.Progress(renewal.Member, "Renewing certificates");
            foreach (EtcdCertificateRenewal certificate in await RenewAsync(renewal, token))
            {
                renewed(certificate);
            }
        }
    }

    /// <summary>Creates keys and signing requests for an external CA. Requests that have not been signed yet are kept.</summary>
    public Task<IReadOnlyList<EtcdCertificateRequest>> RequestAsync(MemberRenewal renewal, CancellationToken cancellationToken)
    {
        StageTopology(renewal.Member);
        StagedRequests requests = _folder.Requests(context.Topology, renewal.Member);
        return _folder.MissingCertificates(renewal.Member).Count > 0
            ? requests.EnsureAsync(CertificateReplacement.Invalid, cancellationToken)
            : requests.RenewAsync(renewal.Names, cancellationToken);
    }

    /// <summary>
    /// Renews one member's certificates. Waits until the member presents them and accepts the renewed client certificate, and until every
    /// member that was healthy before is healthy again.
    /// </summary>
    /// <exception cref="EtcdCertificateException"><c>CertificateNotReloaded</c>: the process on the member's port does not use the renewed
    /// certificate files.</exception>
    /// <exception cref="EtcdTimeoutException"><c>RenewalVerificationFailed</c>.</exception>
    public async Task<IReadOnlyList<EtcdCertificateRenewal>> RenewAsync(MemberRenewal renewal, CancellationToken cancellationToken)
    {
        EtcdMember member = renewal.Member;
        await IssueAsync(renewal, cancellationToken);
        Dictionary<string, CertificateDocument> issued = renewal.Names.ToDictionary(name => name, name => Staged(member, name)!);
        using EtcdClientCredentials client = ClientOf(renewal);
        var access = new EtcdAccess(client, AnswerTimeout);
        IReadOnlyList<EtcdEndpointHealth> before = await Probe.CheckAllAsync(context.Topology, access, cancellationToken);

        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        if (renewal.Names.Contains(KubeadmCertificates.PeerName))
        {
            await RequirePeersAsync(member, cancellationToken);
        }

        context.Log.Verbose($"{member}: copying the new certificates");
        await PlaceAsync(session, renewal, cancellationToken);
        IReadOnlyDictionary<string, string> shown = new Dictionary<string, string>();
        if (renewal.AnswersOnlyPeers && !before.Any(row => row.HasQuorum == true))
        {
            context.Log.Warning($"{member}: the new certificates were installed but not verified, because etcd has had no quorum since it "
                + "started. It accepts clients as soon as a majority of the members has valid certificates.");
        }
        else if (renewal.IsEtcdRunning)
        {
            shown = await VerifyAsync(member, issued, access, before, cancellationToken);
            context.Log.Verbose($"{member}: etcd serves the new certificates");
        }
        else
        {
            context.Log.Warning($"{member}: the new certificates were installed but not verified, because etcd is not running.");

            // The old certificates may have put etcd into CrashLoopBackOff, which would delay its start.
            await new CrashBackOff(context.Topology, context.Hosts, context.Log, context.Clock).ClearAsync(member, cancellationToken);
        }

        return [.. issued.Select(one => Row(session, renewal, one.Key, one.Value, shown.GetValueOrDefault(one.Key)))];
    }

    /// <summary>Replaces the certificates without verification, for a member that rejects all clients until it is restarted.</summary>
    public async Task ReplaceAsync(MemberRenewal renewal, CancellationToken cancellationToken)
    {
        await IssueAsync(renewal, cancellationToken);
        await PlaceAsync(await context.Hosts.OpenAsync(renewal.Member, cancellationToken), renewal, cancellationToken);
    }

    /// <summary>If the staging folder had no member keys before, deletes the renewed keys that have been copied to their hosts.</summary>
    public void Dispose()
    {
        if (!_hadNoKeys)
        {
            return;
        }

        foreach (EtcdMember member in _placed.Distinct())
        {
            foreach (string name in KubeadmCertificates.LeafNames)
            {
                _folder.Files.Delete(_folder.KeyPath(member, name));
            }
        }
    }

    private async Task<MemberRenewal> ObserveAsync(
        EtcdMember member, StagedCa.Pair ca, IReadOnlyCollection<string> names, TimeSpan? within,
        CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        EtcdCertificateStatus place = HostCertificates.TemplateFor(session, context.Topology, member);
        var review = new CertificateReview(context.Clock.GetUtcNow(), within ?? TimeSpan.Zero);
        Task<IReadOnlyList<PresentedCertificate>> shown = ReadPresentedAsync(member, cancellationToken);
        ObservedCertificates seen = await new HostCertificates(review, place).OfMemberAsync(session, cancellationToken);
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

        WarnAboutDroppedSans(member, files, desired);
        return new MemberRenewal(member, desired, files, seen.IsEtcdRunning)
        {
            Source = source,

            // A certificate of another CA, or of another member, is not a model for the new one.
            Current = files.Where(f => f.CaSha256 is not null && IsOfMember(member, f))
                .ToDictionary(f => f.Name, f => CertificateDocument.TryRead(seen.Pems[f.Path], out _)!),
        };
    }

    private async Task IssueAsync(MemberRenewal renewal, CancellationToken cancellationToken)
    {
        StageTopology(renewal.Member);
        if (renewal.Source == RenewalSource.Ca)
        {
            await new StagedCertificates(_folder, context.Topology, renewal.Member, context.Clock.GetUtcNow()) { Renewed = renewal.Current }
                .RenewAsync(renewal.Names, cancellationToken);
        }
    }

    private void StageTopology(EtcdMember member)
    {
        if (IsTopologyNew)
        {
            TopologyStore.WriteStaged(context.Topology, context.StagingPath);
            _folder.WriteKubeadmConfig(member, KubeadmConfigWriter.Write(context.Topology, member));
        }
    }

    private bool IsOfMember(EtcdMember member, EtcdCertificateStatus file) => !Serving.Contains(file.Name)
        || file.SubjectAlternativeName.Intersect([member.Address, member.DnsName, member.ClientHost(context.Topology)]).Any();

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
                context.Topology.CertificatesDirectory)
            { Subject = member };
        }
    }

    // Open peer connections survive a certificate change, so a rejected certificate would go unnoticed until etcd restarts. The test
    // connections start on the member's host, because etcd also checks a peer's source address.
    private async Task RequirePeersAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        const string Name = KubeadmCertificates.PeerName;
        using EtcdClientCredentials peer = ClientCertificateFiles.Read(
            _folder.CaCertificatePath, _folder.CertificatePath(member, Name), _folder.KeyPath(member, Name));
        await using ISshTransport host = await context.Hosts.ConnectAsync(member, cancellationToken);
        Poll poll = context.StartPoll(ServedTimeout);
        EtcdMember[] refusing = [.. context.Topology.Members.Where(m => m.Name != member.Name)];
        do
        {
            bool[] refused = await Task.WhenAll(refusing.Select(m => IsRefusedAsync(host, m, peer, cancellationToken)));
            refusing = [.. refusing.Where((_, i) => refused[i])];
            if (refusing.Length == 0)
            {
                return;
            }
        }
        while (await poll.NextAsync(cancellationToken));
        string names = string.Join(", ", refusing.Select(m => m.Name));
        throw new EtcdCertificateException(EtcdError.PeerCertificateRejected, member, names) { Subject = member };
    }

    // False if the other member is unreachable.
    private async Task<bool> IsRefusedAsync(
        ISshTransport host, EtcdMember other, EtcdClientCredentials peer, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTimeout);
        try
        {
            var endpoint = new EtcdEndpoint(new Uri(other.PeerUrl(context.Topology)), host.ConnectAsync);
            return !await EtcdConnection.IsAcceptedAsync(endpoint, peer, limit.Token);
        }
        catch (EtcdConnectionException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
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

    private CertificateDocument? Staged(EtcdMember member, string name)
        => _folder.Files.ReadText(_folder.CertificatePath(member, name)) is { } pem ? CertificateDocument.TryRead(pem, out _) : null;

    // A healthcheck-client certificate that was not renewed may have expired, so a temporary certificate is preferred to it.
    private EtcdClientCredentials ClientOf(MemberRenewal renewal)
    {
        const string Name = KubeadmCertificates.HealthcheckClientName;
        EtcdClientCredentials? temporary =
            renewal.Names.Contains(Name) ? null : ClientCertificateFiles.CreateTemporary(_folder, context.Topology, renewal.Member, Name);
        return temporary
            ?? ClientCertificateFiles.Read(context.StagingPath, context.Topology, renewal.Member, EtcdClientIdentity.Healthcheck);
    }

    // Each key is installed before its certificate. One script renames all files, so that nothing interrupts it between two of them.
    private async Task PlaceAsync(HostSession session, MemberRenewal renewal, CancellationToken cancellationToken)
    {
        EtcdMember member = renewal.Member;
        IReadOnlyList<StagedFile> files =
            StagedMember.ReadFiles(_folder, member, renewal.Names.SelectMany(name => new[] { name + ".key", name + ".crt" }));
        string? config = IsTopologyNew ? _folder.ReadKubeadmConfig(member) : null;
        HostStep[] steps = StepsFor(EtcdManifest.UserOf(context.Topology, member));
        HostState state = await session.ObserveAsync(steps, cancellationToken);

        // The new key is not readable by everyone. If the old key was, etcd may depend on that, as a user that only its image names.
        if (renewal.Names.Any(name => AccessPolicy.IsPublic(state.Paths[member.PathOf(context.Topology, name + ".key")]))
            && (await session.QueryAsync(HostEtcd.Query(context.Topology, member), cancellationToken)).Own is [{ } etcd, ..]
            && await session.QueryAsync(etcd.UserQuery, cancellationToken) is { } user)
        {
            steps = StepsFor(user);
        }

        await FilePlacement.PlaceAsync(session, StepComparer.Compare(steps, state), state, new StepTools(context.Log), cancellationToken);
        _placed.Add(member);

        HostStep[] StepsFor(UnixUser etcdUser) =>
        [
            .. config is null ? [] : MemberSteps.KubeadmConfig(context.Topology, config),
            .. MemberSteps.Certificates(context.Topology, member, PlannedFile.Of(files), new(etcdUser, KeepsExisting: true)),
        ];
    }

    private async Task<IReadOnlyDictionary<string, string>> VerifyAsync(
        EtcdMember member, Dictionary<string, CertificateDocument> issued, EtcdAccess access, IReadOnlyList<EtcdEndpointHealth> before,
        CancellationToken cancellationToken)
    {
        HashSet<string> healthyBefore = [.. before.Where(r => r.Healthy).Select(r => r.Member!.Name)];

        // A member whose server certificate has expired cannot answer. Expect an answer only if that certificate was renewed, or if the
        // member answered before.
        bool canAnswer = issued.ContainsKey(KubeadmCertificates.ServerName)
            || before.Any(r => r.Member!.Name == member.Name && r.MemberId is not null);
        Poll poll = context.StartPoll(context.Settings.HealthTimeout);
        while (true)
        {
            IReadOnlyList<PresentedCertificate> shown = await ReadPresentedAsync(member, cancellationToken);
            IReadOnlyList<EtcdEndpointHealth> rows = await Probe.CheckAllAsync(context.Topology, access, cancellationToken);
            var serials = shown.Where(s => s.Pem is not null)
                .ToDictionary(s => s.Name, s => CertificateDocument.TryRead(s.Pem!, out _)?.SerialNumber ?? "");
            PresentedCertificate? other = shown.FirstOrDefault(s => s.Pem is not null
                && issued.TryGetValue(s.Name, out CertificateDocument? file) && file.SerialNumber != serials[s.Name]);
            string? why = shown.Where(s => s.Pem is null).Select(s => $"{s.Url} presents no certificate: {s.Problem}")
                .Concat(rows.Where(r => canAnswer && r.Member!.Name == member.Name && r.MemberId is null)
                    .Select(r => $"etcd does not answer: {r.Error}"))
                .Concat(rows.Where(r => !r.Healthy && healthyBefore.Contains(r.Member!.Name))
                    .Select(r => $"{r.Member} was healthy before the renewal and is now unhealthy: {r.Error}"))
                .FirstOrDefault();
            if (other is null && why is null)
            {
                return serials;
            }

            if (other is not null && poll.Elapsed >= ServedTimeout)
            {
                throw new EtcdCertificateException(
                    EtcdError.CertificateNotReloaded, member, other.Url, serials[other.Name], issued[other.Name].SerialNumber)
                { Subject = member };
            }

            if (!await poll.NextAsync(cancellationToken))
            {
                throw new EtcdTimeoutException(
                    EtcdError.RenewalVerificationFailed, member, context.Settings.HealthTimeout.TotalSeconds, why)
                { Subject = member };
            }
        }
    }

    private async Task<IReadOnlyList<PresentedCertificate>> ReadPresentedAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTimeout + HealthProbe.DirectTimeout);
        return await Served.ReadAsync(context.Topology, member, () => context.Hosts.TargetOf(member), limit.Token);
    }

    private EtcdCertificateRenewal Row(
        HostSession session, MemberRenewal renewal, string name, CertificateDocument certificate, string? servedSerial)
    {
        EtcdCertificateStatus old = renewal.Files.First(f => f.Name == name);
        return new EtcdCertificateRenewal
        {
            Topology = context.Topology,
            Member = renewal.Member,
            StagingPath = context.StagingPath,
            HostName = session.HostName,
            Name = name,
            Path = renewal.Member.PathOf(context.Topology, name + ".crt"),
            SerialNumber = certificate.SerialNumber,
            NotAfter = certificate.NotAfter,
            OldSerialNumber = old.SerialNumber,
            OldNotAfter = old.NotAfter,
            ServedSerialNumber = servedSerial,
        };
    }
}
