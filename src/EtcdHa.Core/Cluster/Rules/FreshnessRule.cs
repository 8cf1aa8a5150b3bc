using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Records;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>Prevents a stale topology or staging folder from overwriting newer state on the hosts.</summary>
internal static class FreshnessRule
{
    /// <summary>Refuses a topology whose cluster ID is outdated, as it is after a restore.</summary>
    public static EtcdHaException? ClusterIdRefusal(ClusterFacts facts, ChangeRequest request)
    {
        bool resumesRestore = request.Operation is Restore && facts.Hosts.Any(h => h.Restore is not null);
        return !resumesRestore && NewerClusterId(facts) is { } newer ? StaleError(facts, newer) : null;
    }

    /// <summary>
    /// Refuses a topology that lacks current members. A cluster that has moved to other hosts would appear to be lost, and a restore would
    /// then start a second cluster.
    /// </summary>
    public static EtcdHaException? UnlistedMembersRefusal(ClusterFacts facts, ChangeRequest request)
    {
        if (request.Operation is Auxiliary or Stop or Migrate)
        {
            return null;
        }

        List<string> newer = [];
        bool looksLost = facts.Roles.WithoutData.Count() >= facts.Majority;
        if (looksLost)
        {
            newer.AddRange(NewerMembers(facts, request));
        }

        newer.AddRange(Unlisted(facts));
        newer.AddRange(OnOtherHosts(facts));
        return newer.Count > 0 ? StaleError(facts, string.Join("; ", newer)) : null;
    }

    /// <summary>Refuses to overwrite the hosts with an old CA, old certificates, an old member list or an old etcd version.</summary>
    public static EtcdHaException? ContentRefusal(ClusterFacts facts, ChangeRequest request)
    {
        List<string> newer =
        [
            .. CaDifferences(facts, request.Operation),
            .. NewerCertificates(facts, request.Operation),
            .. RelevantMemberDifferences(facts, request),
            .. CaKeyDifferences(facts, request.Operation),
            .. request.IsRecovery ? [] : ScheduleDifferences(facts, request),
            .. SettingDifferences(facts, request),
        ];
        if (request.InstallsMembers)
        {
            newer.AddRange(FurtherCas(facts));
        }

        return newer.Count > 0 ? StaleError(facts, string.Join("; ", newer)) : VersionRefusal(facts, request);
    }

    /// <summary>Returns every difference between etcd's member list and the topology; empty if the list is unknown or outdated.</summary>
    public static IEnumerable<string> MemberDifferences(ClusterFacts facts)
    {
        foreach (EtcdMember member in facts.Topology.Members)
        {
            if ((DescribeIfRenamedOrMoved(facts, member) ?? DescribeIfRemoved(facts, member)) is { } difference)
            {
                yield return difference;
            }
        }

        foreach (EtcdClusterMember entry in facts.Membership.Current ?? [])
        {
            bool isInTopology =
                facts.Topology.Members.Any(member => facts.Membership.EntryAt(member) == entry || member.Name == entry.Name);
            if (!isInTopology)
            {
                yield return $"the cluster has member {entry.Id} at {string.Join(", ", entry.PeerUrls)}, which is not in the topology";
            }
        }
    }

    /// <summary>Returns the differences that keep the workstation from recognizing or reaching the cluster's members.</summary>
    public static IEnumerable<string> IdentityDifferences(ClusterFacts facts)
    {
        if (NewerClusterId(facts) is { } newer)
        {
            return [newer];
        }

        return
        [
            .. Unlisted(facts),
            .. OnOtherHosts(facts),
            .. CaDifferences(facts, Install),
            .. facts.Topology.Members.Select(member => DescribeIfRenamedOrMoved(facts, member)).OfType<string>(),
        ];
    }

    /// <summary>Returns the certificates, settings and versions that are newer on the hosts than on the workstation.</summary>
    public static IEnumerable<string> FileDifferences(ClusterFacts facts)
    {
        List<string> newer =
        [
            .. NewerCertificates(facts, Install),
            .. CaKeyDifferences(facts, Install),
            .. ScheduleDifferences(facts, new(Install, [])),
            .. SettingDifferences(facts, new(Install, facts.Topology.Members)),
            .. FurtherCas(facts),
        ];
        if (Versions(facts, facts.Members) is var (running, desired) && desired < running && IsAgreed(facts, running))
        {
            newer.Add(OlderVersion(running, desired));
        }

        return newer;
    }

    /// <summary>Returns the settings that most hosts have recorded for this cluster; null if they have not.</summary>
    public static SettingsRecord? RecordedSettings(ClusterFacts facts)
        => facts.Claims.Of(facts.Members, host => host.AppliedSettings.Record) is { IsMajority: true, Value: { } record }
            && record.Uid == facts.Identity.Uid ? record : null;

    /// <summary>Returns the names of the settings that another folder has applied, and that the topology would overwrite.</summary>
    public static IReadOnlyList<string> UnseenSettings(ClusterFacts facts)
    {
        if (RecordedSettings(facts) is not { } applied)
        {
            return [];
        }

        return applied.OverwrittenBy(facts.Topology, facts.Staged.SeenSettings?.Uid == applied.Uid ? facts.Staged.SeenSettings : null);
    }

    // For a member that is down, the same commands may be the recovery, and a setting must not block that.
    private static IEnumerable<string> SettingDifferences(ClusterFacts facts, ChangeRequest request)
    {
        bool isRoutine = request.Operation switch
        {
            Install or CopyFiles or ConfigureKubelet => request.Targets.Any(facts.IsHealthy),
            AddMember => facts.IsComplete,
            _ => false,
        };
        if (isRoutine && UnseenSettings(facts) is [_, ..] names)
        {
            yield return $"someone has applied a later topology, with another {TerminalText.List(names, 5)} "
                + "(if version control has that topology, update your file from there instead)";
        }
    }

    private static EtcdClusterException StaleError(ClusterFacts facts, string newer)
        => new(EtcdError.LocalStateStale, newer, facts.Refresh) { Subject = facts.Topology };

    private static string? NewerClusterId(ClusterFacts facts)
    {
        IGrouping<string?, HostFacts>? newer = facts.Hosts
            .Where(h => h.IsInstalled && facts.Roles.Of(h) == HostRole.Leftover)
            .GroupBy(h => h.ClusterId).MaxBy(group => (group.Key == facts.RunningClusterId, group.Count()));
        if (newer is null)
        {
            return null;
        }

        // The cluster that has a quorum is the current one, however many of the topology's hosts have other data.
        bool isCurrent = facts.RunningClusterId is { } running
            ? running == newer.Key
            : newer.Count() >= facts.Majority || !facts.Members.Any();
        if (!isCurrent)
        {
            return null;
        }

        // In these states, the hosts have several IDs, and a refresh could take the wrong one.
        if (UnfinishedRule.IsRestoring(facts) || facts.Roles.WithOwnCluster.Count > 0 || facts.Membership.IsSplit)
        {
            return null;
        }

        return $"the hosts have cluster ID {newer.Key}, and the topology has {facts.ClusterId ?? "a different ID"}";
    }

    // The member list of a node that has started alone is older than the topology, and a restore brings the other members back.
    private static IEnumerable<string> NewerMembers(ClusterFacts facts, ChangeRequest request)
        => request.Operation is Restore && facts.ListVerdict.Is(MemberListDoubt.StartedAlone) ? [] : MemberDifferences(facts);

    private static IEnumerable<string> Unlisted(ClusterFacts facts) => facts.UnlistedMembers switch
    {
        IReadOnlyList<string> members => members.Select(member => $"cluster member {member} is not in the topology"),

        // The search fails without a client certificate, as on the new workstation of a recovery. A restore makes a search of its own.
        NotRequested or Failed => [],
    };

    private static IEnumerable<string> OnOtherHosts(ClusterFacts facts)
        => facts.Topology.Members.Where(facts.Membership.AnswersFromOtherHost)
        .Select(member => $"{member} answers at {UrlOf(facts, member)}, but does not run on the host {member.Address}");

    // A member that does not answer at the topology's URL is checked at the one in the member list.
    private static string UrlOf(ClusterFacts facts, EtcdMember member)
        => facts.View.Find(member)?.Health?.Endpoint ?? member.ClientUrl(facts.Topology);

    private static IEnumerable<string> CaDifferences(ClusterFacts facts, ClusterOperation operation)
    {
        if (operation is Auxiliary or ReplaceFiles or ConfigureKubelet or UninstallCluster)
        {
            yield break;
        }

        bool?[] trust = [.. facts.Members.Select(facts.Roles.TrustsStagedCa)];
        if (trust.Contains(false) && !trust.Contains(true))
        {
            yield return "the hosts trust a different CA than the one in the staging folder";
        }
    }

    // A blank host has no CA file to compare. It would lock out clients that the other members accept, or accept those of a removed CA.
    private static IEnumerable<string> FurtherCas(ClusterFacts facts)
    {
        if (facts.Staged is not { Ca: { } staged, IsRotatingCa: false } || UnfinishedRule.RecordedRotation(facts) is not null)
        {
            return [];
        }

        HostFacts[] hosts = [.. facts.Members.Where(host => facts.Roles.TrustsStagedCa(host) == true)];
        if (facts.Claims.Of(hosts, host => SetOf(host.Ca!)) is not { IsUndisputed: true } claim || claim.Value == SetOf(staged))
        {
            return [];
        }

        // The only remedy is a refresh, which must not be needed to trust a CA that only a minority names.
        bool addsCa = claim.Hosts[0].Ca!.Fingerprints.Except(staged.Fingerprints).Any();
        return claim.IsMajority || !addsCa ? ["the hosts do not trust the same CAs as the staging folder"] : [];

        static string SetOf(PlacedCertificate file) => string.Join(' ', file.Fingerprints.Distinct().Order(StringComparer.Ordinal));
    }

    // All hosts are compared, because the targets may have no certificates. For example, a member under repair may have lost its files.
    private static IEnumerable<string> NewerCertificates(ClusterFacts facts, ClusterOperation operation)
    {
        bool issuesNewOnes = operation is RenewCertificates or RotateCa;
        bool copiesStagedOnes =
            operation is Install or CopyFiles or ReplaceFiles or Upgrade or AddMember or RepairMember or ChangeMember or Restore;
        if (!issuesNewOnes && !copiesStagedOnes)
        {
            yield break;
        }

        foreach (HostFacts host in facts.OwnHosts.Where(host => facts.Roles.TrustsStagedCa(host) == true))
        {
            string[] names = [.. KubeadmCertificates.LeafNames.Where(name => IsNewer(host, name))];
            if (names.Length > 0)
            {
                yield return $"{host.Member} has newer certificates ({string.Join(", ", names)})";
            }
        }

        bool IsNewer(HostFacts host, string name)
        {
            if (!host.Certificates.TryGetValue(name, out PlacedCertificate? placed)
                || !facts.Staged.Leaves.TryGetValue((host.Member.Name, name), out PlacedCertificate? staged)
                || !placed.Supersedes(staged, facts.Staged.Ca!, facts.Topology, facts.Now))
            {
                return false;
            }

            if (!issuesNewOnes)
            {
                return true;
            }

            // A new certificate replaces the host's without a loss, unless the host's has something that the new one would lack.
            return placed.Document!.KeyAlgorithm != staged.Document!.KeyAlgorithm
                || CertificateChecks.ExtraSansAndUsages(placed.Pem, KubeadmCertificates.LeafOf(facts.Topology, host.Member, name)).Any();
        }
    }

    // This rule and the next find settings that another operator changed on the hosts. A setting that differs from the last applied
    // topology is this operator's own edit, and is not reported.
    private static IEnumerable<string> CaKeyDifferences(ClusterFacts facts, ClusterOperation operation)
    {
        EtcdTopology topology = facts.Topology;
        bool copiesKey = operation is Install or CopyFiles or Upgrade or AddMember or RepairMember or ChangeMember or Restore or RotateCa;
        bool isApplied = facts.IsBootstrapped && facts.Staged.Topology is { } applied && topology.CaKeyHost == applied.CaKeyHost;
        bool wouldCopyKey = copiesKey && isApplied && facts.Staged is { HasCaKey: true, IsRotatingCa: false };
        if (wouldCopyKey && facts.Members.Any(h => topology.HasCaKey(h.Member) && h.Ca is not null && !h.AppliedSettings.HasCaKey))
        {
            yield return $"the CA key has been removed from host {topology.CaKeyHost} "
                + "(to copy the key there again, run Copy-EtcdMemberFiles -ReplaceCa)";
        }
    }

    public static IEnumerable<string> ScheduleDifferences(ClusterFacts facts, ChangeRequest request)
    {
        if (!facts.IsBootstrapped || request.ScheduleFor(facts.Topology) is not { } desired)
        {
            yield break;
        }

        if (facts.Staged.Topology?.BackupSchedule is not { } applied || facts.Topology.BackupSchedule != applied)
        {
            yield break;
        }

        // An interrupted change has left the desired schedule on some hosts.
        EtcdBackupScheduleSettings[] timers =
            [.. facts.Members.Select(h => h.AppliedSettings.Schedule).OfType<EtcdBackupScheduleSettings>()];
        bool isAgreed = facts.Claims.Of(facts.Members, h => h.AppliedSettings.Schedule) is { IsUndisputed: true, Value: not null };
        if (isAgreed && !timers.Contains(applied) && !timers.Contains(desired))
        {
            yield return "the hosts have a different backup schedule than the topology";
        }
    }

    private static IEnumerable<string> RelevantMemberDifferences(ClusterFacts facts, ChangeRequest request) => request.Operation switch
    {
        Restore when request.RollsBack => NewerMembers(facts, request),
        Auxiliary or Restore or Migrate => [],

        // Compare only the names. The peer URLs may differ after an interrupted membership change, so the command checks them itself.
        AddMember or RemoveMember or RepairMember => facts.Topology.Members.Select(m => DescribeIfRenamed(facts, m)).OfType<string>(),
        ChangeMember => facts.Topology.Members.Where(m => !request.IsTarget(m)).Select(m => DescribeIfRenamed(facts, m)).OfType<string>(),

        // These operations do not write the member list to any host, so only their targets must match it.
        Operate or Stop or UninstallCluster or ConfigureKubelet
            => request.Targets.Select(m => DescribeIfRenamedOrMoved(facts, m)).OfType<string>(),
        _ => MemberDifferences(facts),
    };

    private static string? DescribeIfRenamedOrMoved(ClusterFacts facts, EtcdMember member)
        => DescribeIfRenamed(facts, member) ?? DescribeIfMoved(facts, member);

    private static string? DescribeIfRenamed(ClusterFacts facts, EtcdMember member)
    {
        if (facts.Membership.Current is null || facts.Membership.EntryAt(member) is not { } entry)
        {
            return null;
        }

        bool hasOtherName = !string.IsNullOrEmpty(entry.Name) && entry.Name != member.Name;
        return hasOtherName ? $"the member at {member.PeerUrl(facts.Topology)} is named {entry.Name}, not {member}" : null;
    }

    private static string? DescribeIfMoved(ClusterFacts facts, EtcdMember member)
    {
        EtcdClusterMember? withName = facts.Membership.Current?.FirstOrDefault(entry => entry.Name == member.Name);
        if (withName is null || facts.Membership.EntryAt(member) is not null)
        {
            return null;
        }

        return $"{member} is at {string.Join(", ", withName.PeerUrls)}, not at {member.PeerUrl(facts.Topology)}";
    }

    private static string? DescribeIfRemoved(ClusterFacts facts, EtcdMember member)
    {
        bool isRemoved = facts.Membership.Current is not null && facts.Membership.EntryAt(member) is null;
        return isRemoved ? $"{member} is no longer a member of the cluster" : null;
    }

    private static EtcdClusterException? VersionRefusal(ClusterFacts facts, ChangeRequest request)
    {
        // A repair discards the member's data, so it is no downgrade.
        HostFacts[] hosts = [.. facts.Members.Where(h => request.Operation is not RepairMember || !request.IsTarget(h.Member))];
        if (request.Operation is not (Install or AddMember or RepairMember or ChangeMember or Restore or Migrate)
            || Versions(facts, hosts) is not var (running, desired))
        {
            return null;
        }

        // A stacked node does not get the topology's version if it has a manifest, or if an interrupted attempt has moved that away.
        bool HasManifest(HostFacts host) => host.Etcd.ManifestVersion is not null || host.Restore is not null || host.Operations.Count > 0;
        bool keepsImages = request.Operation is Restore or RepairMember && EtcdManifest.KeepsImages(facts.Topology);
        if (keepsImages && facts.Hosts.Where(h => request.IsTarget(h.Member)).All(HasManifest))
        {
            return null;
        }

        // One host is enough to stop a downgrade, but a refresh would not take its version.
        if (desired < running && !IsAgreed(facts, running))
        {
            if (facts.Claims.Of(hosts, h => h.Version) is { IsMajority: true, Value: { } usual } && desired < usual)
            {
                return StaleError(facts, OlderVersion(usual, desired));
            }

            string newer = string.Join(", ", hosts.Where(h => h.Version == running).Select(h => h.Member));
            CommandLine upgrade =
                CommandText.WithStaging(facts.Topology, facts.Staged.Path, "Update-EtcdCluster", $"-EtcdVersion {running}");
            return new(EtcdError.HostVersionNewer, newer, running, desired, upgrade) { Subject = facts.Topology };
        }

        if (desired < running)
        {
            return StaleError(facts, OlderVersion(running, desired));
        }

        return desired.Minor != running.Minor
            ? new EtcdClusterException(EtcdError.MinorVersionChange, running, desired, facts.Refresh) { Subject = facts.Topology }
            : null;
    }

    // Returns the newest etcd version on the hosts and the topology's version; null if they cannot be compared.
    private static (Version Running, Version Desired)? Versions(ClusterFacts facts, IEnumerable<HostFacts> hosts)
    {
        if (!facts.IsBootstrapped || UnfinishedRule.IsUpgrading(facts))
        {
            return null;
        }

        return hosts.Max(h => h.Version) is { } running && EtcdImage.VersionIn(EtcdImage.For(facts.Topology)) is { } desired
            ? (running, desired)
            : null;
    }

    private static bool IsAgreed(ClusterFacts facts, Version version)
        => facts.Claims.Of(facts.Members.Where(h => h.Version is not null), h => h.Version) is { IsUndisputed: true } claim
            && claim.Value == version;

    private static string OlderVersion(Version running, Version desired)
        => $"the members run etcd {running}, but the topology specifies etcd {desired}";
}
