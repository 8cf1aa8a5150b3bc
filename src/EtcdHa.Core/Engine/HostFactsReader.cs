using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Engine;

/// <summary>The part of <see cref="ClusterFactsReader"/> that reads one host.</summary>
internal sealed class HostFactsReader(EtcdTopology topology, ClusterHosts hosts, TimeProvider clock)
{
    /// <summary>Reads the requested parts in one batch.</summary>
    /// <param name="extra">A query to add to the batch. The caller reads its result from <see cref="HostFacts.Answer"/>.</param>
    /// <param name="isNeeded">Whether a silent host gets the whole connect timeout.</param>
    public async Task<HostFacts> InspectAsync(
        EtcdMember member, FactParts parts, HostQuery? extra, bool isNeeded, CancellationToken cancellationToken)
    {
        HostQuery<HostFacts> query = HostFacts.Query(topology, member, parts);
        if (extra is not null)
        {
            query = query with { Needs = [.. query.Needs, extra] };
        }

        HostSession session =
            await (isNeeded ? hosts.OpenAsync(member, cancellationToken) : hosts.OpenUnlessSilentAsync(member, cancellationToken));
        if (!parts.HasFlag(FactParts.Faults))
        {
            return await session.QueryAsync(query, cancellationToken);
        }

        HostCertificates files = new(new(clock.GetUtcNow(), TimeSpan.Zero), HostCertificates.TemplateFor(session, topology, member));
        (IReadOnlyList<EtcdCertificateStatus> certificates, HostAnswer answer) =
            await files.OfNextStartAsync(session, [query], reply => reply.Of(query).Etcd.NextStart, cancellationToken);
        return answer.Of(query) with { CertificateFiles = certificates };
    }

    /// <summary>Adds the log and the revision of an unhealthy member. After a failure or a timeout, returns what it has read.</summary>
    public async Task<HostFacts> ExplainAsync(HostFacts host, CancellationToken cancellationToken)
    {
        EtcdMember member = host.Member;
        var reasons = new UnhealthyReasons(hosts);
        host = host with { HasExitedWithEditedManifest = HasExitedWithEditedManifest(host) };
        try
        {
            if (host.Etcd.MayRun)
            {
                TimeSpan? maxAge = host.Etcd.HasExited ? null : EtcdLog.Recent;
                host = host with { Log = await reasons.LogAsync(topology, member, cancellationToken, maxAge) };
            }

            if (host.Data.DatabaseSize is not null)
            {
                DatabaseSummary data = await HostDatabase.SummaryAsync(hosts, member, HostDatabase.PathOf(topology), cancellationToken);
                host = host with { Position = data.Position, StoredMembers = data.Members, DataMinor = data.Minor, UsedBytes = data.Size };
            }

            // The search can read the whole database, so it comes last.
            if (host.Position is not null)
            {
                HostSession session = await hosts.OpenAsync(member, cancellationToken);
                host = host with { HasUidKey = await session.QueryAsync(HostDatabase.HasUidKeyQuery(topology), cancellationToken) };
            }

            return host;
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return host;
        }
    }

    private bool HasExitedWithEditedManifest(HostFacts host)
    {
        if (!host.Etcd.HasExited || topology.ManagedBy != EtcdManager.EtcdHa)
        {
            return false;
        }

        EtcdPod desired = EtcdPod.Parse(SecretVariables.KeepFrom(EtcdManifest.Write(topology, host.Member), host.Etcd.Manifest))!;
        return EtcdPod.Parse(host.Etcd.Manifest) is not { } pod || ManifestDrift.Of(pod, desired).Length > 0;
    }
}
