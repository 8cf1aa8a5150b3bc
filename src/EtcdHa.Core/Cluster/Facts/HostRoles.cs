using System.Collections.Concurrent;
using System.Globalization;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>Decides which cluster the topology stands for, and how each host is related to it.</summary>
internal sealed class HostRoles(ClusterFacts facts)
{
    // Every rule asks for the role of every host many times.
    private readonly ConcurrentDictionary<HostFacts, HostRole> _roles = new(ReferenceEqualityComparer.Instance);

    /// <inheritdoc cref="ClusterFacts.Identity"/>
    public ClusterIdentity Identity => field ??= FindIdentity();

    /// <summary>
    /// The hosts that each have a cluster of their own, as after a restore by hand without <c>--initial-cluster</c>. Without any flags, all
    /// hosts get the same member ID and cluster ID. With only the host's own name and URL, each host gets another cluster ID.
    /// </summary>
    public IReadOnlyList<HostFacts> WithOwnCluster
    {
        get
        {
            HostFacts[] others = [.. facts.Hosts.Where(h => h.IsInstalled && Of(h) == HostRole.Leftover)];
            bool haveSameIds = others.DistinctBy(h => h.Etcd.DataIds).Count() == 1;
            bool haveOwnClusterIds = others.DistinctBy(h => h.ClusterId).Count() == facts.Topology.Members.Count;
            return others.Length > 1 && (haveSameIds || haveOwnClusterIds) ? others : [];
        }
    }

    /// <summary>The hosts that have no etcd data, or whose data belongs to no current member of the cluster.</summary>
    public IEnumerable<HostFacts> WithoutData => facts.Hosts.Where(h => Of(h) is HostRole.Empty or HostRole.Leftover || WasRemoved(h));

    /// <summary>Whether the initial-cluster-token is known. A generated token is recorded only in the staging folder.</summary>
    public bool IsTokenKnown
        => EtcdIds.AreKnown(facts.Topology) && (facts.Staged.Topology is not null || !facts.Topology.InitialClusterTokenGenerated);

    public Ownership OwnerOf(HostFacts host)
    {
        // A host that was unreachable lacks the records that were written meanwhile, but the other hosts have them.
        bool isRecorded = host.ClusterId is not null && facts.Hosts.Any(RecordsHostAsOurs);
        return isRecorded ? Ownership.Ours : facts.Identity.Owns(host.Identity);

        bool RecordsHostAsOurs(HostFacts other)
        {
            bool hasRecord = other.Records.Any(record => record.ClusterId == host.ClusterId && record.Uid == facts.Identity.Uid);

            // If the host has a UID of its own, only a host whose data has the same cluster ID can overrule that.
            return hasRecord && (host.Identity.Uid is null || other.ClusterId == host.ClusterId);
        }
    }

    public Ownership OwnerOf(SavedSnapshot snapshot) => facts.Identity.Owns(snapshot.Identity);

    /// <summary>Checks whether a host has data of this cluster, whether current or from before a restore.</summary>
    public bool HasOwnData(HostFacts host)
        => Of(host) == HostRole.Member || (host.ClusterId is not null && OwnerOf(host) == Ownership.Ours);

    public HostRole Of(HostFacts host) => _roles.GetOrAdd(host, FindRole);

    /// <summary>Checks whether the host trusts a CA from the staging folder; null if the host or the folder has no CA.</summary>
    public bool? TrustsStagedCa(HostFacts host) => facts.Staged.Ca is { } staged ? host.Ca?.Overlaps(staged) : null;

    public bool IsInstalledFromTopology(HostFacts host)
    {
        if (host.ClusterId is not { } id)
        {
            return false;
        }

        if (!IsTokenKnown)
        {
            return host.Etcd.Settings?["name"] == host.Member.Name;
        }

        return HasToken(host)
            || BootstrapIds.IsBootstrappedBy(facts.Topology, ulong.Parse(id, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
    }

    private bool WasRemoved(HostFacts host)
        => Of(host) == HostRole.Member && facts.MemberList is not null && facts.MemberList.All(entry => entry.Id != host.MemberId);

    private HostRole FindRole(HostFacts host) => host.ClusterId is null ? FindRoleWithoutData(host) : FindRoleWithData(host);

    private HostRole FindRoleWithData(HostFacts host)
    {
        // With etcd's default token, a later cluster on the same addresses has the same ID, and only its CA differs.
        Ownership owner = OwnerOf(host);
        bool hasOtherCa = owner == Ownership.Unknown && facts.Topology.ClusterUid is not null && TrustsStagedCa(host) == false;
        bool isOtherCluster = owner == Ownership.Foreign || hasOtherCa;
        if (host.ClusterId == facts.ClusterId && !isOtherCluster)
        {
            return HostRole.Member;
        }

        if (owner == Ownership.Ours)
        {
            return HostRole.Leftover;
        }

        bool hasPeerCertificate = host.Certificates.ContainsKey(KubeadmCertificates.PeerName);
        bool isInUse = host.IsInstalled || (hasPeerCertificate && facts.ClusterId is not null);
        return isInUse ? HostRole.Foreign : HostRole.Leftover;
    }

    private HostRole FindRoleWithoutData(HostFacts host)
    {
        if (host.Etcd.Settings is not { } settings)
        {
            return HostRole.Empty;
        }

        bool hasOtherToken = IsTokenKnown && !HasToken(host);
        if (hasOtherToken && OwnerOf(host) != Ownership.Ours && !CouldJoin(host))
        {
            return HostRole.Foreign;
        }

        bool usesOtherDirectory = NextStartRule.DataElsewhere(host.HostName, facts.Topology, host.Member, host.Etcd) is not null
            || settings["wal-dir"] != host.Member.ExtraValue(facts.Topology, "wal-dir");
        return usesOtherDirectory ? HostRole.Unknown : HostRole.Empty;
    }

    // A host without data can disturb this cluster if it has the cluster's CA, unless its records show that it belongs to another one.
    private bool CouldJoin(HostFacts host)
        => TrustsStagedCa(host) == true && (facts.Identity.Uid is null || host.Records.All(record => record.Uid == facts.Identity.Uid));

    private ClusterIdentity FindIdentity()
    {
        string? id = facts.ClusterId;
        ClusterRecord[] records = [.. facts.Hosts.SelectMany(host => host.Records)];
        IEnumerable<ClusterRecord> recordsOfId = records.Where(record => record.ClusterId == id);
        string? uid = facts.Topology.ClusterUid ?? MostHosts.Say(recordsOfId, record => record.Uid, facts.Topology.Members.Count)?.Value;

        // The cluster had these IDs before its restores.
        string[] earlier = [.. records.Where(record => record.Uid == uid && record.ClusterId != id).Select(record => record.ClusterId)];

        IEnumerable<HostFacts> members = facts.Hosts.Where(h => h.ClusterId == id && (h.Identity.Uid is null || h.Identity.Uid == uid));
        IEnumerable<string> memberIds = members.Select(host => host.MemberId).OfType<string>();

        var peerCertificates = facts.Staged.Leaves.Where(leaf => leaf.Key.Name == KubeadmCertificates.PeerName).Select(leaf => leaf.Value);
        var known = ClusterIdentity.Of(facts.Topology with { ClusterId = id }, facts.Staged.Ca, peerCertificates);
        return known with
        {
            Uid = uid,
            ClusterIds = [.. known.ClusterIds, .. earlier],
            UniqueValues = [.. known.UniqueValues, .. earlier, .. memberIds],
        };
    }

    // After a membership change, the cluster ID can no longer be computed from the topology, but the token still identifies the cluster.
    private bool HasToken(HostFacts host)
    {
        if (host.Etcd.Settings is not EtcdCommandLine settings
            || settings[MemberArguments.InitialClusterToken] != facts.Topology.InitialClusterToken)
        {
            return false;
        }

        if (EtcdIds.AreUnique(facts.Topology))
        {
            return true;
        }

        // Other clusters can have the same token, so the name and the CA must match too.
        return settings["name"] == host.Member.Name && TrustsStagedCa(host) != false;
    }
}
