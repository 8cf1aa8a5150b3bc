using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>The input for creating a plan.</summary>
/// <param name="Topology">The topology, completed with the values that are saved in the staging folder, such as the
/// initial-cluster-token.</param>
/// <param name="Members">The members to inspect, in topology order.</param>
/// <param name="StagingPath">The absolute path of the staging folder. The folder need not exist.</param>
internal sealed record PlanRequest(EtcdTopology Topology, IReadOnlyList<EtcdMember> Members, string StagingPath, EtcdPlanSettings Settings)
{
    /// <summary>Private keys that were generated in advance for new certificates; null to generate each key when it is needed.</summary>
    public KeyPool? Keys { get; init; }

    /// <summary>The manifests to edit instead of replace, by member name. Empty if the command applies the topology.</summary>
    public IReadOnlyDictionary<string, KeptManifest> Kept { get; init; } = new Dictionary<string, KeptManifest>();

    /// <summary>Whether the hosts keep their certificates and their kubelet, for example because kubeadm owns them.</summary>
    public bool OnlyManifests { get; init; }

    /// <summary>The names of the members for which <see cref="MemberTarget.DropsFurtherCas"/> is set.</summary>
    public IReadOnlyList<string> WithFurtherCas { get; init; } = [];

    /// <summary>The members before the operation gives them other hosts; empty if it does not.</summary>
    public IReadOnlyList<EtcdMember> FormerMembers { get; init; } = [];

    /// <inheritdoc cref="MemberTarget.ListedPeerUrls"/>
    public IReadOnlyList<IReadOnlyList<string>> ListedPeerUrls { get; init; } = [];

    /// <inheritdoc cref="MemberTarget.FindsDrift"/>
    public bool FindsDrift { get; init; }

    /// <inheritdoc cref="MemberTarget.IsRecovery"/>
    public bool IsRecovery { get; init; }

    /// <param name="session">Null if the host's name is not needed.</param>
    public MemberTarget Target(EtcdMember member, HostSession? session = null)
        => new(Topology, member, session?.HostName ?? "", StagingPath)
        {
            Settings = Settings,
            ListedPeerUrls = ListedPeerUrls,
            FindsDrift = FindsDrift,
            IsRecovery = IsRecovery,
            Kept = Kept.GetValueOrDefault(member.Name),
            DropsFurtherCas = WithFurtherCas.Contains(member.Name),
        };
}
