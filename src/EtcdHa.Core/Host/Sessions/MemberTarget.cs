using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Host.Sessions;

/// <summary>Everything that determines the desired state of one member's host.</summary>
/// <param name="Topology">The topology, with the initial cluster token from the staging folder.</param>
/// <param name="StagingPath">The absolute path of the staging folder, which does not have to exist.</param>
internal record MemberTarget(EtcdTopology Topology, EtcdMember Member, string HostName, string StagingPath)
{
    /// <summary>The options from the cmdlet's parameters, which are not part of the topology.</summary>
    public EtcdPlanSettings Settings { get; init; } = new();

    /// <summary>
    /// The manifest that the host has or had; null if the command applies the topology. A command that keeps the manifest also keeps the
    /// kubelet's configuration, and the owners and modes of existing files.
    /// </summary>
    public KeptManifest? Kept { get; init; }

    /// <summary>Whether the host's CA file has the staged CAs and further ones, and the staged file may replace it.</summary>
    public bool DropsFurtherCas { get; init; }

    /// <summary>Whether the host is only compared. A file of another version of EtcdHa then counts as up to date.</summary>
    public bool FindsDrift { get; init; }

    /// <summary>Whether the command is a restore or a repair. It must not fail for a setting that the topology happens to have.</summary>
    public bool IsRecovery { get; init; }

    public KubeletOptions Kubelet => KubeletOptions.Of(Topology, Member);

    /// <summary>The manifest that kubeadm on the host has generated; null if EtcdHa generates it.</summary>
    public string? GeneratedManifest { get; init; }

    /// <summary>
    /// The peer URLs of each member in etcd's member list; empty outside a membership change. etcd joins only if --initial-cluster has
    /// exactly these (ValidateClusterAndAssignIDs).
    /// </summary>
    public IReadOnlyList<IReadOnlyList<string>> ListedPeerUrls { get; init; } = [];

    /// <summary>The manifest that the host should have.</summary>
    public string Manifest => FurtherPeerUrls.Add(GeneratedManifest ?? Kept?.Edit(Topology, Member) ?? NewManifest(), ListedPeerUrls);

    /// <summary>The topology's flags that a recovery leaves out of a new manifest, because etcd would exit.</summary>
    public IReadOnlyList<string> OmittedFlags
        => IsRecovery ? [.. EtcdPod.Parse(EtcdManifest.Write(Topology, Member))!.RejectedSettings.Select(setting => setting.Flag)] : [];

    /// <summary>The image in <see cref="Manifest"/>.</summary>
    public string Image => EtcdManifest.ImageOf(Topology, Kept?.Text);

    public AccessPolicy Access
        => Kept is null ? new(EtcdManifest.UserOf(Topology, Member)) : new(EtcdPod.Parse(Kept.Text)!.User, KeepsExisting: true);

    /// <summary>Whether the command changes only the version, and must not copy certificates.</summary>
    public bool IsUpgrade => Kept is { Change: not ManifestChange.Identity };

    private string NewManifest()
    {
        if (OmittedFlags is not [_, ..] omitted)
        {
            return EtcdManifest.Write(Topology, Member);
        }

        EtcdTopology topology = Topology with
        {
            ExtraArgs = [.. Topology.ExtraArgs.Where(KeepsFlag)],
            ExtraEnvs = [.. Topology.ExtraEnvs.Where(KeepsVariable)],
            Members = [.. Topology.Members.Select(Without)],
        };
        return EtcdManifest.Write(topology, Without(Member));

        bool KeepsFlag(EtcdNameValue flag) => !omitted.Contains(flag.Name);

        bool KeepsVariable(EtcdEnvironmentVariable variable) => !omitted.Contains(ArgumentRules.FlagOf(variable.Name));

        EtcdMember Without(EtcdMember member)
            => member with { ExtraArgs = [.. member.ExtraArgs.Where(KeepsFlag)], ExtraEnvs = [.. member.ExtraEnvs.Where(KeepsVariable)] };
    }
}
