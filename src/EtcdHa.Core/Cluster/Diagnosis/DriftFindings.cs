using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Releases;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Finds hosts that differ from the topology or from each other.</summary>
internal static class DriftFindings
{
    public static IEnumerable<EtcdFinding> Of(Advice advice)
    {
        ClusterFacts facts = advice.Facts;

        // An unfinished operation makes the hosts differ on purpose, and an outdated topology has its own finding.
        bool isRotatingCa = facts.Staged.IsRotatingCa || UnfinishedRule.RecordedRotation(facts) is not null;
        bool isUnfinished = isRotatingCa || UnfinishedRule.IsUpgrading(facts) || facts.Migration is not null;
        bool isOutdated = facts.StagingError is not null || facts.IsOtherCluster || FreshnessRule.IdentityDifferences(facts).Any();
        if (isUnfinished || isOutdated)
        {
            return [];
        }

        if (facts.Topology.ManagedBy != EtcdManager.EtcdHa)
        {
            return OfSoftware(advice);
        }

        return [.. OfCa(advice), .. OfImages(advice), .. OfFiles(advice), .. OfPlan(advice), .. OfSoftware(advice)];
    }

    // A member that is down because of its CA or its image already has a finding.
    private static IEnumerable<InspectedHost> HealthyHosts(ClusterFacts facts) => facts.Members.Where(h => facts.IsHealthy(h.Member));

    private static IEnumerable<EtcdFinding> OfCa(Advice advice) => Difference(
        advice, "the CA", HealthyHosts(advice.Facts),
        host => host.Ca is { } ca ? string.Join(" and ", ca.Fingerprints.Order(StringComparer.Ordinal)) : null,
        new("List the certificates, and find the host with the wrong CA.", "Get-EtcdCertificate"));

    private static IEnumerable<EtcdFinding> OfImages(Advice advice)
    {
        string desired = EtcdImage.For(advice.Facts.Topology);

        // After an upgrade from another workstation, the topology is outdated. That has its own finding.
        return from host in HealthyHosts(advice.Facts)
               let isNewer = EtcdImage.VersionIn(desired) is { } version && host.Version > version
               where host.Image is { } image && !EtcdImage.AreSame(image, desired) && !isNewer
               select advice.Finding(
                   ImageDiffers, Warning, host.Member.Name, $"the manifest uses the image {host.Image} instead of {desired}",
                   Reconcile(advice));
    }

    private static IEnumerable<EtcdFinding> OfFiles(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        foreach (EtcdFileCheck file in facts.OwnHosts.SelectMany(host => host.FileChecks).Where(file => !file.Passed))
        {
            bool isPlanned = facts.Drift?.Steps.Any(step => step.Member?.Name == file.Member.Name && step.Target == file.Path) == true;
            Proposal byHand = Proposals.Manual(
                file.IsExpected ? $"Correct {file.Path} on {file.Member}." : $"Delete {file.Path} on {file.Member} if it is not needed.",
                file.Member);
            yield return advice.Finding(
                FileInvalid, Warning, file.Member.Name, $"{file.Path}: {string.Join("; ", file.Findings)}",
                isPlanned ? Reconcile(advice) : [byHand]);
        }
    }

    private static IEnumerable<EtcdFinding> OfPlan(Advice advice)
    {
        if (advice.Facts.Drift is { IsEmpty: false } plan)
        {
            yield return advice.Finding(
                ChangesPending, Warning, null, $"the hosts differ from the topology. {plan.Summary}", Reconcile(advice));
        }
    }

    private static IEnumerable<EtcdFinding> OfSoftware(Advice advice) =>
    [
        .. Difference(
            advice, "the kubelet version", advice.Facts.OwnHosts, host => host.Kubelet?.Version,
            Proposals.Manual("Install the same kubelet version on all hosts, one host at a time.")),
        .. advice.Facts.OwnHosts.GroupBy(host => host.Image).SelectMany(hosts => Difference(
            advice, $"the digest of {hosts.Key}", hosts, host => host.ImageDigest?.Digest,
            Proposals.Manual("Pull the same image on all hosts, or pin its digest in the topology."))),
    ];

    // Only the operator knows whether the topology or the hosts are correct.
    private static Proposal[] Reconcile(Advice advice)
    {
        Proposal refresh = advice.Commands.Refresh().If(EtcdActionCondition.ChangedElsewhere, "the hosts were changed on purpose");
        Proposal install = advice.Commands.InstallManifest(advice.Facts.Topology.Members).When(advice.Facts.IsComplete) with
        {
            Description = "Apply the topology to the hosts.",
        };
        return advice.IsAllowed(install) ? [refresh, install] : [refresh];
    }

    private static IEnumerable<EtcdFinding> Difference(
        Advice advice, string what, IEnumerable<InspectedHost> hosts, Func<InspectedHost, string?> valueOf, Proposal proposal)
    {
        IGrouping<string?, EtcdMember>[] groups =
            [.. hosts.GroupBy(valueOf, host => host.Member).Where(group => !string.IsNullOrEmpty(group.Key))];
        if (groups.Length > 1)
        {
            string values = string.Join("; ", groups.Select(group => $"{group.Key} on {Proposals.Names(group)}"));
            yield return advice.Finding(HostsDiffer, Warning, null, $"{what} differs between hosts: {values}", proposal);
        }
    }
}
