using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>The contents of the staging folder.</summary>
/// <param name="Path">The absolute path of the folder.</param>
internal sealed record StagedFacts(string Path)
{
    /// <summary>
    /// The topology that was last applied from this staging folder; null if there is none. It is the only record of a generated
    /// initial-cluster-token.
    /// </summary>
    public EtcdTopology? Topology { get; init; }

    /// <summary>Whether the staging folder contains the files of an unfinished CA rotation.</summary>
    public bool IsRotatingCa { get; init; }

    /// <summary>Whether that rotation replaces the CA of all members at once.</summary>
    public bool WasLockedOut { get; init; }

    public PlacedCertificate? Ca { get; init; }

    public bool HasCaKey { get; init; }

    public string TopologyPath { get; init; } = "";

    public string CaPath { get; init; } = "";

    public string CaKeyPath { get; init; } = "";

    /// <summary>The revision that a command from this folder has last seen; null if none has.</summary>
    public ClusterRecord? Record { get; init; }

    /// <summary>The hosts' settings as this folder has last seen them; null if it has not.</summary>
    public SettingsRecord? SeenSettings { get; init; }

    public IReadOnlyList<LostHost> LostHosts { get; init; } = [];

    /// <summary>The snapshot of the last restore from this folder; null unless that file still exists.</summary>
    public (string Sha256, string Path)? RestoreSource { get; init; }

    /// <summary>The leaf certificates, by member name and certificate name, such as <c>etcd/peer</c>.</summary>
    public IReadOnlyDictionary<(string Member, string Name), PlacedCertificate> Leaves { get; init; }
        = new Dictionary<(string, string), PlacedCertificate>();
}
