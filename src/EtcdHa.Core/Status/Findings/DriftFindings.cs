using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Finds hosts that differ from the topology or from each other.</summary>
internal static class DriftFindings
{
    public static IEnumerable<Finding> FindDrift(StatusFacts facts)
    {
        // An unfinished operation makes the hosts differ on purpose, and LocalStateFindings reports an outdated topology.
        if (HasUnfinishedOperation(facts) || IsTopologyOutdated(facts) || !QuorumVerdict.CanJudgeMembers(facts))
        {
            return [];
        }

        if (facts.Topology.ManagedBy != EtcdManager.EtcdHa)
        {
            return [.. FindDifferingSchedules(facts), .. FindDifferingSoftware(facts)];
        }

        return
        [
            .. FindDifferingCas(facts),
            .. FindDifferingImages(facts),
            .. FindDifferingSchedules(facts),
            .. FindInvalidFiles(facts),
            .. FindPendingChanges(facts),
            .. FindDifferingSoftware(facts),
        ];
    }

    /// <summary>Finds the members that are down, and share no CA with the others. Each host alone can look valid.</summary>
    public static IEnumerable<Finding> FindMembersWithOtherCa(StatusFacts facts)
    {
        EtcdMember[] members = [.. HostsWithOtherCa(facts).Select(host => host.Member)];
        if (members.Length == 0)
        {
            yield break;
        }

        ExaminedHost usual = HostWithUsualCa(facts)!;
        string path = members[0].PathOf(facts.Topology, KubeadmCertificates.CaCertificateFile);
        yield return new Finding(
            HostsDiffer, facts.HasQuorum ? Warning : Critical, null,
            $"{path} is another CA than on {usual.Member}, so the members reject each other's certificates",
            StepsToReplaceCa(facts, members, usual))
        {
            Members = [.. members.Select(member => member.Name)],
            Stops = [.. members.Where(member => StartVerdict.HasUsableData(facts, member)).Select(member => member.Name)],
            Runbook = Runbooks.For(PeerCertificateRejected, facts.Topology),
        };
    }

    private static Proposal[] StepsToReplaceCa(StatusFacts facts, EtcdMember[] members, ExaminedHost usual)
    {
        string names = Proposals.Names(members);
        bool isStaged = facts.Topology.ManagedBy == EtcdManager.EtcdHa && facts.Roles.TrustsStagedCa(usual) == true;
        if (!isStaged || !(facts.Staged.HasCaKey || usual.AppliedSettings.HasCaKey))
        {
            string task = $"Have the CA of {usual.Member} issue the certificates of {names}. Put them and that CA's certificate on each "
                + "of those hosts, and restart etcd there.";
            return [Proposals.Manual(Effect.ReplacesKeys | Effect.ConnectsMembers, task, members)];
        }

        Proposal issue = new Proposal($"Issue certificates for {names} from the CA of {usual.Member}.", "New-EtcdCertificateSet")
            .With("Member", members.Select(member => member.Name).ToArray()).With("Reissue", true);
        if (!facts.Staged.HasCaKey)
        {
            return [facts.Commands.DownloadCaKey().Preparing(issue), issue.Blocked("the staging folder lacks the CA key")];
        }

        // etcd reads its CA only when it starts. Only with every host in sight is it certain that these members have no quorum.
        Proposal stop = Proposals.OnMembers($"Stop etcd on {names}.", "Stop-EtcdMember", new StopRequest(members));
        if (!facts.HasQuorum && HostsWithPeerCa(facts).Count() == facts.Topology.Members.Count)
        {
            // The command would first wait two minutes for members that never answer.
            stop = stop.AllowingQuorumLoss().With("HealthTimeout", "10s");
        }

        Proposal copy = Proposals.OnMembers(
            $"Replace the CA and the certificates on {names}.", "Copy-EtcdMemberFiles", new(ClusterOperation.ReplaceFiles, members));
        return [issue, stop, copy.With("ReplaceCa", true), facts.Commands.Start(members)];
    }

    private static ExaminedHost[] HostsWithOtherCa(StatusFacts facts)
    {
        if (HasUnfinishedOperation(facts) || HostWithUsualCa(facts)?.Ca is not { } usual)
        {
            return [];
        }

        return [.. HostsWithPeerCa(facts).Where(host => !facts.IsHealthy(host.Member) && !host.Ca!.Overlaps(usual))];
    }

    // A majority with one CA may have a quorum that the workstation cannot see, so it outranks the staging folder.
    private static ExaminedHost? HostWithUsualCa(StatusFacts facts)
    {
        ExaminedHost[] hosts = [.. HostsWithPeerCa(facts)];
        return hosts.MaxBy(host => (facts.IsHealthy(host.Member), MayHaveQuorum(host), facts.Roles.TrustsStagedCa(host) == true));

        bool MayHaveQuorum(ExaminedHost host)
            => facts.Topology.Members.Count - hosts.Count(other => !other.Ca!.Overlaps(host.Ca!)) >= facts.Majority;
    }

    private static IEnumerable<ExaminedHost> HostsWithPeerCa(StatusFacts facts)
        => facts.Members.Where(host => host.Ca?.Document is not null && !host.Member.HasSeparatePeerCa(facts.Topology));

    private static bool HasUnfinishedOperation(StatusFacts facts)
    {
        bool isRotatingCa = facts.Staged.IsRotatingCa || UnfinishedRule.RecordedRotation(facts) is not null;
        bool isRestoring = facts.OwnHosts.Any(host => host.Restore is not null || host.IsControlPlaneStopped);
        bool isUnknown = UnfinishedRule.UnknownOperations(facts) is not null;
        return isRotatingCa || isRestoring || isUnknown || UnfinishedRule.IsUpgrading(facts) || facts.Claims.Migration is not null;
    }

    private static bool IsTopologyOutdated(StatusFacts facts)
        => facts.StagingError is not null || facts.IsOtherCluster || FreshnessRule.IdentityDifferences(facts).Any();

    private static IEnumerable<Finding> FindDifferingCas(StatusFacts facts)
    {
        Proposal list = Proposals.Inspect("List the certificates, and find the host with the wrong CA.", "Get-EtcdCertificate");
        return CompareHosts(facts, "the CA", facts.Members.Except(HostsWithOtherCa(facts)), CaFingerprintsOf, list);
    }

    private static string? CaFingerprintsOf(ExaminedHost host)
        => host.Ca is { } ca ? string.Join(" and ", ca.Fingerprints.Order(StringComparer.Ordinal)) : null;

    private static IEnumerable<Finding> FindDifferingImages(StatusFacts facts)
    {
        ExaminedHost[] hosts = [.. facts.Members.Where(host => host.Image is not null)];
        if (facts.Claims.Of(hosts, host => host.Image) is not { } usual)
        {
            yield break;
        }

        string desired = EtcdImage.For(facts.Topology);
        foreach (ExaminedHost host in hosts.Where(host => !EtcdImage.AreSame(host.Image!, desired)))
        {
            bool isNewer = EtcdImage.VersionIn(desired) is { } version && host.Version > version;
            bool isLikeOtherHosts = usual.IsUndisputed && host.Image == usual.Value;
            if (isLikeOtherHosts && isNewer)
            {
                // The cluster was upgraded from another workstation. LocalStateFindings reports the outdated topology.
                continue;
            }

            string evidence = $"the manifest uses the image {TerminalText.Line(host.Image!)} instead of {desired}";
            Proposal[] steps = isLikeOtherHosts ? RefreshOrApply(facts) : StepsForOddImage(facts, host, isNewer);
            yield return new Finding(ImageDiffers, Warning, host.Member.Name, evidence, steps);
        }
    }

    // A refresh ignores the image of a single host, and an installation refuses to downgrade it.
    private static Proposal[] StepsForOddImage(StatusFacts facts, ExaminedHost host, bool isNewer)
    {
        Proposal choose = Proposals.Manual(
            Effect.CorrectsSettings,
            $"Upgrade the other members, or undo the change. {Runbooks.See(ImageDiffers, "If one host has a newer image")}", host.Member);
        return [Proposals.FindCause(host.Member), isNewer ? choose : ApplyTopology(facts)];
    }

    private static IEnumerable<Finding> FindDifferingSchedules(StatusFacts facts)
    {
        // If the hosts agree with each other, the topology is outdated or not applied yet. Other findings report that.
        if (facts.Claims.Of(facts.Members, host => host.AppliedSettings.Schedule) is not { } usual || usual.Others.Count == 0)
        {
            yield break;
        }

        EtcdBackupScheduleSettings? desired = facts.Topology.BackupSchedule;
        bool contradictsMostHosts = usual.IsMajority && usual.Value != desired;
        IEnumerable<ExaminedHost> oddHosts = usual.IsMajority ? usual.Others : facts.Members;
        foreach (ExaminedHost host in oddHosts)
        {
            // BackupFindings reports a missing timer.
            EtcdBackupScheduleSettings? own = host.AppliedSettings.Schedule;
            if (own is null || own == desired)
            {
                continue;
            }

            string evidence = "the backup schedule differs from the topology and from other hosts";
            if (own.Copy is not null && own.Copy != desired?.Copy)
            {
                evidence += $". It copies the backups {TopologyGrants.Describe(own.Copy)}";
            }

            string task = "Overwrite it. " + Runbooks.See(HostsDiffer, "If one host has another backup schedule");
            Proposal overwrite = Proposals.Manual(Effect.ChangesHost, task, host.Member).When(!contradictsMostHosts)
                .If(Questions.IsUnwanted.About($"the schedule of {host.Member}"));
            yield return new Finding(HostsDiffer, Warning, host.Member.Name, evidence, Proposals.FindCause(host.Member), overwrite);
        }
    }

    private static IEnumerable<Finding> FindInvalidFiles(StatusFacts facts)
    {
        foreach (EtcdFileCheck file in facts.OwnHosts.SelectMany(host => host.FileChecks).Where(file => !file.Passed))
        {
            yield return new Finding(
                FileInvalid, Warning, file.Member.Name, $"{file.Path}: {string.Join("; ", file.Findings)}", StepsToFixFile(facts, file));
        }
    }

    private static Proposal[] StepsToFixFile(StatusFacts facts, EtcdFileCheck file)
    {
        // With the topology's manifest, etcd would start without its data. The finding about the data directory has the remedy.
        bool isAboutData = file.Path == MemberItems.ManifestPath || file.Path == facts.Topology.DataDir;
        HostEtcd host = facts.HostOf(file.Member)!.Etcd;
        if (isAboutData && NextStartRule.DataElsewhere(file.HostName, facts.Topology, file.Member, host) is not null)
        {
            return [];
        }

        bool isPlanned =
            facts.Drift.OrNull?.Steps.Any(change => change.Member?.Name == file.Member.Name && change.Target == file.Path) == true;
        if (isPlanned)
        {
            return RefreshOrApply(facts);
        }

        string task = file.IsExpected
            ? $"Correct {file.Path} on {file.Member}."
            : $"Delete {file.Path} on {file.Member} if it is not needed.";
        return [Proposals.Manual(Effect.ChangesHost, task, file.Member)];
    }

    private static IEnumerable<Finding> FindPendingChanges(StatusFacts facts)
    {
        if (facts.Drift.OrNull is { IsEmpty: false } plan)
        {
            yield return new Finding(
                ChangesPending, Warning, null, $"the hosts differ from the topology. {plan.Summary}", RefreshOrApply(facts));
        }
        else if (facts.Drift is NotRequested && facts.Members.Where(host => LacksEdit(facts, host)).ToArray() is [_, ..] hosts)
        {
            string names = Proposals.Names(hosts.Select(host => host.Member));
            yield return new Finding(
                ChangesPending, Info, null,
                $"the topology differs from the settings that were applied to {names}. Get-EtcdCluster -Detailed shows the differences");
        }
    }

    // The staging folder has the topology that was last applied. Comparing with it first saves parsing each manifest in every status.
    private static bool LacksEdit(StatusFacts facts, ExaminedHost host)
    {
        EtcdTopology? applied = facts.Staged.Topology;
        EtcdMember? before = applied?.Members.FirstOrDefault(member => member.Name == host.Member.Name);
        bool isEdited = before is not null && EtcdManifest.Write(applied!, before) != EtcdManifest.Write(facts.Topology, host.Member);
        return isEdited && host.Etcd.Manifest is not null && host.HasOtherManifestThan(facts.Topology)
            && !host.HasOtherManifestThan(applied!);
    }

    private static List<Finding> FindDifferingSoftware(StatusFacts facts)
    {
        Proposal alignKubelets = Proposals.Manual(Effect.ChangesHost, "Install the same kubelet version on all hosts, one host at a time.");
        List<Finding> findings =
            [.. CompareHosts(facts, "the kubelet version", facts.OwnHosts, host => host.Kubelet?.Version, alignKubelets)];

        Proposal alignImages = Proposals.Manual(Effect.ChangesHost, "Pull the same image on all hosts, or pin its digest in the topology.");

        // Each tool reports another kind of digest.
        foreach (IGrouping<(string? Image, string? Tool), ExaminedHost> sameImage in
            facts.OwnHosts.GroupBy(host => (host.Image, host.ImageDigest?.Tool)))
        {
            string subject = $"the digest of {sameImage.Key.Image}";
            findings.AddRange(CompareHosts(facts, subject, sameImage, host => host.ImageDigest?.Digest, alignImages));
        }

        return findings;
    }

    // Only the operator knows whether the topology or the hosts are correct.
    private static Proposal[] RefreshOrApply(StatusFacts facts)
    {
        Proposal refresh = facts.Commands.Refresh().If(Questions.HostsWereChanged);
        Proposal apply = ApplyTopology(facts);

        // A refresh would overwrite an edit that has not been applied yet.
        bool isEdited = facts.Drift.OrNull?.Steps.Any(change => change.Target == facts.Staged.TopologyPath) == true;
        return isEdited ? [apply, refresh] : [refresh, apply];
    }

    private static Proposal ApplyTopology(StatusFacts facts)
        => facts.Commands.InstallManifest(facts.Topology.Members).When(facts.IsComplete) with
        {
            Description = "Apply the topology to the hosts.",
        };

    // Returns one finding if the hosts have different values, and otherwise none.
    private static IEnumerable<Finding> CompareHosts(
        StatusFacts facts, string subject, IEnumerable<ExaminedHost> hosts, Func<ExaminedHost, string?> valueOf, Proposal step)
    {
        IGrouping<string?, EtcdMember>[] groups =
            [.. hosts.GroupBy(valueOf, host => host.Member).Where(group => !string.IsNullOrEmpty(group.Key))];
        if (groups.Length < 2)
        {
            yield break;
        }

        // The finding names a member only if that member alone differs from most hosts.
        HostClaim<ExaminedHost, string?> usual = facts.Claims.Of(hosts.Where(host => valueOf(host) is not null), valueOf)!;
        string? oddMember = usual.IsMajority && usual.Others.Count == 1 ? usual.Others[0].Member.Name : null;
        string values = string.Join("; ", groups.Select(group => $"{group.Key} on {Proposals.Names(group)}"));
        yield return new Finding(HostsDiffer, Warning, oddMember, $"{subject} differs between hosts: {values}", step);
    }
}
