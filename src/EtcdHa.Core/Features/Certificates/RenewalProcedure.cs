using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>The operator's options for a certificate renewal.</summary>
/// <param name="Names">The certificates to renew. Each name is a kubeadm file name without its extension, such as
/// <c>etcd/server</c>.</param>
internal sealed record RenewalRequest(IReadOnlyList<EtcdMember> Members, IReadOnlyCollection<string> Names)
{
    /// <summary>Renew only certificates that are invalid or expire within this time; null to renew regardless of expiry.</summary>
    public TimeSpan? Within { get; init; }

    public IReadOnlyList<string> AddedSans { get; init; } = [];

    /// <summary>The algorithm of the new keys, or null to keep the topology's algorithm.</summary>
    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }

    public bool ChangesTopology => KeyAlgorithm is not null || AddedSans.Count > 0;

    public EtcdMember[] MembersOf(EtcdTopology topology) => [.. topology.Members.Where(m => Members.Any(chosen => chosen.Name == m.Name))];

    public EtcdTopology ApplyTo(EtcdTopology topology)
    {
        if (KeyAlgorithm is { } algorithm)
        {
            topology = topology.WithKeyAlgorithm(algorithm);
        }

        return AddedSans.Count == 0 ? topology : topology.WithSans(MembersOf(topology), [.. AddedSans]);
    }
}

/// <summary>The observed state of the cluster, from which a certificate renewal is planned.</summary>
/// <param name="Members">The members that have certificates to renew.</param>
/// <param name="ControlPlane">The control plane hosts whose client certificate is to be renewed.</param>
/// <param name="LeftOut">The control plane hosts that could not be inspected.</param>
internal sealed record RenewalState(
    IReadOnlyList<MemberRenewal> Members, IReadOnlyList<ControlPlaneHost> ControlPlane, IReadOnlyList<Failure> LeftOut);

/// <summary>
/// Renews the leaf certificates of a running cluster and of its API servers, without a restart. This folder also inspects the certificates
/// that the members have on disk and present in TLS handshakes.
/// </summary>
internal sealed class RenewalProcedure : Procedure<RenewalState>
{
    private const string ClientName = KubeadmCertificates.ApiServerClientName;

    private readonly RenewalRequest _request;
    private readonly EtcdTopology _desired;
    private readonly CertificateRenewal _renewal;
    private readonly ControlPlaneHosts _controlPlane;

    /// <exception cref="EtcdTopologyException"><c>KeyAlgorithmIsClusterWide</c>: a new key algorithm requires the renewal of all
    /// certificates of all members.</exception>
    public RenewalProcedure(ClusterContext context, RenewalRequest request)
        : base(context)
    {
        bool isAll = request.Members.Count == Topology.Members.Count && request.Within is null
            && !KubeadmCertificates.LeafNames.Except(request.Names).Any();
        if (request.KeyAlgorithm is { } algorithm && !isAll)
        {
            throw new EtcdTopologyException(EtcdError.KeyAlgorithmIsClusterWide, algorithm.KubeadmName()) { Subject = algorithm };
        }

        if (request.Within >= Topology.CertificateValidityPeriod)
        {
            context.Events.Warning(
                $"The topology's certificateValidityPeriod ({Topology.CertificateValidityPeriod.TotalDays:0.#} days) does not "
                    + "exceed the renewal threshold (-Within), so the new certificates will be due for renewal as soon as they are "
                    + "issued.");
        }

        _request = request;
        _desired = request.ApplyTo(Topology);
        _renewal = new(context.With(_desired)) { IsTopologyNew = request.ChangesTopology };
        _controlPlane = new(context.With(_desired), request.MembersOf(_desired)[0]);
    }

    protected override ValueTask CloseAsync()
    {
        _renewal.Dispose();
        return _controlPlane.DisposeAsync();
    }

    protected override ProcedurePlan Plan(RenewalState state)
    {
        MemberRenewal[] requested = [.. state.Members.Where(m => m.Source == RenewalSource.Requests)];
        MemberRenewal[] signed = [.. state.Members.Except(requested)];
        List<Failure> leftOut = [.. state.LeftOut];

        // -Within is what a nightly job uses, and a job that succeeds tells nobody about the requests.
        if (requested.Length > 0 && _request.Within is not null)
        {
            string members = string.Join(", ", requested.Select(m => m.Member.Name));
            leftOut.Add(new(new EtcdCertificateException(EtcdError.RenewalAwaitsSignature, members)));
        }

        return new($"Renew certificates of {Topology} without a restart",
        [
            // Otherwise the next renewal would go back to the topology's old values.
            new Phase("update-topology", "Record the new SANs and key algorithm in the topology")
            {
                Pending =
                [
                    .. Change.OnWorkstation("update the topology"),
                    .. Change.On(signed.Select(m => m.Member), $"update {MemberItems.KubeadmConfigPath} during the renewal"),
                ],
                Apply = _ => RecordAsync(),
            }.When(_request.ChangesTopology && state.Members.Count + state.ControlPlane.Count > 0),
            new("create-requests", "Create keys and signing requests for the external CA")
            {
                Pending = [.. requested.SelectMany(m => Change.OnWorkstation($"create requests for {m.Member}: {Names(m)}"))],
                Apply = token => RequestAsync(requested, token),
            },
            new("renew-members", "Renew one member at a time, and verify that it serves the new certificates")
            {
                Pending = [.. signed.SelectMany(m => Change.On(m.Member, $"replace {Names(m)} in {Topology.CertificatesDir}"))],
                Apply = token => _renewal.RenewAllAsync(signed, Context.Events.Detail, token),
            },
            new Phase("renew-control-plane", "Renew the API servers' client certificate, and test it against every member")
            {
                Pending = Change.OnHosts(
                    state.ControlPlane.Select(h => h.Name), $"replace {ClientName} in {Topology.ControlPlaneCertificatesDir}"),
                Apply = token => RenewControlPlaneAsync(state.ControlPlane, token),
            }.When(requested.Length == 0),
        ])
        {
            LeftOut = leftOut,
            Lock = signed.Length > 0 ? null : ProcedurePlan.NoHosts,
        };

        static string Names(MemberRenewal member) => string.Join(", ", member.Names);
    }

    protected override async Task<RenewalState> ObserveAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<MemberRenewal> found =
            await _renewal.ObserveAsync(_request.MembersOf(_desired), _request.Names, _request.Within, cancellationToken);
        List<ControlPlaneHost> due = [];
        List<Failure> leftOut = [];
        bool withClients = _request.Names.Contains(ClientName, StringComparer.OrdinalIgnoreCase);
        if (withClients && _desired.ControlPlaneHosts().Count == 0)
        {
            // An empty list is the operator's statement that EtcdHa looks after no API server.
            IReadOnlyList<string> unlisted = _desired.ControlPlane is null && Context.Guard is { } guard
                ? await LiveApiServers.ReadAsync(Context, guard.Facts.View, cancellationToken)
                : [];
            if (unlisted.Count > 0)
            {
                leftOut.Add(new(new EtcdTopologyException(EtcdError.ApiServersNotListed, string.Join(", ", unlisted))));
            }
            else
            {
                Context.Events.Warning(ControlPlaneRules.NotListed);
            }
        }

        InspectedHosts listed = await _controlPlane.InspectAsync(withClients ? _desired.ControlPlaneHosts() : [], [], cancellationToken);
        leftOut.AddRange(listed.Failures.Select(failure => new Failure(failure.Error)));
        foreach (ControlPlaneHost host in listed.Hosts)
        {
            try
            {
                await host.RequireOwnIfRunningAsync(_desired, cancellationToken);
                await host.Client.ObserveAsync(cancellationToken);
                if (_request.Within is not { } within || host.Client.IsDue(within))
                {
                    host.Client.RequireRenewable();
                    due.Add(host);
                }
            }
            catch (EtcdHaException e)
            {
                leftOut.Add(new(e));
            }
        }

        return new([.. found.Where(member => member.Names.Count > 0)], due, leftOut);
    }

    private Task RecordAsync()
    {
        TopologyRecorder.Update(Topology, Context.StagingPath, _request.ApplyTo, Context.Events.Warning);
        Topology = _desired;
        return Task.CompletedTask;
    }

    private async Task RequestAsync(IEnumerable<MemberRenewal> members, CancellationToken cancellationToken)
    {
        foreach (MemberRenewal member in members)
        {
            foreach (EtcdCertificateRequest request in await _renewal.RequestAsync(member, cancellationToken))
            {
                Context.Events.Detail(request);
            }
        }

        Context.Events.Warning(
            "Nothing was changed on the hosts, because the CA key is not in the staging folder. Have your CA sign the certificate "
            + "signing requests, import the certificates with Import-EtcdCertificate, and run this command again.");
    }

    // A failure on one host does not stop the others.
    private async Task RenewControlPlaneAsync(IEnumerable<ControlPlaneHost> hosts, CancellationToken cancellationToken)
    {
        // The workstation's client certificate may have expired too, and it is needed to identify a load balancer.
        Context.Etcd.ReloadCredentials();
        foreach (ControlPlaneHost host in hosts)
        {
            await HostWork.TryAsync(host.Member, Context.Events.HostFailed, (member, token) => Context.Events.InTurn(host.Name, async () =>
            {
                await host.RequireOwnAsync(_desired, token);
                (EtcdCertificateRenewal renewed, IReadOnlyList<EtcdEndpointHealth> answers) = await host.Client.RenewAsync(member, token);
                Context.Events.Detail(renewed);
                foreach (EtcdEndpointHealth answer in answers)
                {
                    Context.Events.Detail(answer);
                }

                host.Client.RequireServed(answers);
            }), cancellationToken);
        }
    }
}
