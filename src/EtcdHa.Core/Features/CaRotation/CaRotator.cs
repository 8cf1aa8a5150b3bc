using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// The actions of <see cref="CaRotationProcedure"/>. Each action skips work that is already done, which it finds by reading the staging
/// folder and by testing which CAs the members trust.
/// </summary>
internal sealed class CaRotator(ClusterContext context, RotationRequest request, QuorumGuard quorumGuard) : IAsyncDisposable
{
    private static readonly TimeSpan HealthyTimeout = TimeSpan.FromSeconds(30);

    // How long to retry the test of which CAs a healthy member trusts.
    private static readonly TimeSpan VerificationTimeout = TimeSpan.FromSeconds(15);

    private readonly StagingFolder _folder = context.Staging;
    private readonly StagedRotation _rotation = new(context.Staging, request.IsRollback);
    private readonly OldCaKey _oldKey = new(context.Topology);
    private readonly RotationFiles _files = new(context.Topology, context.Staging, new(context.Staging, request.IsRollback), context.Log);
    private readonly CertificateRenewal _renewal = new(context);

    public string MemberCaPath => _files.MemberCaPath;

    public string ApiServerCaPath => _files.ApiServerCaPath;

    public string OldKeyPath => _oldKey.Path;

    // The old certificates would stay valid under a renewed CA, but many CAs end them on the day on which the old CA expires.
    private bool ReissuesValid => _rotation.IsRenewal && !request.IsRollback;

    private RotationInspector Inspector => field ??= new(context, request, _rotation);

    /// <inheritdoc cref="RotationInspector.ObserveAsync"/>
    public Task<RotationState> ObserveAsync(CancellationToken cancellationToken) => Inspector.ObserveAsync(cancellationToken);

    /// <summary>Waits for the cluster to be healthy, for example after an election. Throws if a problem remains.</summary>
    public async Task RequireHealthyAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await context.StartPoll(HealthyTimeout).UntilAsync(
            () => quorumGuard.ObserveAsync(context.Topology.Members, cancellationToken),
            now => now.Quorum.Problems.Count == 0 || now.Hosts.Values.Any(host => host is { Stopped: not null, MayRun: false }),
            cancellationToken);
        if (view.Quorum.Problems is { Count: > 0 } problems)
        {
            throw new EtcdClusterException(EtcdError.CaRotationClusterUnhealthy, context.Topology, string.Join("; ", problems));
        }
    }

    /// <summary>Throws if a host trusts an unknown CA, or if its certificates could not be reissued and verified.</summary>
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
            if (!state.IsLockedOut)
            {
                await RequireReachesMembersAsync(host, cancellationToken);
            }
        }
    }

    /// <summary>The rotation would lock out unknown clients.</summary>
    /// <exception cref="EtcdClusterException"><c>UnknownClientsConnected</c>.</exception>
    public void RequireKnown(IReadOnlyList<string> unknownClients)
    {
        if (unknownClients.Count > 0)
        {
            throw new EtcdClusterException(EtcdError.UnknownClientsConnected, context.Topology, string.Join(", ", unknownClients));
        }
    }

    /// <summary>Requires members that trust both CAs, and no unknown client.</summary>
    /// <exception cref="EtcdHaException"><c>UnknownClientsConnected</c>, <c>CaVerificationFailed</c>.</exception>
    public async Task RequireReadyToSignAsync(RotationState state, CancellationToken cancellationToken)
    {
        _rotation.AdoptCaKey();

        // Unknown clients have certificates from the old CA, so they keep their access in a rollback unless that CA was removed.
        if (!request.IsRollback || state.WasOldCaRemoved)
        {
            RequireKnown(await Inspector.UnknownClientsAsync(state.ControlPlane, cancellationToken));
        }

        if (state.IsBeforeSigning)
        {
            RotationVerifier verification = Verifier(EtcdCaRotationPhase.TrustBoth);
            await ForEachAsync((member, _, token) => verification.RequireAsync(member, TimeSpan.Zero, token), cancellationToken);
        }
    }

    /// <summary>Requires that all members use certificates from the target CA, and that no unknown client is connected.</summary>
    /// <exception cref="EtcdClusterException"><c>UnknownClientsConnected</c>, <c>CaVerificationFailed</c>.</exception>
    public async Task RequireReadyToRemoveCaAsync(RotationState state, CancellationToken cancellationToken)
    {
        RequireKnown(await Inspector.UnknownClientsAsync(state.ControlPlane, cancellationToken));
        if (OutdatedCertificates(await ObserveCertificatesAsync(cancellationToken)).FirstOrDefault() is { } old)
        {
            string why = $"{string.Join(", ", old)}: not signed by the target CA, or not served by etcd yet";
            throw new EtcdClusterException(EtcdError.CaVerificationFailed, old.Key, why);
        }
    }

    /// <summary>Copies the CAs that most hosts trust to the staging folder. The rotation does not need the CA's key.</summary>
    public async Task FetchCaAsync(CancellationToken cancellationToken)
    {
        var trusted = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await ForEachAsync(
            async (member, session, token) => trusted[member.Name] = await RotationFiles.ReadAsync(session, _files.MemberCaPath, token),
            cancellationToken);
        IReadOnlyList<EtcdMember> members = context.Topology.Members;
        string cas = string.Concat(members.SelectMany(CasOf).Distinct()
            .Where(ca => MostHosts.Say(members, m => CasOf(m).Contains(ca), members.Count) is { IsMajority: true, Value: true }));
        if (cas.Length > 0)
        {
            context.Events.Warning(
                $"The staging folder {context.StagingPath} has no CA, so the CA certificate was copied from the hosts. The CA rotation can "
                + "continue without the old CA's private key. The members' current certificates stay valid until they expire.");
            _folder.Files.WriteText(_folder.CaCertificatePath, cas);
        }

        IEnumerable<string> CasOf(EtcdMember m) => Pem.Certificates(trusted[m.Name]).Select(der => Pem.Write(Pem.Certificate, der));
    }

    public Task RecordAsync(CancellationToken cancellationToken)
        => new RotationRecord(context.StagingPath, context.Run.Identity.Owner).BeginAsync(context.Hosts, cancellationToken);

    public async Task EndRecordUnlessBegunAsync(CancellationToken cancellationToken)
    {
        if (_rotation.CurrentPhase is null)
        {
            await OperationRecord.EndAsync(context.Hosts, OperationKind.CaRotation, cancellationToken);
        }
    }

    public Task CreateCaAsync(CancellationToken cancellationToken) => _rotation.BeginAsync(
        context.Topology with { EncryptionAlgorithm = request.KeyAlgorithm ?? context.Topology.EncryptionAlgorithm },
        context.Clock.GetUtcNow(), cancellationToken, request.NewCa);

    /// <summary>
    /// Places the CA file for the rotation phase, and restarts each member, because etcd reads that file only at startup. Skips a member
    /// that an interrupted run has already restarted.
    /// </summary>
    /// <param name="areCutOff">Whether the members reject all clients. If so, they are all restarted at once.</param>
    public async Task TrustAsync(EtcdCaRotationPhase phase, bool areCutOff, CancellationToken cancellationToken)
    {
        await ForEachAsync(RequireKnownCasAsync, cancellationToken);
        Enter(phase);
        RotationVerifier verification = Verifier(phase);
        var done = new ConcurrentBag<EtcdCaRotationResult>();
        await ForEachAsync(
            async (member, session, token) =>
            {
                (_, IReadOnlyList<ItemChange> changes) = await _files.CompareAsync(member, session, token);
                (IReadOnlyList<EtcdCaProbe> seen, string? failure) = await verification.TryAsync(member, token);
                bool hasRead = verification.CanProbeBothCas
                    || !await session.QueryAsync(ProcessStart.IsEtcdOlderThan(_files.MemberCaPath, context.Topology), token);
                if (failure is null && hasRead && changes.All(c => c.Change == EtcdChange.Unchanged))
                {
                    done.Add(Row(phase, session, member, [.. changes.Select(c => c.ToResult())], seen));
                }
            },
            cancellationToken);
        Report(done);
        if (context.Topology.Members.Except(done.Select(row => row.Member)).ToArray() is { Length: > 0 } pending)
        {
            await context.RollAsync(quorumGuard, pending, RestartAsync, cancellationToken, areCutOff);
        }

        async Task RestartAsync(EtcdMember member, CancellationToken token)
        {
            context.Events.Progress(member, "Writing the CA file and restarting etcd");
            HostSession session = await context.Hosts.OpenAsync(member, token);
            EtcdStepResult[] placed = await _files.PlaceAsync(member, session, token);
            EtcdMemberRestart restart = await MemberRestart.RunAsync(quorumGuard, session, context.Topology, member, token);
            IReadOnlyList<EtcdCaProbe> seen = await verification.RequireAsync(member, VerificationTimeout, token);
            context.Events.Verbose($"{member}: trusts the expected CAs");
            context.Events.Detail(Row(phase, session, member, [.. placed, .. restart.Steps], seen));
        }
    }

    /// <summary>
    /// Copies the CA file to each control plane host, with a client certificate if the host needs one, and verifies that the host can
    /// query every member.
    /// </summary>
    public async Task CopyToControlPlaneAsync(RotationState state, CancellationToken cancellationToken)
    {
        // The members already trust the target CA, so the outgoing CA's key is never needed.
        var requirement = new ClientRequirement
        {
            SignersPem = _rotation.CurrentPhase == EtcdCaRotationPhase.TrustBoth ? null : _rotation.TargetPem,
            Issuer = _rotation.Target,
            ReplacesOwn = ReissuesValid && _rotation.CurrentPhase == EtcdCaRotationPhase.Reissue,
        };
        foreach (ControlPlaneHost host in state.ControlPlane)
        {
            await RequireKnownCasAsync(host, cancellationToken);
            await host.RequireOwnAsync(context.Topology, cancellationToken);
            await host.Client.ReplaceCaAsync(host.Member, requirement, cancellationToken);
        }
    }

    public Task KeepOldKeyAsync(CancellationToken cancellationToken)
        => ForEachAsync((_, session, token) => _oldKey.KeepAsync(session, token), cancellationToken);

    /// <summary>Places the CA files of the rotation phase on the members' hosts. Does not restart etcd.</summary>
    public Task PlaceCaAsync(EtcdCaRotationPhase phase, CancellationToken cancellationToken)
    {
        Enter(phase);
        return ForEachAsync(_files.PlaceAsync, cancellationToken);
    }

    /// <summary>Reissues the members' certificates with the target CA, and verifies every member.</summary>
    public async Task ReissueAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<MemberRenewal> found = await ObserveCertificatesAsync(cancellationToken);
        ILookup<string, string> old = ReissuesValid
            ? found.SelectMany(m => m.Names, (m, name) => (m.Member, Name: name)).ToLookup(f => f.Member.Name, f => f.Name)
            : OutdatedCertificates(found);
        var renewed = new List<EtcdCertificateRenewal>();
        await _renewal.RenewAllAsync(
            [.. found.Where(m => old.Contains(m.Member.Name)).Select(m => m with { Names = [.. old[m.Member.Name]] })],
            renewed.Add, cancellationToken);
        RotationVerifier verification = Verifier(EtcdCaRotationPhase.Reissue);
        var done = new ConcurrentBag<EtcdCaRotationResult>();
        await ForEachAsync(
            async (member, session, token) =>
            {
                EtcdStepResult[] steps = [.. renewed.Where(r => r.Member == member).Select(r => StepOf(r, request))];
                IReadOnlyList<EtcdCaProbe> seen = await verification.RequireAsync(member, VerificationTimeout, token);
                done.Add(Row(EtcdCaRotationPhase.Reissue, session, member, steps, seen));
            },
            cancellationToken);
        Report(done);
    }

    public static EtcdStepResult StepOf(EtcdCertificateRenewal renewal, RotationRequest rotation) => new()
    {
        Action = "Renew certificate",
        Target = renewal.Path,
        Change = renewal.Status,
        Reason = $"signed by {rotation.OutgoingCaText}",
    };

    /// <summary>
    /// Replaces the CA and all its certificates on the hosts. They can be verified only after the members have restarted.
    /// </summary>
    public async Task ReplaceAllAsync(CancellationToken cancellationToken)
    {
        _rotation.RecordLockout();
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

        // This must be last. Without the staged files, a second run would start a new rotation instead of finishing this one.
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
        return Inspector.DisposeAsync();
    }

    /// <summary>Throws if the staging folder lacks the target CA's key. Reports a copy on a host, but never downloads it.</summary>
    public async Task RequireKeyAsync(CancellationToken cancellationToken)
    {
        if (request.IsRollback && !_rotation.HasOldKey)
        {
            await ForEachAsync(
                async (_, session, token) =>
                {
                    if (await _oldKey.IsKeptAsync(session, token))
                    {
                        context.Events.Warning(
                            "The rollback of the CA rotation needs the old CA's private key. "
                            + $"The host {session.HostName} has a copy at {_oldKey.Path}.");
                    }
                },
                cancellationToken);
        }

        _rotation.RequireKey(context.Topology);
    }

    // Each copy to the control plane ends with this test, and the first copy follows the restart of the members.
    private async Task RequireReachesMembersAsync(ControlPlaneHost host, CancellationToken cancellationToken)
    {
        StagedClient client;
        try
        {
            client = await host.Client.ChooseAsync(host.Member, new(), cancellationToken);
        }
        catch (EtcdCertificateException e) when (e.Id == EtcdError.CaKeyMissing)
        {
            // Only the new CA can give this host a valid certificate, so the rotation must not be refused.
            context.Events.Warning(
                $"{host.Name}: the connection to the members was not tested, because the host has no valid certificate.");
            return;
        }

        // A member that is down has its own error.
        IReadOnlyList<EtcdEndpointHealth> direct = await context.Etcd.CheckAsync(context.Topology, cancellationToken);
        IReadOnlyList<EtcdEndpointHealth> answers = await host.Client.QueryAsync(client, cancellationToken);
        EtcdEndpointHealth[] cutOff = [.. answers.Where(a => !a.Healthy && direct.Any(d => d.Healthy && d.Member == a.Member))];
        if (cutOff.Length > 0)
        {
            string why = ApiServerUpdate.DescribeUnusableMembers(cutOff);
            throw new EtcdHostException(EtcdError.ApiServerEndpointCheckFailed, host.Name, why) { Subject = host.Name };
        }
    }

    private void Enter(EtcdCaRotationPhase phase)
    {
        _rotation.Enter(phase, context.Topology);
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

    // Returns, by member name, the certificates that the target CA did not sign, or that etcd does not present yet.
    private ILookup<string, string> OutdatedCertificates(IReadOnlyList<MemberRenewal> found)
    {
        string signer = CertificateDocument.TryRead(_rotation.TargetPem, out _)!.Sha256;
        return found.SelectMany(m => m.Files, (m, file) => (m.Member.Name, File: file))
            .Where(f => f.File.CaSha256 != signer || f.File.Findings.Any(x => x.State == EtcdCertificateState.ServedMismatch))
            .ToLookup(f => f.Name, f => f.File.Name);
    }

    private async Task RequireKnownCasAsync(EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        // The abandoned rotation may have reached only a few hosts.
        bool abandons = context.Guard is { Request.MayAbandonRotation: true };
        if (!abandons && !await _files.TrustsOnlyKnownCasAsync(session, _files.MemberCaPath, cancellationToken))
        {
            throw new EtcdHostException(EtcdError.HostCaMismatch, session.HostName, _files.MemberCaPath) { Subject = member };
        }
    }

    private RotationVerifier Verifier(EtcdCaRotationPhase phase) => new(context, phase, _rotation);

    // Reports in the order of the topology.
    private void Report(IReadOnlyCollection<EtcdCaRotationResult> done)
    {
        foreach (EtcdCaRotationResult result in context.Topology.Members.SelectMany(m => done.Where(row => row.Member == m)))
        {
            context.Events.Detail(result);
        }
    }

    private EtcdCaRotationResult Row(
        EtcdCaRotationPhase phase, HostSession session, EtcdMember member, IReadOnlyList<EtcdStepResult> steps,
        IReadOnlyList<EtcdCaProbe> probes) => new()
        {
            Topology = context.Topology,
            Member = member,
            StagingPath = context.StagingPath,
            HostName = session.HostName,
            Phase = phase,
            Status = ChangeSummary.Of(steps),
            Steps = steps,
            Probes = probes,
            Duration = session.Elapsed,
        };

    private Task ForEachAsync(Func<EtcdMember, HostSession, CancellationToken, Task> work, CancellationToken cancellationToken)
        => context.OnHostsAsync(context.Topology.Members, work, cancellationToken);
}
