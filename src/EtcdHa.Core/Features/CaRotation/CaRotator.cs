using System.Collections.Concurrent;
using System.Net;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// The observation, checks and actions of <see cref="CaRotationProcedure"/>. Each action skips work that is already done. It detects this
/// from the staging folder and from which CAs the members accept.
/// </summary>
internal sealed class CaRotator(ClusterContext context, RotationRequest request, QuorumGuard quorumGuard) : IAsyncDisposable
{
    // How long to wait for the cluster to be healthy before a rotation starts.
    private static readonly TimeSpan HealthyTimeout = TimeSpan.FromSeconds(30);

    // How long to wait for a healthy member to accept and reject the expected client certificates.
    private static readonly TimeSpan VerificationTimeout = TimeSpan.FromSeconds(15);

    private readonly StagingFolder _folder = context.Staging;
    private readonly StagedRotation _rotation = new(context.Staging, request.IsRollback);
    private readonly OldCaKey _oldKey = new(context.Topology);
    private readonly RotationFiles _files = new(context.Topology, context.Staging, new(context.Staging, request.IsRollback), context.Log);
    private readonly CertificateRenewal _renewal = new(context);
    private readonly ControlPlaneHosts _controlPlane = new(context);

    public string MemberCaPath => _files.MemberCaPath;

    public string ApiServerCaPath => _files.ApiServerCaPath;

    public string OldKeyPath => _oldKey.Path;

    /// <exception cref="EtcdClusterException"><c>CaRotationOutOfOrder</c>.</exception>
    public async Task<RotationState> ObserveAsync(CancellationToken cancellationToken)
    {
        if (_rotation.IsCleanupPending)
        {
            return new() { IsCleanupOnly = true };
        }

        // A pass that is out of order is refused before any connection to the control plane.
        EtcdCaRotationPhase? begun = _rotation.CurrentPhase;
        RotationOrder.Of(begun, request.Pass, request.IsRollback);
        IReadOnlyList<ControlPlaneHost> controlPlane = await InspectControlPlaneAsync(cancellationToken);
        bool isLockedOut = await IsLockedOutAsync(cancellationToken);
        IReadOnlyList<string> unknown = isLockedOut ? [] : await UnknownClientsAsync(controlPlane, cancellationToken);
        if (isLockedOut)
        {
            context.Events.Warning($"The CA of {context.Topology} has expired, and the members reject all clients. All members will get a "
                + "new CA and restart together. Afterwards, clients that the topology does not list need the new CA and a restart.");
        }
        else if (unknown.Count > 0)
        {
            context.Events.Warning($"Unknown clients are connected to {context.Topology}: {string.Join(", ", unknown)}. "
                + "They must trust the target CA before it signs the members' certificates, and they need a client certificate from it "
                + "before the outgoing CA is removed.");
        }

        return new()
        {
            Begun = begun,
            HasStagedCa = _folder.Files.Exists(_folder.CaCertificatePath),
            HasOldKey = begun is null ? _folder.Files.Exists(_folder.CaKeyPath) : _rotation.HasOldKey,
            WasOldCaRemoved = _rotation.WasOldDropped,
            IsOutgoingExpired = CertificateDocument.TryRead(_rotation.OutgoingPem, out _)?.NotAfter < context.Clock.GetUtcNow(),
            IsLockedOut = isLockedOut,
            UnknownClients = unknown,
            ControlPlane = controlPlane,
        };
    }

    /// <summary>Waits up to 30 seconds for the cluster to be healthy, for example after an election. Throws if a problem remains.</summary>
    public async Task RequireHealthyAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await context.StartPoll(HealthyTimeout).UntilAsync(
            () => quorumGuard.ObserveAsync([], cancellationToken), now => now.Quorum.Problems.Count == 0, cancellationToken);
        if (view.Quorum.Problems is { Count: > 0 } problems)
        {
            throw new EtcdClusterException(EtcdError.CaRotationClusterUnhealthy, context.Topology, string.Join("; ", problems));
        }
    }

    /// <summary>Throws if a host trusts an unknown CA, or if a member's certificates could not be reissued later.</summary>
    public async Task RequireReplaceableAsync(RotationState state, CancellationToken cancellationToken)
    {
        if (!state.IsLockedOut)
        {
            await ObserveCertificatesAsync(cancellationToken);
        }

        await ForEachAsync(RequireKnownCasAsync, cancellationToken);
        foreach (ControlPlaneHost host in state.ControlPlane)
        {
            await RequireKnownCasAsync(host, cancellationToken);
        }
    }

    /// <exception cref="EtcdClusterException"><c>UnknownClientsConnected</c>: the next pass would lock these clients out.</exception>
    public Task RequireKnown(IReadOnlyList<string> unknownClients) => unknownClients.Count == 0 ? Task.CompletedTask
        : throw new EtcdClusterException(EtcdError.UnknownClientsConnected, context.Topology, string.Join(", ", unknownClients));

    /// <exception cref="EtcdHaException"><c>CaKeyMissing</c>, <c>UnknownClientsConnected</c>,
    /// <c>CaVerificationFailed</c>.</exception>
    public async Task RequireReadyToSignAsync(RotationState state, CancellationToken cancellationToken)
    {
        if (state.IsBeforeSigning)
        {
            await RequireKeyAsync(cancellationToken);
        }

        // During a rollback, every client still trusts the old CA, unless it was already removed.
        if (!request.IsRollback || state.WasOldCaRemoved)
        {
            await RequireKnown(await UnknownClientsAsync(state.ControlPlane, cancellationToken));
        }

        if (state.IsBeforeSigning)
        {
            using RotationVerifier verification = Verifier(EtcdCaRotationPhase.TrustBoth);
            await ForEachAsync((member, _, token) => verification.RequireAsync(member, TimeSpan.Zero, token), cancellationToken);
        }
    }

    /// <exception cref="EtcdClusterException"><c>UnknownClientsConnected</c>, <c>CaVerificationFailed</c>.</exception>
    public async Task RequireReadyToRemoveCaAsync(RotationState state, CancellationToken cancellationToken)
    {
        await RequireKnown(await UnknownClientsAsync(state.ControlPlane, cancellationToken));
        if (OutdatedCertificates(await ObserveCertificatesAsync(cancellationToken)).FirstOrDefault() is { } old)
        {
            string why = $"{string.Join(", ", old)}: not signed by the target CA, or not served by etcd yet";
            throw new EtcdClusterException(EtcdError.CaVerificationFailed, old.Key, why);
        }
    }

    /// <summary>Copies the CA certificate from the hosts to the staging folder. Replacing a CA does not require its key.</summary>
    public async Task FetchCaAsync(CancellationToken cancellationToken)
    {
        var trusted = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await ForEachAsync(
            async (member, session, token) => trusted[member.Name] = await RotationFiles.ReadAsync(session, _files.MemberCaPath, token),
            cancellationToken);
        string cas = string.Concat(context.Topology.Members.SelectMany(m => Pem.Certificates(trusted[m.Name]))
            .Select(der => Pem.Write(Pem.Certificate, der)).Distinct());
        if (cas.Length > 0)
        {
            context.Events.Warning(
                $"The staging folder {context.StagingPath} has no CA, so the CA certificate was copied from the hosts. The rotation does "
                + "not need the old CA's key. The members' certificates keep working until they expire.");
            _folder.Files.WriteText(_folder.CaCertificatePath, cas);
        }
    }

    public Task RecordAsync(CancellationToken cancellationToken) => OperationRecord.BeginAsync(
        context.Hosts, OperationKind.CaRotation,
        $"Update-EtcdCertificateAuthority, with the staging folder {context.StagingPath} of {context.Run.Identity.Owner}",
        cancellationToken);

    public Task EndRecordUnlessBegunAsync(CancellationToken cancellationToken)
        => _rotation.CurrentPhase is null ? OperationRecord.EndAsync(context.Hosts, OperationKind.CaRotation, cancellationToken)
            : Task.CompletedTask;

    public Task CreateCaAsync(CancellationToken cancellationToken) => _rotation.BeginAsync(
        context.Topology with { KeyAlgorithm = request.KeyAlgorithm ?? context.Topology.KeyAlgorithm }, context.Clock.GetUtcNow(),
        cancellationToken);

    /// <summary>
    /// Makes the members trust the CAs that a pass requires. etcd reads the CA file only at startup, so each member is restarted unless an
    /// earlier run already restarted it.
    /// </summary>
    /// <param name="areCutOff">Whether the members reject all clients. If so, they all restart together.</param>
    public async Task TrustAsync(EtcdCaRotationPhase pass, bool areCutOff, CancellationToken cancellationToken)
    {
        await ForEachAsync(RequireKnownCasAsync, cancellationToken);
        Enter(pass);
        using RotationVerifier verification = Verifier(pass);
        var done = new ConcurrentBag<EtcdCaRotationResult>();
        await ForEachAsync(
            async (member, session, token) =>
            {
                (_, IReadOnlyList<StepChange> changes) = await _files.CompareAsync(member, session, token);
                (IReadOnlyList<EtcdCaProbe> seen, string? wrong) = await verification.TryAsync(member, token);
                bool hasRead = verification.CanProbeBothCas
                    || !await session.QueryAsync(ProcessStart.IsBeforeChangeOf(ProcessStart.Etcd, _files.MemberCaPath), token);
                if (wrong is null && hasRead && changes.All(c => c.Change == EtcdChange.Unchanged))
                {
                    done.Add(Row(pass, session, member, [.. changes.Select(c => c.ToResult())], seen));
                }
            },
            cancellationToken);
        Report(done);
        if (context.Topology.Members.Except(done.Select(row => row.Member)).ToArray() is { Length: > 0 } open)
        {
            await context.RollAsync(quorumGuard, open, RestartAsync, cancellationToken, areCutOff);
        }

        async Task RestartAsync(EtcdMember member, CancellationToken token)
        {
            context.Events.Progress(member, "Writing the CA file and restarting etcd");
            HostSession session = await context.Hosts.OpenAsync(member, token);
            EtcdStepResult[] placed = await _files.PlaceAsync(member, session, token);
            EtcdMemberRestart restart = await MemberRestart.RunAsync(quorumGuard, session, context.Topology, member, token);
            IReadOnlyList<EtcdCaProbe> seen = await verification.RequireAsync(member, VerificationTimeout, token);
            context.Events.Verbose($"{member}: trusts the expected CAs");
            context.Events.Detail(Row(pass, session, member, [.. placed, .. restart.Steps], seen));
        }
    }

    /// <summary>
    /// Copies the CAs and the API server client certificate to each control plane host, and queries every member from there.
    /// </summary>
    public async Task CopyToControlPlaneAsync(RotationState state, CancellationToken cancellationToken)
    {
        foreach (ControlPlaneHost host in state.ControlPlane)
        {
            await RequireKnownCasAsync(host, cancellationToken);
            host.Client.RequireServed((await host.Client.RenewAsync(host.Member, cancellationToken, replaceCa: true)).Answers);
        }
    }

    public Task KeepOldKeyAsync(CancellationToken cancellationToken)
        => ForEachAsync((_, session, token) => _oldKey.KeepAsync(session, token), cancellationToken);

    /// <summary>Writes the CA files of a pass to the members' hosts, without restarting etcd.</summary>
    public Task PlaceCaAsync(EtcdCaRotationPhase pass, CancellationToken cancellationToken)
    {
        Enter(pass);
        return ForEachAsync(_files.PlaceAsync, cancellationToken);
    }

    /// <summary>Reissues the certificates that the outgoing CA signed, and verifies every member.</summary>
    public async Task ReissueAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<MemberRenewal> found = await ObserveCertificatesAsync(cancellationToken);
        ILookup<string, string> old = OutdatedCertificates(found);
        var renewed = new List<EtcdCertificateRenewal>();
        await _renewal.RenewAllAsync(
            [.. found.Where(m => old.Contains(m.Member.Name)).Select(m => m with { Names = [.. old[m.Member.Name]] })],
            renewed.Add, cancellationToken);
        using RotationVerifier verification = Verifier(EtcdCaRotationPhase.Reissue);
        var done = new ConcurrentBag<EtcdCaRotationResult>();
        await ForEachAsync(
            async (member, session, token) =>
            {
                EtcdStepResult[] steps =
                [
                    .. renewed.Where(r => r.Member == member).Select(r => new EtcdStepResult
                    {
                        Action = "Renew certificate", Target = r.Path, Change = r.Status, Reason = "signed by the old CA",
                    }),
                ];
                IReadOnlyList<EtcdCaProbe> seen = await verification.RequireAsync(member, VerificationTimeout, token);
                done.Add(Row(EtcdCaRotationPhase.Reissue, session, member, steps, seen));
            },
            cancellationToken);
        Report(done);
    }

    /// <summary>Replaces an expired CA and all its certificates. They can be verified only after the members have restarted.</summary>
    public async Task ReplaceAllAsync(CancellationToken cancellationToken)
    {
        await PlaceCaAsync(EtcdCaRotationPhase.RemoveOldCa, cancellationToken);
        IReadOnlyList<MemberRenewal> found = await ObserveCertificatesAsync(cancellationToken);
        await ForEachAsync((member, _, token) => _renewal.ReplaceAsync(found.First(m => m.Member == member), token), cancellationToken);
    }

    public async Task CompareDataAsync(CancellationToken cancellationToken) => await DataComparison.CheckOfOneVersionAsync(
        context.Etcd, await quorumGuard.ObserveAsync([], cancellationToken), context.Events.Warning, cancellationToken);

    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        await ForEachAsync((_, session, token) => _oldKey.DeleteAsync(session, token), cancellationToken);
        await OperationRecord.EndAsync(context.Hosts, OperationKind.CaRotation, cancellationToken);

        // Delete these files last: once they are gone, running the command again starts a new rotation.
        await DeleteStagedFiles();
    }

    public Task DeleteStagedFiles()
    {
        _rotation.DeleteFiles();
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync()
    {
        _renewal.Dispose();
        return _controlPlane.DisposeAsync();
    }

    private async Task<IReadOnlyList<ControlPlaneHost>> InspectControlPlaneAsync(CancellationToken cancellationToken)
    {
        List<ControlPlaneHost> hosts = [];
        foreach (EtcdSshTarget target in context.Topology.ControlPlaneHosts())
        {
            hosts.Add(await _controlPlane.OpenAsync(target, cancellationToken));
            await hosts[^1].Client.ObserveAsync(cancellationToken, mustBeOurs: true);
            await hosts[^1].ApiServer.InspectAsync(cancellationToken);
        }

        if (hosts.Count == 0)
        {
            context.Events.Warning(ControlPlaneRules.NotListed);
        }

        return hosts;
    }

    private async Task<bool> IsLockedOutAsync(CancellationToken cancellationToken)
    {
        if (request.IsRollback || (await context.Etcd.CheckAsync(context.Topology, cancellationToken)).Any(row => row.HasQuorum == true))
        {
            return false;
        }

        // Check expiry against the hosts' clocks, because the workstation's clock may be wrong.
        var expired = new ConcurrentBag<bool>();
        await ForEachAsync(async (_, session, token) => expired.Add(await _files.HasExpiredAsync(session, token)), cancellationToken);
        return expired.All(has => has);
    }

    private async Task<IReadOnlyList<string>> UnknownClientsAsync(
        IReadOnlyList<ControlPlaneHost> controlPlane, CancellationToken cancellationToken)
    {
        var seen = new ConcurrentBag<(string, IPAddress)>();
        var servers = new ConcurrentBag<string>();
        await ForEachAsync(
            async (member, session, token) =>
            {
                IPAddress own = IPAddress.Parse(member.Address);
                HostQuery<IReadOnlyList<IPAddress>> connected = ClientConnections.Query(member.EffectiveClientPort(context.Topology));
                HostQuery<bool> apiServer = ProcessStart.IsRunning(ProcessStart.ApiServer);
                HostAnswer answer = await session.QueryAsync([connected, apiServer], token);
                foreach (IPAddress client in answer.Of(connected))
                {
                    // Ignore the member's connections to itself. Other members connect only to the peer port.
                    if (!client.Equals(own))
                    {
                        seen.Add((member.Name, client));
                    }
                }

                // An API server on a member's host connects from the member's own address, so it must be detected by its process.
                if (!request.KnownClients.Contains(own) && controlPlane.All(c => c.Name != session.HostName) && answer.Of(apiServer))
                {
                    servers.Add($"the API server on {session.HostName}");
                }
            },
            cancellationToken);
        HashSet<IPAddress> known = [.. request.KnownClients, .. ClientConnections.WorkstationAddresses()];
        foreach (ControlPlaneHost host in controlPlane)
        {
            known.UnionWith(await host.Session.QueryAsync(ClientConnections.OutgoingQuery(context.Topology.ClientPort), cancellationToken));
        }

        return
        [
            .. ClientConnections.Unknown(seen, known).Select(c => $"{c.Address} (at {string.Join(", ", c.Members)})"),
            .. servers.Order(StringComparer.Ordinal),
        ];
    }

    // The module never copies a key from a host. It only reports where the key is.
    private async Task RequireKeyAsync(CancellationToken cancellationToken)
    {
        if (request.IsRollback && !_rotation.HasOldKey)
        {
            await ForEachAsync(
                async (_, session, token) =>
                {
                    if (await _oldKey.IsKeptAsync(session, token))
                    {
                        context.Events.Warning($"The rollback needs the old CA's key. {session.HostName} has a copy at {_oldKey.Path}.");
                    }
                },
                cancellationToken);
        }

        _rotation.RequireKey(context.Topology);
    }

    private void Enter(EtcdCaRotationPhase pass)
    {
        _rotation.Enter(pass, context.Topology);
        context.Etcd.ReloadCredentials();
    }

    private Task<IReadOnlyList<MemberRenewal>> ObserveCertificatesAsync(CancellationToken cancellationToken)
        => _renewal.ObserveAsync(context.Topology.Members, KubeadmCertificates.LeafNames, null, cancellationToken, mustSign: false);

    private async Task RequireKnownCasAsync(ControlPlaneHost host, CancellationToken cancellationToken)
    {
        if (!await _files.TrustsOnlyKnownCasAsync(host.Session, _files.ApiServerCaPath, cancellationToken))
        {
            throw new EtcdHostException(EtcdError.ClientCaMismatch, host.Name, _files.ApiServerCaPath);
        }
    }

    // Returns, by member name, the certificates that the target CA did not sign or that etcd does not serve yet.
    private ILookup<string, string> OutdatedCertificates(IReadOnlyList<MemberRenewal> found)
    {
        string signer = CertificateDocument.TryRead(_rotation.TargetPem, out _)!.Sha256;
        return found.SelectMany(m => m.Files, (m, file) => (m.Member.Name, File: file))
            .Where(f => f.File.CaSha256 != signer || f.File.Findings.Any(x => x.State == EtcdCertificateState.ServedMismatch))
            .ToLookup(f => f.Name, f => f.File.Name);
    }

    private async Task RequireKnownCasAsync(EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        if (!await _files.TrustsOnlyKnownCasAsync(session, _files.MemberCaPath, cancellationToken))
        {
            throw new EtcdHostException(EtcdError.HostCaMismatch, session.HostName, _files.MemberCaPath) { Subject = member };
        }
    }

    private RotationVerifier Verifier(EtcdCaRotationPhase pass) => new(context, pass, _rotation);

    // Reports the results in the order of the topology's members.
    private void Report(IReadOnlyCollection<EtcdCaRotationResult> done)
        => context.Topology.Members.SelectMany(m => done.Where(row => row.Member == m)).ToList().ForEach(context.Events.Detail);

    private EtcdCaRotationResult Row(
        EtcdCaRotationPhase pass, HostSession session, EtcdMember member, IReadOnlyList<EtcdStepResult> steps,
        IReadOnlyList<EtcdCaProbe> probes) => new()
        {
            Topology = context.Topology,
            Member = member,
            StagingPath = context.StagingPath,
            HostName = session.HostName,
            Phase = pass,
            Status = ChangeSummary.Of(steps),
            Steps = steps,
            Probes = probes,
            Duration = session.Elapsed,
        };

    private Task ForEachAsync(Func<EtcdMember, HostSession, CancellationToken, Task> work, CancellationToken cancellationToken)
        => context.OnHostsAsync(context.Topology.Members, work, cancellationToken);
}
