using System.Text;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>The part of the <see cref="QuorumGuard"/> that keeps a member from getting an etcd that fails on its v2 data.</summary>
internal sealed class V2StoreGuard(
    QuorumGuard guard, DisruptionGate gate, EtcdTopology topology, ClusterHosts hosts, OperationSettings settings, OperationLog log)
{
    /// <exception cref="EtcdClusterException"><c>UpgradeCrashesOnLog</c>; the member was not stopped.</exception>
    public async Task RequireReadableLogAsync(DisruptionPermit pending, CancellationToken cancellationToken)
    {
        if (pending is not { RestartsEtcd: true, Before.Manifest: { } old, Change.Item: FileItem item })
        {
            return;
        }

        Version? desired = RestartRule.VersionOf(Encoding.UTF8.GetString(item.Content.Span));
        if (desired is null || !V2LogRule.Applies(RestartRule.VersionOf(old), desired))
        {
            return;
        }

        if (await V2LogRule.ReplaysAsync(hosts, topology, pending.Member, cancellationToken))
        {
            throw V2LogRule.Refusal(topology, desired, pending.Member);
        }
    }

    /// <summary>
    /// Checks a member for v2 data before an upgrade to etcd 3.6, which would not start with it. The member is stopped for the check, and
    /// then started with its new manifest.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>EtcdV2StoreInUse</c>: the member has v2 keys. It was started again with its old
    /// manifest.</exception>
    public async Task CheckAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        if (!settings.ChecksV2Store || permit is not { RestartsEtcd: true, Before.Manifest: { } old, Change.Item: FileItem item })
        {
            return;
        }

        string manifest = Encoding.UTF8.GetString(item.Content.Span);

        // The check needs etcdutl from etcd 3.5. Use the new manifest's image if it has that version, and otherwise the old one's.
        const int Minor = EtcdUpgrade.LastWithV2Store;
        string toolManifest = RestartRule.VersionOf(manifest)?.Minor == Minor ? manifest : old;
        if (RestartRule.VersionOf(old)?.Minor != Minor || RestartRule.VersionOf(toolManifest) < EtcdUpgrade.FirstWithV2StoreCheck
            || ManifestDifference.CommandOf(manifest)?.Contains(EtcdUpgrade.V2StoreWaiver) == true)
        {
            return;
        }

        // If the check finds v2 data, the member must be able to start again with its old manifest.
        EtcdMember member = permit.Member;
        if (NextStartRule.Refusal(hosts.NameOf(member), topology, member, permit.Before) is { } danger)
        {
            throw danger;
        }

        HostSession session = await hosts.OpenAsync(member, cancellationToken);
        try
        {
            string image = ManifestDifference.ImageOf(toolManifest)!;
            string? tool = await MemberRestart.FindV2StoreToolAsync(session, topology, image, cancellationToken);
            if (!guard.IsRollingWithoutQuorum)
            {
                // Locating etcdutl may have taken a minute or more, so check the quorum again.
                await gate.WaitUntilSafeAsync(new Disruption(EtcdQuorumAction.Restart, member), cancellationToken);
            }

            string? checkFailure = tool is null
                ? $"the host cannot run 'etcdutl check v2store' from the image {image}"
                : await MemberRestart.CheckV2StoreAsync(session, topology, permit, manifest, tool, cancellationToken);
            if (checkFailure is not null)
            {
                log.Warning($"{member}: could not check whether etcd 3.6 can start with this member's data: {checkFailure}. "
                    + "If etcd v2 clients ever wrote to this cluster, run 'etcdutl check v2store' on a copy of the data first.");
            }
        }
        catch (EtcdHostException e) when (e.Id == EtcdError.EtcdV2StoreInUse)
        {
            await guard.Recovery.WaitAsync(permit, cancellationToken);
            throw;
        }
    }
}
