using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Checks whether an existing member can restart with a new manifest and keep its identity and data.
/// </summary>
internal static class RestartRule
{
    public static EtcdHostException? Refusal(string hostName, EtcdMember member, string manifest, HostEtcd host, ClusterView? view)
    {
        if (IdentityRule.Changes(member, manifest, host, view) is { Count: > 0 } changes)
        {
            return new(EtcdError.MemberIdentityConflict, hostName, member.Name, string.Join(", ", changes)) { Subject = member };
        }

        if (VersionOf(manifest) is not { } desired)
        {
            return null;
        }

        if (ValueRefusal(ManifestDifference.CommandOf(manifest) ?? [], desired) is { } unsupported)
        {
            return unsupported;
        }

        if (view is null)
        {
            return null;
        }

        bool keepsVersion = host.Manifest is not null && VersionOf(host.Manifest) == desired;
        return keepsVersion ? null : CheckVersion(hostName, member, desired, view);
    }

    /// <summary>
    /// Refuses a value that this etcd version does not know. The topology's validation allows it, because a failed upgrade can have
    /// recorded such a pair, and the topology must still open for the rollback.
    /// </summary>
    public static EtcdHostException? ValueRefusal(IEnumerable<string> arguments, Version? etcd)
    {
        foreach (string argument in arguments)
        {
            if (etcd is not null && EtcdFlags.FindValue(argument) is { } span && !span.Includes(etcd))
            {
                return new(EtcdError.ExtraArgValueUnsupported, argument, etcd, span);
            }
        }

        return null;
    }

    /// <summary>Refuses a manifest with a setting that etcd certainly rejects, unless the member already has that fault.</summary>
    /// <param name="found">The member's present manifest; null if it has none.</param>
    public static EtcdHostException? SettingRefusal(EtcdMember member, string manifest, string? found)
    {
        IEnumerable<RejectedSetting> known = EtcdPod.Parse(found)?.RejectedSettings ?? [];
        string reasons = string.Join(", and ", EtcdPod.Parse(manifest)?.RejectedSettings.Except(known).Select(one => one.Reason) ?? []);
        if (reasons.Length > 0)
        {
            return new(EtcdError.EtcdSettingRejected, member, reasons) { Subject = member };
        }

        IEnumerable<string> arguments = ManifestDifference.CommandOf(manifest) ?? [];
        return ValueRefusal(arguments.Except(ManifestDifference.CommandOf(found ?? "") ?? []), VersionOf(manifest));
    }

    /// <summary>Returns the etcd version of a manifest's image; null if the image has no version.</summary>
    public static Version? VersionOf(string manifest)
        => ManifestDifference.ImageOf(manifest) is { } image ? EtcdImage.VersionIn(image) : null;

    private static EtcdHostException? CheckVersion(string hostName, EtcdMember member, Version desired, ClusterView view)
    {
        EtcdEndpointHealth[] running =
            [.. view.Quorum.Members.Select(m => m.Health).OfType<EtcdEndpointHealth>().Where(h => h.Version is not null)];
        if (running.Length == 0 || view.Find(member)?.Health?.Version == desired.ToString())
        {
            return null;
        }

        // An older etcd cannot read the stored data. The format may be uncertain, though: a member that has not reported its version may
        // still have an older one.
        int data = view.DataMinor ?? 0;
        bool isKnown = running.Length == view.Quorum.Members.Count || running.All(h => h.StorageVersion is not null);
        if (desired.Minor < data && isKnown)
        {
            return new(EtcdError.DowngradeUnsupported, hostName, $"3.{data}", desired) { Subject = member };
        }

        EtcdEndpointHealth oldest = running.MinBy(h => EtcdImage.VersionOf(h.Version!))!;
        IReadOnlyList<Version> path = EtcdUpgrade.Path(EtcdImage.VersionOf(oldest.Version!) ?? desired, desired);
        return path.Count == 1 ? null
            : new(EtcdError.UpgradeSkipsVersion, hostName, oldest.Version, desired, string.Join(", then ", path)) { Subject = member };
    }
}
