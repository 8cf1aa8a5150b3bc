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
/// Gives a running cluster another CA without an outage, in three passes. Each does what is not done yet, by the staging folder and by what
/// the members themselves do with clients of both CAs, and is proven before the next one begins.
/// </summary>
/// <param name="renewal">Renews leaf certificates with the staging folder's CA.</param>
/// <param name="clients">The control plane's hosts.</param>
/// <param name="updated">Told of each member that a pass is done with.</param>
internal sealed class CaRotator(
    ClusterContext context, RotationRequest request, CertificateRenewal renewal, IReadOnlyList<ClientRenewal> clients,
    Action<EtcdAuthorityUpdate> updated)
{
    // The time that the cluster has to be healthy before a rotation starts.
    private static readonly TimeSpan HealthyTimeout = TimeSpan.FromSeconds(30);

    // The time that a member has, once it is healthy again, to accept and reject the expected clients.
    private static readonly TimeSpan VerificationTimeout = TimeSpan.FromSeconds(15);

    private readonly QuorumGuard _quorumGuard = context.NewQuorumGuard();
    private readonly StagingFolder _folder = new(context.StagingPath);
    private readonly StagedRotation _rotation = new(context.Staging, request.IsRollback);
    private readonly HostFailures _failures = new(context.Events);
    private readonly OldCaKey _oldKey = new(context.Topology);
    private readonly RotationFiles _files = new(
        context.Topology, context.Staging, new StagedRotation(context.Staging, request.IsRollback),
        context.Log);

    private bool _isCaExpired;

    /// <summary>Saves the data of a cluster that serves, before its rotation begins; null: nobody does.</summary>
    public Func<CancellationToken, Task>? Save { get; init; }

    /// <summary>Records a new rotation on the hosts. It runs after all checks, so a refused run leaves an earlier record as it is.</summary>
    public Func<CancellationToken, Task> Record { get; init; } = _ => Task.CompletedTask;

    /// <summary>The API servers on the control plane hosts.</summary>
    public RotationApiServers ApiServers { get; init; } = new([], TimeSpan.Zero, context.Events, context.Clock);

    // An API server must know a CA before that CA signs. During a rollback, all API servers trust the old CA unless it was dropped.
    private bool IsApiServerRestartPending
        => _rotation.Begun is null or EtcdAuthorityPass.Trust && (!request.IsRollback || _rotation.WasOldDropped);

    // An interrupted replacement of an expired CA resumes as the last pass. Its API servers may still trust only the expired CA.
    private bool IsExpiredCaBeingDropped => _rotation.Begun == EtcdAuthorityPass.Drop
        && CertificateDocument.TryRead(_rotation.OutgoingPem, out _)?.NotAfter < context.Clock.GetUtcNow();

    /// <summary>Whether these passes restart the API servers. Call <see cref="IsCaExpiredAsync"/> first.</summary>
    public bool RestartsApiServers(IEnumerable<EtcdAuthorityPass> passes)
        => _isCaExpired || IsExpiredCaBeingDropped || (passes.Contains(EtcdAuthorityPass.Leaves) && IsApiServerRestartPending);

    /// <summary>Takes passes, in order. A member that fails is told of and ends them; the next run goes on there.</summary>
    /// <returns>True when none failed.</returns>
    /// <exception cref="EtcdClusterException"><c>AuthorityNotProven</c>, <c>ClientsUnknown</c>: the next pass would cut somebody off, and
    /// was not begun.</exception>
    public async Task<bool> RunAsync(IEnumerable<EtcdAuthorityPass> passes, CancellationToken cancellationToken)
    {
        foreach ((string doing, Func<CancellationToken, Task> doAsync) in _isCaExpired ? PhasesAfterEnd : passes.SelectMany(PhasesOf))
        {
            context.Events.Progress(null, doing);
            await doAsync(cancellationToken);
            if (_failures.Count > 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether the CA that goes has ended and no member serves any more. Then there is nothing that passes could keep up: all
    /// members are given another CA at once, and restart together.</summary>
    public async Task<bool> IsCaExpiredAsync(CancellationToken cancellationToken)
    {
        if (request.IsRollback || (await context.Etcd.CheckAsync(context.Topology, cancellationToken)).Any(row => row.HasQuorum == true))
        {
            return false;
        }

        // By the hosts' clocks: were it this machine's that is wrong, all would be well.
        var ended = new ConcurrentBag<bool>();
        await ForEachAsync(async (_, session, token) => ended.Add(await _files.HasExpiredAsync(session, token)), cancellationToken);
        return _isCaExpired = ended.Count == context.Topology.Members.Count && ended.All(has => has);
    }

    /// <summary>Who is connected to the members and neither one of them nor known, with the members' names.</summary>
    public async Task<IReadOnlyList<string>> UnknownClientsAsync(CancellationToken cancellationToken)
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
                    // A member asks itself, and others on their peer port only.
                    if (!client.Equals(own))
                    {
                        seen.Add((member.Name, client));
                    }
                }

                // One beside a member reaches it from the member's own address.
                if (!request.KnownClients.Contains(own) && clients.All(c => c.Session.HostName != session.HostName)
                    && answer.Of(apiServer))
                {
                    servers.Add($"the API server on {session.HostName}");
                }
            },
            cancellationToken);
        HashSet<IPAddress> known = [.. request.KnownClients, .. ClientConnections.OwnAddresses()];
        foreach (ClientRenewal client in clients)
        {
            known.UnionWith(await client.Session.QueryAsync(ClientConnections.OwnQuery(context.Topology.ClientPort), cancellationToken));
        }

        return
        [
            .. ClientConnections.Unknown(seen, known).Select(c => $"{c.Address} (at {string.Join(", ", c.Members)})"),
            .. servers.Order(StringComparer.Ordinal),
        ];
    }

    private (string Doing, Func<CancellationToken, Task> DoAsync)[] PhasesAfterEnd =>
    [
        ("Making a new CA", MakeAsync),
        ("Placing the new CA and its certificates", ReplaceAsync),
        ("Restarting all members together", token => TrustAsync(EtcdAuthorityPass.Drop, token)),
        ("Waiting for the members", RequireHealthyAsync),
        ("Bringing the new CA to the control plane", CopyToControlPlaneAsync),
        ("Restarting the API servers", token => ApiServers.RestartAsync(_files.OfApiServer, token)),
        ("Comparing the members' data", CompareDataAsync),
        ("Deleting the old CA's key", ForgetAsync),
    ];

    private (string Doing, Func<CancellationToken, Task> DoAsync)[] PhasesOf(EtcdAuthorityPass pass) => pass switch
    {
        EtcdAuthorityPass.Trust =>
        [
            ("Making a new CA", MakeAsync),
            ("Letting the members trust both CAs", token => TrustAsync(pass, token)),
            ("Bringing both CAs to the control plane", CopyToControlPlaneAsync),
        ],
        EtcdAuthorityPass.Leaves =>
        [
            ("Looking for the key of the CA that is to sign", RequireKeyAsync),
            ("Looking for clients that nobody named", token => RequireKnownClientsAsync(pass, token)),
            ("Dialling every member as a client of each CA", RequireTrustAsync),
            ("Bringing both CAs to the control plane", CopyBothCasToControlPlaneAsync),
            ("Restarting the API servers", RestartApiServersAsync),
            ("Keeping the old CA's key for the way back", KeepOldKeyAsync),
            ("Signing with the new CA", SignAsync),
            ("Renewing the members' certificates", RenewAsync),
            ("Renewing the API servers' client", CopyToControlPlaneAsync),
        ],
        _ =>
        [
            ("Looking for clients that nobody named", token => RequireKnownClientsAsync(pass, token)),
            ("Looking for certificates of the old CA", RequireNewLeavesAsync),
            ("Renewing the API servers' client", CopyToControlPlaneAsync),
            ("Letting the members trust the new CA alone", token => TrustAsync(pass, token)),
            ("Bringing the new CA to the control plane", CopyToControlPlaneAsync),
            ("Checking the API servers", RestartAfterExpiryAsync),
            ("Comparing the members' data", CompareDataAsync),
            ("Deleting the old CA's key", ForgetAsync),
        ],
    };

    private Task RestartAfterExpiryAsync(CancellationToken cancellationToken)
        => IsExpiredCaBeingDropped ? ApiServers.RestartAsync(_files.OfApiServer, cancellationToken) : Task.CompletedTask;

    private async Task MakeAsync(CancellationToken cancellationToken)
    {
        if (_rotation.Begun is not null)
        {
            return;
        }

        if (!_isCaExpired)
        {
            await RequireHealthyAsync(cancellationToken);
        }

        if (!_folder.Files.Exists(_folder.CaCertificatePath))
        {
            await AdoptAsync(cancellationToken);
        }

        // Refuses members whose certificates could not be renewed later.
        await (_isCaExpired ? ForEachAsync(RequireOwnCaAsync, cancellationToken) : ObserveAsync(cancellationToken));
        if (_failures.Count > 0)
        {
            return;
        }

        if (!_isCaExpired && Save is not null)
        {
            await Save(cancellationToken);
        }

        EtcdTopology desired = context.Topology with { KeyAlgorithm = request.KeyAlgorithm ?? context.Topology.KeyAlgorithm };
        await Record(cancellationToken);
        await _rotation.BeginAsync(desired, context.Clock.GetUtcNow(), cancellationToken);
    }

    // Nobody gets through to the members: what is new is proven once they are restarted.
    private async Task ReplaceAsync(CancellationToken cancellationToken)
    {
        _rotation.Enter(EtcdAuthorityPass.Drop, context.Topology);
        await ForEachAsync(_files.PlaceAsync, cancellationToken);
        IReadOnlyList<MemberRenewal> found = _failures.Count == 0 ? await ObserveAsync(cancellationToken) : [];
        if (_failures.Count == 0)
        {
            await ForEachAsync(
                (member, _, token) => renewal.ReplaceAsync(found.First(m => m.Member == member), token), cancellationToken);
        }
    }

    // A cluster that is mended and changed at once leaves nobody knowing what went wrong.
    private async Task RequireHealthyAsync(CancellationToken cancellationToken)
    {
        // An election or a busy member is no reason to refuse.
        ClusterView view = await context.StartPoll(HealthyTimeout).UntilAsync(
            () => _quorumGuard.ObserveAsync([], cancellationToken), now => now.Quorum.Problems.Count == 0, cancellationToken);
        if (view.Quorum.Problems is { Count: > 0 } problems)
        {
            throw new EtcdClusterException(
                EtcdError.ClusterNotRight, context.Topology, string.Join("; ", problems))
            { Subject = context.Topology };
        }
    }

    // Nobody needs the key of a CA that goes.
    private async Task AdoptAsync(CancellationToken cancellationToken)
    {
        var trusted = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await ForEachAsync(
            async (member, session, token) => trusted[member.Name] = await RotationFiles.ReadAsync(session, _files.OfMember, token),
            cancellationToken);
        string cas = string.Concat(context.Topology.Members.SelectMany(m => Pem.Certificates(trusted.GetValueOrDefault(m.Name, "")))
            .Select(der => Pem.Write(Pem.Certificate, der)).Distinct());
        if (_failures.Count == 0 && cas.Length > 0)
        {
            context.Events.Warning(
                $"The staging folder {context.StagingPath} has no CA. The members' certificates go on working without it until they "
                + "end; the CA's certificate was taken from the hosts, and its key is not needed for a new CA to take its place.");
            _folder.Files.WriteText(_folder.CaCertificatePath, cas);
        }
    }

    // Only an etcd that started with a file of CAs trusts them: who does already, by an earlier run, is not restarted.
    private async Task TrustAsync(EtcdAuthorityPass pass, CancellationToken cancellationToken)
    {
        await ForEachAsync(RequireOwnCaAsync, cancellationToken);
        if (_failures.Count > 0)
        {
            return;
        }

        _rotation.Enter(pass, context.Topology);
        context.Etcd.ReloadCredentials();
        using RotationVerifier verification = Verifier(pass);
        var open = new ConcurrentBag<EtcdMember>();
        var done = new ConcurrentBag<EtcdAuthorityUpdate>();
        await ForEachAsync(
            async (member, session, token) =>
            {
                (_, IReadOnlyList<StepChange> changes) = await _files.CompareAsync(member, session, token);
                (IReadOnlyList<EtcdAuthorityProbe> seen, string? wrong) = await verification.TryAsync(member, token);
                bool hasRead = verification.CanProbeBothCas
                    || !await session.QueryAsync(ProcessStart.IsBeforeChangeOf(ProcessStart.Etcd, _files.OfMember), token);
                if (wrong is null && hasRead && changes.All(c => c.Change == EtcdChange.Unchanged))
                {
                    done.Add(Row(pass, session, member, [.. changes.Select(c => c.ToResult())], seen));
                }
                else
                {
                    open.Add(member);
                }
            },
            cancellationToken);
        Report(done);
        if (_failures.Count > 0 || open.IsEmpty)
        {
            return;
        }

        await _quorumGuard.RollAsync(
            [.. context.Topology.Members.Where(open.Contains)],
            async (member, token) =>
            {
                context.Events.Progress(member, "Placing the CA and restarting etcd");
                HostSession session = await context.Hosts.OpenAsync(member, token);
                EtcdStepResult[] placed = await _files.PlaceAsync(member, session, token);
                EtcdMemberRestart restart = await MemberRestart.RunAsync(_quorumGuard, session, context.Topology, member, token);
                IReadOnlyList<EtcdAuthorityProbe> seen = await verification.RequireAsync(member, VerificationTimeout, token);
                updated(Row(pass, session, member, [.. placed, .. restart.Steps], seen));
            },
            _failures.Events.HostFailed,
            (member, failed)
                => _failures.Events.HostFailed(member, new EtcdClusterException(EtcdError.MemberNotDisturbed, member, failed.Name)),
            cancellationToken, areCutOff: _isCaExpired);
    }

    // A key leaves its host only by the operator's hand.
    private async Task RequireKeyAsync(CancellationToken cancellationToken)
    {
        if (_rotation.Begun != EtcdAuthorityPass.Trust)
        {
            return;
        }

        if (request.IsRollback && !_rotation.HasOldKey)
        {
            await ForEachAsync(
                async (_, session, token) =>
                {
                    if (await _oldKey.IsKeptAsync(session, token))
                    {
                        context.Events.Warning($"{session.HostName} has the old CA's key, which the way back needs, as {_oldKey.Path}.");
                    }
                },
                cancellationToken);
        }

        _rotation.RequireKey(context.Topology);
    }

    // Once the second pass is begun, the key that a host has may be the new one.
    private Task KeepOldKeyAsync(CancellationToken cancellationToken) => _rotation is { Begun: EtcdAuthorityPass.Trust, HasOldKey: false }
        ? ForEachAsync((_, session, token) => _oldKey.KeepAsync(session, token), cancellationToken)
        : Task.CompletedTask;

    // Who was left out of the first pass gets both now and must be restarted for them.
    private Task CopyBothCasToControlPlaneAsync(CancellationToken cancellationToken)
        => _rotation.Begun == EtcdAuthorityPass.Trust ? CopyToControlPlaneAsync(cancellationToken) : Task.CompletedTask;

    // Whoever runs with the CA that signs now has seen the first pass through.
    private async Task RequireTrustAsync(CancellationToken cancellationToken)
    {
        if (_rotation.Begun == EtcdAuthorityPass.Trust)
        {
            using RotationVerifier verification = Verifier(EtcdAuthorityPass.Trust);
            await ForEachAsync((member, _, token) => verification.RequireAsync(member, TimeSpan.Zero, token), cancellationToken);
        }
    }

    private Task RestartApiServersAsync(CancellationToken cancellationToken)
        => IsApiServerRestartPending ? ApiServers.RestartAsync(_files.OfApiServer, cancellationToken) : Task.CompletedTask;

    // The API server's client certificate comes with the CA; every member is asked from there.
    private async Task CopyToControlPlaneAsync(CancellationToken cancellationToken)
    {
        foreach (ClientRenewal client in clients)
        {
            string host = client.Session.HostName;
            if (!await _files.AreOwnAsync(client.Session, _files.OfApiServer, cancellationToken))
            {
                throw new EtcdHostException(EtcdError.ClientAuthorityDiffers, host, _files.OfApiServer) { Subject = host };
            }

            // A member's host has the client certificate that was made for it; elsewhere the first one's is as good.
            EtcdMember member = context.Topology.Members.FirstOrDefault(m => context.Hosts.NameOf(m) == host)
                ?? context.Topology.Members[0];
            (_, IReadOnlyList<EtcdEndpointHealth> answers) =
                await client.RenewAsync(member, cancellationToken, replaceAuthority: true);
            client.RequireServed(answers);
        }
    }

    // A host that has the CA's key gets the new one. For etcd the order of the CAs means nothing.
    private async Task SignAsync(CancellationToken cancellationToken)
    {
        _rotation.Enter(EtcdAuthorityPass.Leaves, context.Topology);
        context.Etcd.ReloadCredentials();
        await ForEachAsync(_files.PlaceAsync, cancellationToken);
    }

    private async Task RenewAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<MemberRenewal> found = await ObserveAsync(cancellationToken);
        if (_failures.Count > 0)
        {
            return;
        }

        ILookup<string, string> old = OldLeaves(found);
        var renewed = new List<EtcdCertificateRenewal>();
        await renewal.RenewAllAsync(
            [.. found.Where(m => old.Contains(m.Member.Name)).Select(m => m with { Names = [.. old[m.Member.Name]] })],
            renewed.Add, _failures.Events, cancellationToken);
        using RotationVerifier verification = Verifier(EtcdAuthorityPass.Leaves);
        var done = new ConcurrentBag<EtcdAuthorityUpdate>();
        await ForEachAsync(
            async (member, session, token) =>
            {
                if (_failures.Has(member))
                {
                    return;
                }

                EtcdStepResult[] steps =
                [
                    .. renewed.Where(r => r.Member == member).Select(r => new EtcdStepResult
                    {
                        Action = "Renew certificate", Target = r.Path, Change = r.Status, Reason = "signed by the old CA",
                    }),
                ];
                IReadOnlyList<EtcdAuthorityProbe> seen = await verification.RequireAsync(member, VerificationTimeout, token);
                done.Add(Row(EtcdAuthorityPass.Leaves, session, member, steps, seen));
            },
            cancellationToken);
        Report(done);
    }

    // In the second pass whoever trusts the old CA alone turns away from the members, in the third they from whoever has its certificate.
    // On the way back all have what they need until the new CA is dropped, unless the old one was before.
    private async Task RequireKnownClientsAsync(EtcdAuthorityPass pass, CancellationToken cancellationToken)
    {
        bool mayCutOff = !request.IsRollback || pass == EtcdAuthorityPass.Drop || _rotation.WasOldDropped;
        if (mayCutOff && await UnknownClientsAsync(cancellationToken) is [_, ..] unknown)
        {
            throw new EtcdClusterException(EtcdError.ClientsUnknown, context.Topology, string.Join(", ", unknown));
        }
    }

    private async Task RequireNewLeavesAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<MemberRenewal> found = await ObserveAsync(cancellationToken);
        if (OldLeaves(found).FirstOrDefault() is { } old)
        {
            string why = $"{string.Join(", ", old)}: not signed by the CA that stays, or not served";
            throw new EtcdClusterException(EtcdError.AuthorityNotProven, old.Key, why);
        }
    }

    private Task<IReadOnlyList<MemberRenewal>> ObserveAsync(CancellationToken cancellationToken) => renewal.ObserveAsync(
        context.Topology.Members, KubeadmCertificates.LeafNames, null, _failures.Events, cancellationToken, mustSign: false);

    private async Task CompareDataAsync(CancellationToken cancellationToken) => await DataComparison.CheckOfOneVersionAsync(
        context.Etcd, await _quorumGuard.ObserveAsync([], cancellationToken), context.Events.Warning, cancellationToken);

    private async Task ForgetAsync(CancellationToken cancellationToken)
    {
        await ForEachAsync((_, session, token) => _oldKey.DeleteAsync(session, token), cancellationToken);
        if (_failures.Count == 0)
        {
            _rotation.Forget();
        }
    }

    // By member; what a process serves counts, too.
    private ILookup<string, string> OldLeaves(IReadOnlyList<MemberRenewal> found)
    {
        string signer = CertificateDocument.TryRead(_rotation.TargetPem, out _)!.Sha256;
        return found.SelectMany(m => m.Files, (m, file) => (m.Member.Name, File: file))
            .Where(f => f.File.AuthoritySha256 != signer || f.File.Findings.Any(x => x.State == EtcdCertificateState.ServedDiffers))
            .ToLookup(f => f.Name, f => f.File.Name);
    }

    private async Task RequireOwnCaAsync(EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        if (!await _files.AreOwnAsync(session, _files.OfMember, cancellationToken))
        {
            throw new EtcdHostException(EtcdError.HostAuthorityDiffers, session.HostName, _files.OfMember) { Subject = member };
        }
    }

    private RotationVerifier Verifier(EtcdAuthorityPass pass) => new(context, pass, _rotation);

    // In the topology's order.
    private void Report(IReadOnlyCollection<EtcdAuthorityUpdate> done)
        => context.Topology.Members.SelectMany(m => done.Where(row => row.Member == m)).ToList().ForEach(updated);

    private EtcdAuthorityUpdate Row(
        EtcdAuthorityPass pass, HostSession session, EtcdMember member, IReadOnlyList<EtcdStepResult> steps,
        IReadOnlyList<EtcdAuthorityProbe> probes) => new()
        {
            Topology = context.Topology,
            Member = member,
            StagingPath = context.StagingPath,
            HostName = session.HostName,
            Pass = pass,
            Status = ChangeSummary.Of(steps),
            Steps = steps,
            Probes = probes,
            Duration = session.Elapsed,
        };

    private Task ForEachAsync(Func<EtcdMember, HostSession, CancellationToken, Task> work, CancellationToken cancellationToken)
        => context.With(_failures.Events).ForEachHostAsync(
            context.Topology.Members,
            async (member, token) => await work(member, await context.Hosts.OpenAsync(member, token), token), cancellationToken);
}
