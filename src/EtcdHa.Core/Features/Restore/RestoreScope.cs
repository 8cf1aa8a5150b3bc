using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Decides which of the listed control plane hosts a restore may change.</summary>
/// <param name="OldEndpoints">The client URLs that the cluster had before the restore or at the time of the snapshot.</param>
/// <param name="FollowsAddresses">Whether the operator has moved the cluster, and its API servers with it.</param>
/// <param name="MayBeDrill">Whether the data is from other hosts. A drill's topology may still list production's control plane.</param>
internal sealed record RestoreScope(IReadOnlyList<string> OldEndpoints, bool FollowsAddresses, bool MayBeDrill)
{
    /// <param name="topology">The cluster that the command restores.</param>
    /// <param name="saved">The members in the snapshot.</param>
    public static RestoreScope Of(RestoreRequest request, EtcdTopology topology, IReadOnlyList<EtcdSnapshotMember> saved)
    {
        EtcdTopology original = request.Original ?? topology;
        List<string> old = [.. original.ClientUrls()];
        if (original.ManagedBy == EtcdManager.Kubeadm)
        {
            old.Add($"https://127.0.0.1:{original.ClientPort}");
        }

        // A client URL that several members advertise is that of a load balancer.
        old.AddRange(saved.SelectMany(member => member.ClientUrls).GroupBy(url => url).Where(same => same.Count() == 1).Select(s => s.Key));

        MemberUrl[] savedUrls =
        [
            .. saved.SelectMany(member => member.PeerUrls.Concat(member.ClientUrls)).Select(MemberUrl.Parse).OfType<MemberUrl>()
                .Where(url => url.IsRoutable),
        ];
        bool isFromOtherHosts = savedUrls.Length > 0 && !savedUrls.Any(url => topology.Members.Any(member => member.IsAt(url.Host)));
        bool followsAddresses = request.ChangesHosts && !request.IsCopy;
        return new(old, followsAddresses, MayBeDrill: request.IsCopy || (isFromOtherHosts && !followsAddresses));
    }

    public bool HasOldEndpoint(IEnumerable<ApiServerEndpoint> endpoints)
        => endpoints.Any(endpoint => endpoint.IsOfCluster != true && OldEndpoints.Contains(endpoint.Url));

    /// <summary>Returns which etcd an API server is meant to use after the restore, given the one that it uses now.</summary>
    public EtcdUse UseAfterRestore(EtcdUse present, IEnumerable<ApiServerEndpoint> endpoints)
    {
        if (present == EtcdUse.ThisCluster || !HasOldEndpoint(endpoints))
        {
            return present;
        }

        if (FollowsAddresses)
        {
            return EtcdUse.ThisCluster;
        }

        return MayBeDrill ? EtcdUse.OtherCluster : present;
    }

    public bool MayStopControllers(EtcdUse use) => use == EtcdUse.ThisCluster || (use == EtcdUse.Unknown && !MayBeDrill);
}
