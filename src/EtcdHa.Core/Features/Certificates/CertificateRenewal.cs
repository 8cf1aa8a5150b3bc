using System.Collections.Concurrent;
using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>
/// Renews the leaf certificates of running members: issues them in the staging folder, copies them to the host, and verifies that the
/// member presents them. No restart is needed, because etcd rereads its certificate files for each connection.
/// </summary>
internal sealed class CertificateRenewal(ClusterContext context) : IDisposable
{
    private readonly StagingFolder _folder = new(context.StagingPath);
    private readonly RenewalInspector _inspector = new(context);

    // The members whose hosts have all of the new files. Dispose may delete their staged keys.
    private readonly ConcurrentDictionary<string, EtcdMember> _placed = new(StringComparer.Ordinal);

    // The members whose hosts may have some or all of the new files. Their staged files stay new after a failure.
    private readonly ConcurrentDictionary<string, EtcdMember> _touched = new(StringComparer.Ordinal);

    // One member without keys is enough, because an interrupted renewal may have left the other members' keys in the staging folder.
    private readonly bool _hadNoKeys = context.Topology.Members.Any(context.Staging.KeysWereRemoved);

    /// <summary>
    /// Whether the topology has changed, for example by new SANs. The renewal then also stages it, and updates the hosts' kubeadm
    /// configuration.
    /// </summary>
    public bool IsTopologyNew { get; init; }

    private RenewalVerifier Verifier => field ??= new(context, _inspector);

    /// <summary>Inspects the members with <see cref="RenewalInspector"/>, which describes the parameters and the errors.</summary>
    public Task<IReadOnlyList<MemberRenewal>> ObserveAsync(
        IReadOnlyList<EtcdMember> members, IReadOnlyCollection<string> names, TimeSpan? within, CancellationToken cancellationToken,
        bool mustSign = true)
        => _inspector.ObserveAsync(members, names, within, cancellationToken, mustSign);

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
            bool isRenewed = await HostWork.TryAsync(
                member, events.HostFailed, (_, token) => events.InTurn(member.Name, () => RenewOneAsync(renewals[i], token)),
                cancellationToken);
            if (!isRenewed)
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
    /// member that was healthy before is healthy again. If the copy or the wait fails or is stopped, the old certificates and keys are
    /// put back.
    /// </summary>
    /// <exception cref="EtcdCertificateException"><c>CertificateNotReloaded</c>: the process on the member's port does not use the renewed
    /// certificate files.</exception>
    /// <exception cref="EtcdTimeoutException"><c>RenewalVerificationFailed</c>.</exception>
    public async Task<IReadOnlyList<EtcdCertificateRenewal>> RenewAsync(MemberRenewal renewal, CancellationToken cancellationToken)
    {
        // Certificates that no host has accepted must not replace those with which the status and the backups work.
        Dictionary<string, byte[]?> staged = (renewal.Source == RenewalSource.Ca ? renewal.Names : [])
            .SelectMany(name => (string[])[_folder.KeyPath(renewal.Member, name), _folder.CertificatePath(renewal.Member, name)])
            .ToDictionary(path => path, path => _folder.Files.Read(path));
        try
        {
            return await IssueAndPlaceAsync(renewal, cancellationToken);
        }
        catch (Exception) when (!_touched.ContainsKey(renewal.Member.Name))
        {
            foreach ((string path, byte[]? content) in staged)
            {
                Restore(path, content);
            }

            throw;
        }
        finally
        {
            foreach (byte[]? content in staged.Values)
            {
                CryptographicOperations.ZeroMemory(content);
            }
        }

        void Restore(string path, byte[]? content)
        {
            if (content is null)
            {
                _folder.Files.Delete(path);
            }
            else
            {
                _folder.Files.Write(path, content, secret: StagedFile.IsKeyPath(path), replace: true);
            }
        }
    }

    private async Task<IReadOnlyList<EtcdCertificateRenewal>> IssueAndPlaceAsync(MemberRenewal renewal, CancellationToken cancellationToken)
    {
        EtcdMember member = renewal.Member;
        await IssueAsync(renewal, cancellationToken);
        Dictionary<string, CertificateDocument> issued = renewal.Names.ToDictionary(name => name, name => _inspector.Staged(member, name)!);
        EtcdClientCredentials client = ClientOf(renewal);
        var access = new EtcdAccess(client, RenewalInspector.AnswerTimeout);
        IReadOnlyList<EtcdEndpointHealth> before = await Verifier.CheckHealthAsync(access, cancellationToken);

        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        if (renewal.Names.Contains(KubeadmCertificates.PeerName))
        {
            await Verifier.RequirePeersAsync(member, cancellationToken);
        }

        PreviousCertificates? previous = renewal.IsWorthRestoring ? new(session, PathsOf(renewal)) : null;
        if (previous is not null)
        {
            await previous.KeepAsync(cancellationToken);
        }

        context.Log.Verbose($"{member}: copying the new certificates");
        _touched[member.Name] = member;
        try
        {
            await PlaceAsync(session, renewal, cancellationToken);
        }
        catch (Exception e) when (previous is not null && e is (EtcdHaException or OperationCanceledException))
        {
            // The script may have renamed some of the files, or all of them.
            await TryPutBackAsync(member, previous, cancellationToken.IsCancellationRequested);
            throw;
        }

        IReadOnlyDictionary<string, string> shown = new Dictionary<string, string>();
        if (renewal.AnswersOnlyPeers && !before.Any(row => row.HasQuorum == true))
        {
            context.Log.Warning($"{member}: the new certificates were installed but not verified, because etcd has had no quorum since it "
                + "started. It accepts clients as soon as a majority of the members has valid certificates.");
        }
        else if (renewal.IsEtcdRunning)
        {
            try
            {
                shown = await Verifier.VerifyAsync(
                    member, issued, access, before, () => RollBackAsync(renewal, previous, cancellationToken), cancellationToken);
            }
            catch (OperationCanceledException) when (previous is not null && _placed.ContainsKey(member.Name))
            {
                // An operator is most likely to stop the command while it waits for a member that the new certificates have broken.
                await TryPutBackAsync(member, previous, isStopped: true);
                throw;
            }

            context.Log.Verbose($"{member}: etcd serves the new certificates");
        }
        else
        {
            context.Log.Warning($"{member}: the new certificates were installed but not verified, because etcd is not running.");

            // The old certificates may have put etcd into CrashLoopBackOff, which would delay its start.
            await new KubeletDelay(context.Topology, context.Hosts, context.Log, context.Clock).ClearAsync(member, cancellationToken);
        }

        if (previous is not null)
        {
            await previous.DiscardAsync(cancellationToken);
        }

        return [.. issued.Select(pair => Row(session, renewal, pair.Key, pair.Value, shown.GetValueOrDefault(pair.Key)))];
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

        foreach (EtcdMember member in _placed.Values)
        {
            foreach (string name in KubeadmCertificates.LeafNames)
            {
                _folder.Files.Delete(_folder.KeyPath(member, name));
            }
        }
    }

    private static IEnumerable<string> FilesOf(MemberRenewal renewal)
        => renewal.Names.SelectMany(name => new[] { name + ".key", name + ".crt" });

    private string[] PathsOf(MemberRenewal renewal)
        => [.. FilesOf(renewal).Select(file => renewal.Member.PathOf(context.Topology, file)).Distinct()];

    // Returns a sentence that says which certificates the member has now.
    private async Task<string> RollBackAsync(MemberRenewal renewal, PreviousCertificates? previous, CancellationToken cancellationToken)
    {
        if (previous is null)
        {
            return "The new certificates stay in place, because the old ones did not work either.";
        }

        try
        {
            await PutBackAsync(renewal.Member, previous, cancellationToken);
        }
        catch (EtcdHaException e)
        {
            return $"The old certificates could not be put back: {e.Message}";
        }

        return await Verifier.PresentsAsync(renewal.Member, renewal.ServedSerials, cancellationToken)
            ? "The old certificates and keys were put back, and the member serves them."
            : "The old certificates and keys were put back, but it could not be verified that the member serves them.";
    }

    private async Task PutBackAsync(EtcdMember member, PreviousCertificates previous, CancellationToken cancellationToken)
    {
        await previous.RestoreAsync(cancellationToken);
        _placed.TryRemove(member.Name, out _);
        _touched.TryRemove(member.Name, out _);
    }

    // Runs after a stop request too, so it has its own time limit.
    private async Task TryPutBackAsync(EtcdMember member, PreviousCertificates previous, bool isStopped)
    {
        using var limit = new CancellationTokenSource(RenewalInspector.AnswerTimeout);
        try
        {
            try
            {
                await PutBackAsync(member, previous, limit.Token);
            }
            catch (EtcdLockException e) when (isStopped && e.Id == EtcdError.HostLockLost)
            {
                // Stopping a script releases the host's lock. The second attempt acquires it again.
                await PutBackAsync(member, previous, limit.Token);
            }

            context.Log.Warning($"{member}: the renewal did not finish, so the old certificates and keys were put back.");
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            context.Log.Warning($"{member}: the renewal did not finish, and the old certificates could not be put back: {e.Message} "
                + "The host may have some of the new files. Run Update-EtcdCertificate again.");
        }
    }

    private async Task IssueAsync(MemberRenewal renewal, CancellationToken cancellationToken)
    {
        StageTopology(renewal.Member);
        if (renewal.Source == RenewalSource.Ca)
        {
            DateTimeOffset now = context.Clock.GetUtcNow();
            var certificates = new StagedCertificates(_folder, context.Topology, renewal.Member, now) { Templates = renewal.Templates };
            await certificates.RenewAsync(renewal.Names, cancellationToken);
        }
    }

    private void StageTopology(EtcdMember member)
    {
        if (IsTopologyNew)
        {
            TopologyRecorder.WriteStaged(context.Topology, context.StagingPath);
            _folder.WriteKubeadmConfig(member, KubeadmConfigWriter.Write(context.Topology, member));
        }
    }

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
        IReadOnlyList<StagedFile> files = StagedMember.ReadFiles(_folder, member, FilesOf(renewal));
        string? config = IsTopologyNew ? _folder.ReadKubeadmConfig(member) : null;
        HostItem[] items = ItemsFor(EtcdManifest.UserOf(context.Topology, member));
        HostState state = await session.ObserveAsync(items, cancellationToken);

        // etcd may run as its image's user, and rely on a key that everyone can read. The new key is private, so that user must own it.
        bool isKeyWorldReadable =
            renewal.Names.Any(name => AccessPolicy.IsPublic(state.Paths[member.PathOf(context.Topology, name + ".key")]));
        if (isKeyWorldReadable && await FindRunningUserAsync(session, member, cancellationToken) is { } user)
        {
            items = ItemsFor(user);
        }

        await FilePlacement.PlaceAsync(session, ItemComparer.Compare(items, state), state, new ChangeTools(context.Log), cancellationToken);
        _placed[member.Name] = member;

        HostItem[] ItemsFor(UnixUser etcdUser) =>
        [
            .. config is null ? [] : MemberItems.KubeadmConfig(context.Topology, config),
            .. MemberItems.Certificates(context.Topology, member, PlannedFile.Of(files), new(etcdUser, KeepsExisting: true)),
        ];
    }

    private async Task<UnixUser?> FindRunningUserAsync(HostSession session, EtcdMember member, CancellationToken cancellationToken)
    {
        HostEtcd etcd = await session.QueryAsync(HostEtcd.Query(context.Topology, member), cancellationToken);
        return etcd.Own is [var process, ..] ? await session.QueryAsync(process.UserQuery, cancellationToken) : null;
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
