using System.Security.Cryptography;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Derives the topology of a restored cluster from the operator's topology or from the one in a backup.</summary>
internal static class RestoreTopology
{
    /// <summary>The name of the topology file that a restore creates.</summary>
    public const string FileName = "etcd.yaml";

    /// <exception cref="EtcdTopologyException"><c>RestoreTopologyRequired</c>, <c>TopologyFileNewer</c>.</exception>
    public static BackupTopology SavedWith(string snapshotPath)
    {
        string reason;
        try
        {
            if (new BackupFiles(snapshotPath).ReadTopology() is { } saved)
            {
                return saved;
            }

            reason = "no topology was saved with it";
        }
        catch (EtcdHaException e) when (e.Id != EtcdError.TopologyFileNewer)
        {
            reason = $"this version of EtcdHa cannot use the saved one ({e.Message.TrimEnd('.')})";
        }

        throw new EtcdTopologyException(EtcdError.RestoreTopologyRequired, snapshotPath, reason);
    }

    /// <summary>Returns the topology with new addresses for some members. SSH connects to the new addresses.</summary>
    /// <remarks>If all members leave the hosts on which another tool manages them, EtcdHa manages the new hosts.</remarks>
    /// <param name="addresses">Pairs of a member name and an IP address.</param>
    /// <exception cref="EtcdTopologyException"><c>MemberNotFound</c>, or the resulting topology is invalid.</exception>
    public static EtcdTopology WithAddresses(EtcdTopology topology, IReadOnlyList<EtcdNameValue> addresses)
    {
        RequireMembers(topology, addresses);
        EtcdTopology moved = topology with
        {
            Members = [.. topology.Members.Select(m => addresses.LastOrDefault(a => a.Name == m.Name) is { } a ? m.OnHost(a.Value) : m)],
        };
        bool hasOnlyNewHosts = !moved.Members.IntersectBy(topology.Members.Select(m => m.Address), m => m.Address).Any();
        if (topology.ManagedBy != EtcdManager.EtcdHa && hasOnlyNewHosts)
        {
            var old = new HostSpecificSettings(topology, topology.Members);
            moved = moved with
            {
                ManagedBy = EtcdManager.EtcdHa,
                CaKeyHost = EtcdTopology.NoCaKeyHost,
                ExtraArgs = [.. moved.ExtraArgs.Where(argument => !old.Includes(argument))],
                Patches = [.. moved.Patches.Where(patch => !old.Includes(patch))],
                Members = [.. moved.Members.Select(m => new EtcdMember(m.Name, m.Address) { Ssh = m.Ssh })],
            };
        }

        return TopologyRules.Validate(moved).Topology;
    }

    /// <summary>
    /// Returns the topology of a copy, with only the members in <paramref name="addresses"/>. The copy has nothing that leads to the
    /// original: no control plane, no backup schedule, no DNS names, no extra SANs, and no host with a CA key.
    /// </summary>
    public static EtcdTopology CopyOf(EtcdTopology original, string name, IReadOnlyList<EtcdNameValue> addresses)
    {
        EtcdTopology copy = original with
        {
            Name = name,
            KeptStagingPath = null,
            ClusterId = null,
            ClusterUid = null,
            MemberListGuessed = false,
            InitialClusterToken = InitialClusterToken.New(RandomNumberGenerator.GetBytes),
            InitialClusterTokenGenerated = false,
            ControlPlane = [],
            BackupSchedule = null,
            CaKeyHost = EtcdTopology.NoCaKeyHost,
            ServerCertSans = [],
            PeerCertSans = [],
            Members = [.. original.Members.Select(m => m with { DnsName = null, ServerCertSans = [], PeerCertSans = [] })],
        };
        RequireMembers(original, addresses);
        return WithAddresses(copy with { Members = [.. copy.Members.Where(m => addresses.Any(a => a.Name == m.Name))] }, addresses);
    }

    /// <summary>Checks that a copy shares neither its name, nor a host, nor its staging folder with the original.</summary>
    /// <exception cref="EtcdClusterException"><c>RestoreCopyNotSeparate</c>.</exception>
    /// <exception cref="EtcdStagingException"><c>StagingFolderClusterMismatch</c>.</exception>
    public static void RequireSeparate(EtcdTopology original, EtcdTopology copy, string name, string stagingPath)
    {
        bool sharesStaging = StagedTopology.Find(stagingPath) is { } staged
            ? staged.Name != name
            : CommandText.IsDefaultStaging(original, stagingPath) || original.KeptStagingPath == stagingPath;
        if ((Overlap(original, copy, name) ?? (sharesStaging ? $"{stagingPath} is another cluster's staging folder" : null)) is { } why)
        {
            throw new EtcdClusterException(EtcdError.RestoreCopyNotSeparate, original, why) { Subject = original };
        }

        StagedTopology.RefuseForeign(copy, stagingPath);
    }

    private static string? Overlap(EtcdTopology original, EtcdTopology copy, string name)
    {
        if (name == original.ToString())
        {
            return "the copy has the same name";
        }

        if (copy.Name != name)
        {
            return $"{copy.Path} describes the cluster {copy}";
        }

        if (HostsOf(copy).Intersect(HostsOf(original)).FirstOrDefault() is { } shared)
        {
            return $"the original uses the host {shared}";
        }

        return ClusterIdentity.Of(original).Owns(ClusterIdentity.Of(copy)) == Ownership.Ours ? $"{copy.Path} describes the original" : null;
    }

    public static IEnumerable<string> HostsOf(EtcdTopology topology) =>
    [
        .. topology.Members.SelectMany(m => (string?[])[m.Address, m.Ssh?.Host]).OfType<string>(),
        .. topology.ControlPlaneHosts().Select(host => host.Host),
    ];

    private static void RequireMembers(EtcdTopology topology, IReadOnlyList<EtcdNameValue> addresses)
    {
        if (addresses.FirstOrDefault(pair => topology.Members.All(m => m.Name != pair.Name)) is { } unknown)
        {
            throw new EtcdTopologyException(EtcdError.MemberNotFound, unknown.Name, string.Join(", ", topology.Members));
        }
    }
}
