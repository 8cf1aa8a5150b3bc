using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;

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
        if (own is { Doubt: null } or { IsEtcdRunning: true })
        {
            return survey.Add(own);
        }

        // A node keeps etcd's certificates after a migration, so its API server decides whether it should have a member.
        ApiServerFacts server = await session.QueryAsync(ApiServerFacts.Query, cancellationToken);
        MemberUrl[] urls = [.. server.Servers.Select(MemberUrl.Parse).OfType<MemberUrl>().Take(MostHosts.MaxAddresses)];
        if (own is not null && (urls is [] || urls.Any(url => url.IsLocal || url.Host == MemberUrl.Parse(own.PeerUrl ?? "")?.Host)))
        {
            return survey.Add(own);
        }

        if (urls is [])
        {
            throw new EtcdHostException(EtcdError.EtcdNotRunning, session.HostName) { Subject = session.HostName };
        }

        return await FollowAsync(session, server, urls, cancellationToken);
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

    // An endpoint may be a load balancer, so etcd's own member list comes first.
    private async Task<SurveyedHost> FollowAsync(
        HostSession session, ApiServerFacts server, MemberUrl[] urls, CancellationToken cancellationToken)
    {
        EtcdClientCredentials? credentials = await CredentialsAsync(session, server, cancellationToken);
        var probe = new PeerProbe(context, etcd, Named, credentials);
        PeerAnswer?[] answers = await Task.WhenAll(urls.Select(url => probe.AskAsync(url.Host, url.Port, cancellationToken)));
        IEnumerable<EtcdClusterMember> entries = Array.Find(answers, answer => answer?.Members.Count > 0)?.Members
            .Where(entry => entry.Name.Length > 0 && entry.Url is not null).ToArray() is [_, ..] listed
            ? listed
            : urls.Where(url => !url.IsLocal).Select(url => EtcdClusterMember.At(url.Host, url.ToString()));
        EtcdMember[] hosts = [.. entries.Take(MostHosts.MaxAddresses).Select(guessHost)];
        await survey.InspectAsync(hosts, cancellationToken);
        if (survey.Hosts.MaxBy(host => host.IsEtcdRunning) is not { } start)
        {
            Exception? failure = hosts.Select(host => survey.FailureAt(host.Address)).FirstOrDefault();
            throw failure is EtcdSshHostKeyException or EtcdSshException { Id: EtcdError.PasswordSharingUnconfirmed }
                ? failure
                : new EtcdHostException(
                    EtcdError.ApiServerEtcdNotFound, session.HostName, string.Join(", ", server.Servers), failure?.Message ?? "no answer.");
        }

        ControlPlaneHost = Named.SshTargetOrDefault();
        return start;
    }

    // The API server's certificate may be the very thing that is broken.
    private static async Task<EtcdClientCredentials?> CredentialsAsync(
        HostSession session, ApiServerFacts server, CancellationToken cancellationToken)
    {
        IReadOnlyList<CertificateFile> files = CertificateFile.OfApiServer(EtcdTopology.DefaultCertificatesDirectory, server.Manifest);
        return await FactLimits.OrAsync(
            HostCredentials.ReadAsync(session, files, cancellationToken, KubeadmCertificates.ApiServerClientName), _ => null);
    }
}
