using System.Text;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>Finds the manifests that an upgrade, a repair or a restore edits instead of replacing, and warns about their drift.</summary>
internal static class KeptManifests
{
    /// <summary>The result is the newest manifest that a command has moved aside; null if there is none.</summary>
    public static HostQuery<string?> LastMovedAside { get; } = new(
        $$"""
        for manifest in {{MemberItems.MovedManifests}}; do :; done
        [ ! -f "$manifest" ] || printf 'aside|%s\n' "$(head -c 65536 "$manifest" | base64 -w0)"
        """.ReplaceLineEndings("\n"),
        answer => answer.Value("aside") is { } text ? Encoding.UTF8.GetString(Convert.FromBase64String(text)) : null);

    /// <summary>Returns the manifests that an upgrade edits.</summary>
    /// <param name="hops">The topologies that the upgrade installs, in order.</param>
    /// <exception cref="EtcdHostException"><c>ManifestNotEditable</c>, <c>EtcdSettingRejected</c>.</exception>
    public static Dictionary<string, KeptManifest> ForUpgrade(
        ClusterContext context, IReadOnlyDictionary<string, HostEtcd> hosts, IReadOnlyList<EtcdTopology> hops, ManifestChange change)
    {
        Dictionary<string, KeptManifest> kept = [];
        foreach (EtcdMember member in hops[^1].Members.Where(m => hosts.GetValueOrDefault(m.Name)?.Manifest is not null))
        {
            KeptManifest manifest = new(hosts[member.Name].Manifest!, change);
            kept[member.Name] = manifest;
            string?[] edited = [.. hops.Select(hop => manifest.Edit(hop, hop.Members.First(m => m.Name == member.Name)))];
            if (edited.Contains(null))
            {
                throw new EtcdHostException(EtcdError.ManifestNotEditable, context.Hosts.NameOf(member), member) { Subject = member };
            }

            // A later hop must not be refused when the members already have the first.
            foreach (string? text in edited)
            {
                if (RestartRule.SettingRefusal(member, text!, manifest.Text) is { } refusal)
                {
                    throw refusal;
                }
            }

            Warn(context.With(hops[^1]), member, isKept: true, edited[^1]!);
        }

        return kept;
    }

    /// <summary>
    /// Returns the manifest that a repair, a restore, a rename or a move edits. Returns null if the host has no such manifest, or if the
    /// manifest would not work. The member then gets the topology's manifest. A stacked node gets it with its own image.
    /// </summary>
    /// <param name="context">The cluster, with the topology after the change.</param>
    /// <param name="before">The member before the change.</param>
    /// <param name="mayBeAside">Decides whether a manifest that an earlier command moved aside still belongs to the member.</param>
    public static async Task<KeptManifest?> ForIdentityAsync(
        ClusterContext context, EtcdMember before, EtcdMember after, Func<EtcdPod, bool> mayBeAside, CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(after, cancellationToken);
        HostAnswer answer = await session.QueryAsync([HostEtcd.ManifestQuery, LastMovedAside], cancellationToken);
        string? current = answer.Of(HostEtcd.AnyManifestQuery);
        string? text = current ?? answer.Of(LastMovedAside);
        if (EtcdPod.Parse(text) is not { } pod)
        {
            return null;
        }

        bool isStacked = context.Topology.ManagedBy == EtcdManager.Kubeadm;
        bool isOfNode = pod.Settings.GetValueOrDefault("name") == after.Name && EtcdManifest.IsCurrent(context.Topology, text!);
        bool isOwn = current is not null || (isStacked ? isOfNode : mayBeAside(pod));
        if (!isOwn)
        {
            return null;
        }

        var manifest = new KeptManifest(text!, ManifestChange.Identity) { OldAddress = before.Address };
        string? edited = manifest.Edit(context.Topology, after);

        // kubeadm, not the topology, decides about the content of a stacked member's manifest.
        if (!isStacked || edited is null)
        {
            Warn(context, after, isKept: edited is not null, edited ?? text!);
        }

        if (edited is not null)
        {
            return manifest;
        }

        // The topology's image may be from before kubeadm upgrade.
        bool keepsImage = isStacked && EtcdImage.Parse(pod.Image) is { Tag: not null };
        return keepsImage ? new(EtcdManifest.Write(EtcdImage.With(context.Topology, pod.Image), after), ManifestChange.Identity) : null;
    }

    private static void Warn(ClusterContext context, EtcdMember member, bool isKept, string manifest)
    {
        string desired = SecretVariables.KeepFrom(EtcdManifest.Write(context.Topology, member), manifest);
        string drift = ManifestDrift.Of(EtcdPod.Parse(manifest)!, EtcdPod.Parse(desired)!);
        if (drift.Length > 0)
        {
            Message consequence = isKept
                ? "The differences are kept. To put them in the topology, run:" + CommandText.Refresh(context.Topology, context.StagingPath)
                : "The member cannot start with this manifest, so it gets the topology's.";
            context.Events.Warning(
                $"{member}: the manifest on the host (-) differs from the topology (+).\n{TerminalText.SetOff(drift)}\n" + consequence);
            if (isKept)
            {
                context.Events.Recommend(new FollowUp.DiscardManifestEdits());
            }
        }
    }
}
