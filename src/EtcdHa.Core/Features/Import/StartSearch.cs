using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// Finds the member's host at which a first import starts. The host that the operator names may be a control plane host of an external
/// cluster, or a member's host that has lost its manifest.
/// </summary>
/// <param name="guessHost">Returns a member with SSH settings for an entry's host.</param>
internal sealed class StartSearch(
    ClusterContext context, ClusterSurvey survey, IEtcdHealthClient etcd, Func<EtcdClusterMember, EtcdMember> guessHost)
{
    /// <summary>The named host, if it is a control plane host without a member; otherwise null.</summary>
    public EtcdSshTarget? ControlPlaneHost { get; private set; }

    private EtcdMember Named => context.Topology.Members[0];

    /// <exception cref="EtcdHostException"><c>EtcdNotRunning</c>, <c>ApiServerEtcdNotFound</c>.</exception>
    public async Task<SurveyedHost> FindAsync(CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(Named, cancellationToken);
        SurveyedHost? own = await DiscoverAsync(session, cancellationToken);
        if (own is not null && (own.Doubt is null || own.IsEtcdRunning))
        {
            return survey.Add(own);
        }

        // A node keeps etcd's certificates after a migration, so its API server decides whether it should have a member.
        ApiServerFacts server = await session.QueryAsync(ApiServerFacts.Query, cancellationToken);
        MemberUrl[] endpoints = [.. server.Servers.Select(MemberUrl.Parse).OfType<MemberUrl>().Take(MostHosts.MaxAddresses)];
        if (own is not null && !AreAllElsewhere(endpoints, own))
        {
            return survey.Add(own);
        }

        if (endpoints.Length == 0)
        {
            throw new EtcdHostException(EtcdError.EtcdNotRunning, session.HostName) { Subject = session.HostName };
        }

        return await FollowEndpointsAsync(session, server, endpoints, cancellationToken);
    }

    // False if there are no endpoints.
    private static bool AreAllElsewhere(MemberUrl[] endpoints, SurveyedHost host)
    {
        string? ownAddress = MemberUrl.Parse(host.PeerUrl ?? "")?.Host;
        return endpoints.Length > 0 && endpoints.All(url => !url.IsLocal && url.Host != ownAddress);
    }

    private async Task<SurveyedHost?> DiscoverAsync(HostSession session, CancellationToken cancellationToken)
    {
        try
        {
            return await SurveyedHost.DiscoverAsync(session, Named, mayGuess: true, cancellationToken);
        }
        catch (EtcdHostException e) when (e.Id == EtcdError.EtcdNotRunning)
        {
            return null;
        }
    }

    private async Task<SurveyedHost> FollowEndpointsAsync(
        HostSession session, ApiServerFacts server, MemberUrl[] endpoints, CancellationToken cancellationToken)
    {
        EtcdClientCredentials? credentials = await TryReadCredentialsAsync(session, server, cancellationToken);
        EtcdClusterMember[] entries = await FindMembersAsync(endpoints, credentials, cancellationToken);
        EtcdMember[] hosts = [.. entries.Take(MostHosts.MaxAddresses).Select(guessHost)];
        await survey.InspectAsync(hosts, cancellationToken);
        SurveyedHost? start = survey.Hosts.FirstOrDefault(host => host.IsEtcdRunning) ?? survey.Hosts.FirstOrDefault();
        if (start is not null)
        {
            ControlPlaneHost = Named.SshTargetOrDefault();
            return start;
        }

        Exception? failure = hosts.Length == 0 ? null : survey.FailureAt(hosts[0].Address);
        if (failure is EtcdSshHostKeyException or EtcdSshException { Id: EtcdError.PasswordSharingUnconfirmed })
        {
            throw failure;
        }

        throw new EtcdHostException(
            EtcdError.ApiServerEtcdNotFound, session.HostName, string.Join(", ", server.Servers), failure?.Message ?? "no answer.");
    }

    // An endpoint may be a load balancer, so etcd's own member list comes first.
    private async Task<EtcdClusterMember[]> FindMembersAsync(
        MemberUrl[] endpoints, EtcdClientCredentials? credentials, CancellationToken cancellationToken)
    {
        var probe = new PeerProbe(context, etcd, Named, credentials);
        PeerAnswer?[] answers = await Task.WhenAll(endpoints.Select(url => probe.AskAsync(url.Host, url.Port, cancellationToken)));
        IReadOnlyList<EtcdClusterMember> listed = answers.FirstOrDefault(answer => answer?.Members.Count > 0)?.Members ?? [];
        EtcdClusterMember[] usable = [.. listed.Where(entry => entry.Name.Length > 0 && entry.Url is not null)];
        if (usable.Length > 0)
        {
            return usable;
        }

        return [.. endpoints.Where(url => !url.IsLocal).Select(url => EtcdClusterMember.At(url.Host, url.ToString()))];
    }

    // The API server's certificate may be the very thing that is broken.
    private static async Task<EtcdClientCredentials?> TryReadCredentialsAsync(
        HostSession session, ApiServerFacts server, CancellationToken cancellationToken)
    {
        IReadOnlyList<CertificateFile> files = CertificateFile.ListForApiServer(EtcdTopology.DefaultCertificatesDirectory, server.Manifest);
        return await FactLimits.OrAsync(
            HostCredentials.ReadAsync(session, files, cancellationToken, KubeadmCertificates.ApiServerClientName), _ => null);
    }
}
