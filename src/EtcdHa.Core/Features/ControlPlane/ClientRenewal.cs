using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Tests the API server's etcd client certificate by connecting from one control plane host to every member, and places it on that host.
/// The API server is not restarted, because it rereads the certificate for each connection.
/// </summary>
/// <param name="session">A session to the control plane host that allows changes.</param>
internal sealed class ClientRenewal(ClusterContext context, HostSession session, EtcdSshTarget target, EtcdEndpoints endpoints)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    private CertificateFile _onHost = CertificateFile.ListForApiServer(context.Topology.ControlPlaneCertificatesDir, manifest: null)[1];
    private EtcdCertificateStatus? _old;

    private EtcdTopology Topology => context.Topology;

    private string Directory => Topology.ControlPlaneCertificatesDir;

    /// <summary>
    /// Checks whether the certificate is invalid or expires within the given time. Call <see cref="ObserveAsync"/> first.
    /// </summary>
    public bool IsDue(TimeSpan within)
        => _old is not { State: EtcdCertificateState.Ok } || _old.NotAfter <= context.Clock.GetUtcNow() + within;

    /// <param name="mustBeOurs">Whether the API server must read its etcd certificates from the files that EtcdHa renews.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerCertificatePathMismatch</c>.</exception>
    public async Task ObserveAsync(CancellationToken cancellationToken, bool mustBeOurs = false)
    {
        var review = new CertificateReview(context.Clock.GetUtcNow(), TimeSpan.Zero);
        (ObservedCertificates seen, _) = await new HostCertificates(review, HostCertificates.TemplateFor(session, Topology, null))
            .ReadApiServerAsync(session, [], cancellationToken);
        _old = seen.Rows.First(f => f.Name == KubeadmCertificates.ApiServerClientName);
        _onHost = seen.Files.First(f => f.Name == KubeadmCertificates.ApiServerClientName);
        if (mustBeOurs)
        {
            RequirePaths(seen.Files);
        }
    }

    /// <summary>Requires that the API server reads the files that a renewal writes. Call <see cref="ObserveAsync"/> first.</summary>
    /// <exception cref="EtcdHostException"><c>ApiServerCertificatePathMismatch</c>.</exception>
    public void RequireRenewable() => RequirePaths([_onHost]);

    /// <inheritdoc cref="ClientCertificateChoice.ChooseAsync"/>
    public Task<StagedClient> ChooseAsync(EtcdMember member, ClientRequirement requirement, CancellationToken cancellationToken)
        => new ClientCertificateChoice(context, session, requirement).ChooseAsync(member, _onHost, cancellationToken);

    /// <inheritdoc cref="ClientFilesCopier.CopyAsync"/>
    public Task<EtcdClientFiles> PlaceAsync(StagedClient client, bool replaceCa, CancellationToken cancellationToken)
        => ClientFilesCopier.CopyAsync(session, Topology, client, Directory, replaceCa, new ChangeTools(context.Log), cancellationToken);

    /// <summary>Replaces the host's CA file, and its certificate if necessary. Then requires that every member accepts the host.</summary>
    public async Task ReplaceCaAsync(EtcdMember member, ClientRequirement requirement, CancellationToken cancellationToken)
    {
        StagedClient client = await ChooseAsync(member, requirement, cancellationToken);
        IReadOnlyList<EtcdEndpointHealth> answers = await TestAsync(member, client, cancellationToken);
        await PlaceAsync(client, replaceCa: true, cancellationToken);
        RequireServed(answers);
    }

    /// <summary>Checks every member's health with a new certificate, and then replaces the host's.</summary>
    /// <exception cref="EtcdClusterException"><c>NewClientCertificateRejected</c>.</exception>
    public async Task<(EtcdCertificateRenewal Renewed, IReadOnlyList<EtcdEndpointHealth> Answers)> RenewAsync(
        EtcdMember member, CancellationToken cancellationToken)
    {
        StagedClient client = await ChooseAsync(member, new() { ReplacesOwn = true }, cancellationToken);
        IReadOnlyList<EtcdEndpointHealth> answers = await TestAsync(member, client, cancellationToken);
        EtcdClientFiles files = await PlaceAsync(client, replaceCa: false, cancellationToken);
        CertificateDocument issued = CertificateDocument.TryRead(client.Pem, out _)!;
        var renewed = new EtcdCertificateRenewal
        {
            Topology = Topology,
            Member = member,
            StagingPath = context.StagingPath,
            HostName = session.HostName,
            Name = KubeadmCertificates.ApiServerClientName,
            Path = files.CertFile,
            SerialNumber = issued.SerialNumber,
            NotAfter = issued.NotAfter,
            OldSerialNumber = _old?.SerialNumber,
            OldNotAfter = _old?.NotAfter,
        };
        return (renewed, answers);
    }

    /// <summary>
    /// Checks each member from the control plane host, which need not have the certificate. A host whose API server uses only load
    /// balancers may be unable to reach the members, so the load balancers are then checked instead.
    /// </summary>
    public async Task<IReadOnlyList<EtcdEndpointHealth>> QueryAsync(StagedClient client, CancellationToken cancellationToken)
    {
        var fromThere = new HealthProbe(new EtcdHealthClient(), context.Ssh.Route with { From = target });
        var access = new EtcdAccess(EtcdClientCredentials.Of(client.CaPem, client.Pem, client.Files[2].Content.Span), AnswerTimeout);
        IReadOnlyList<EtcdEndpointHealth> answers = await fromThere.CheckAllAsync(Topology, access, cancellationToken);
        MemberUrl[] balancers = answers.All(row => row.Healthy) ? [] : await FindLoadBalancersAsync(cancellationToken);
        if (balancers.Length > 0)
        {
            EtcdMember[] standIns = [.. balancers.Select(url => new EtcdMember(url.Host, url.Host) { ClientPort = url.Port })];
            answers = await fromThere.CheckAllAsync(Topology with { ExtraArgs = [], Members = standIns }, access, cancellationToken);
        }

        return [.. answers.Select(row => row with { Topology = Topology, StagingPath = context.StagingPath })];
    }

    /// <exception cref="EtcdClusterException"><c>ClientVerificationFailed</c>.</exception>
    public void RequireServed(IReadOnlyList<EtcdEndpointHealth> answers)
    {
        string why = string.Join("; ", answers.Where(row => !row.Healthy).Select(row => $"{row.Member}: {row.Error}"));
        if (why.Length > 0)
        {
            throw new EtcdClusterException(EtcdError.ClientVerificationFailed, session.HostName, why) { Subject = session.HostName };
        }
    }

    private void RequirePaths(IEnumerable<CertificateFile> used)
    {
        IEnumerable<string> ours = CertificateFile.ListForApiServer(Directory, manifest: null).SelectMany(PathsOf);
        string others = string.Join(", ", used.SelectMany(PathsOf).Except(ours));
        if (others.Length > 0)
        {
            throw new EtcdHostException(EtcdError.ApiServerCertificatePathMismatch, session.HostName, others, Directory)
            {
                Subject = session.HostName,
            };
        }

        static IEnumerable<string> PathsOf(CertificateFile file) => file.KeyPath is { } key ? [file.Path, key] : [file.Path];
    }

    // Throws only if the host's own certificate works better. A member that is down must not keep an expiring certificate in place.
    private async Task<IReadOnlyList<EtcdEndpointHealth>> TestAsync(
        EtcdMember member, StagedClient client, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdEndpointHealth> answers = await QueryAsync(client, cancellationToken);
        if (client.IsOnHost || answers.All(row => row.Healthy))
        {
            return answers;
        }

        if (await new ClientCertificateChoice(context, session, new()).ReadOwnAsync(member, _onHost, cancellationToken) is not { } own)
        {
            return answers;
        }

        string[] servingOwn = [.. (await QueryAsync(own, cancellationToken)).Where(row => row.Healthy).Select(row => row.Endpoint)];
        if (answers.Any(RejectsOnlyNew))
        {
            // The member may just have recovered.
            answers = await QueryAsync(client, cancellationToken);
        }

        string why = string.Join("; ", answers.Where(RejectsOnlyNew).Select(row => $"{row.Member}: {row.Error}"));
        if (why.Length > 0)
        {
            throw new EtcdClusterException(EtcdError.NewClientCertificateRejected, session.HostName, why) { Subject = session.HostName };
        }

        return answers;

        bool RejectsOnlyNew(EtcdEndpointHealth row) => !row.Healthy && servingOwn.Contains(row.Endpoint);
    }

    // Returns none unless all of the API server's endpoints are load balancers for the cluster.
    private async Task<MemberUrl[]> FindLoadBalancersAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string> urls = (await session.QueryAsync(ApiServerFacts.Query, cancellationToken)).Manifest?.Servers ?? [];
        ApiServerEndpoint[] found = await endpoints.WaitForIdentityAsync(Topology, urls, cancellationToken);
        return found.All(endpoint => endpoint.IsLoadBalancer) ? [.. urls.Select(MemberUrl.Parse).OfType<MemberUrl>()] : [];
    }
}
