using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the members' hosts: free disk space, the kubelet and dangerous settings.</summary>
internal static class HostFindings
{
    // etcd preallocates write-ahead log files of 64 MB, and keeps one spare file. With less free space, etcd exits at the next file.
    private const long MinimumFreeBytes = 128L << 20;

    // The flags that endanger a cluster, the value that does so, and the consequence (etcd's "Configuration options").
    private static readonly (string Flag, bool Value, string Consequence)[] DangerousFlags =
    [
        ("unsafe-no-fsync", true, "acknowledged writes can be lost in a power failure"),
        ("strict-reconfig-check", false, "a membership change can break the quorum"),
        ("client-cert-auth", false, "clients may not need a certificate"),
        ("peer-client-cert-auth", false, "peers may not need a certificate"),
    ];

    public static IEnumerable<Finding> FindLowDiskSpace(StatusFacts facts)
    {
        string directory = facts.Topology.DataDir;
        foreach (ExaminedHost host in facts.OwnHosts)
        {
            // A defragmentation, and a snapshot from the leader, each need room for a second copy of the database.
            long needed = MinimumFreeBytes + (host.Data.DatabaseSize ?? 0);
            if (host.FreeBytes is not { } free || free >= needed || facts.Causes.Has(DiskSpaceLow, host.Member))
            {
                continue;
            }

            Proposal freeUp = Proposals.Manual(
                Effect.ChangesHost, $"Free up disk space on {ShellSteps.Hosts}. Do not delete {directory}/member.", host.Member);
            yield return new Finding(
                DiskSpaceLow, free < MinimumFreeBytes ? Critical : Warning, host.Member.Name,
                $"the file system of {directory} has {EtcdHealthText.Size(free)} free; etcd needs {EtcdHealthText.Size(needed)}", freeUp);
        }
    }

    public static IEnumerable<Finding> FindDangerousSettings(StatusFacts facts)
    {
        List<Finding> findings = [];
        foreach (ExaminedHost host in facts.OwnHosts)
        {
            findings.AddRange(FindDangerousNextStart(facts, host));
            findings.AddRange(FindDangerousUnit(host));
            findings.AddRange(FindKubeletProblems(facts, host));
            findings.AddRange(FindDangerousFlags(facts, host));
        }

        // etcd itself reports this flag, so it is known even for a host that was not inspected.
        foreach (EtcdMember member in facts.ForcingNewCluster.Where(member => facts.HostOf(member) is null))
        {
            findings.Add(new Finding(
                DangerousSetting, Warning, member.Name,
                "etcd runs with --force-new-cluster and will remove all other members at its next start",
                Proposals.Manual(Effect.CorrectsSettings, $"Remove --force-new-cluster from the manifest of {member}.", member)));
        }

        return findings;
    }

    public static IEnumerable<Finding> FindEnabledBootstrap(StatusFacts facts)
    {
        if (!facts.IsComplete || facts.Topology.ManagedBy != EtcdManager.EtcdHa)
        {
            yield break;
        }

        // The remedy restarts the members, which must wait until the operator has chosen the data.
        if (facts.NeedsRollback || DataComparison.Divergent(facts.Data.Compared).Count > 0)
        {
            yield break;
        }

        ExaminedHost[] hosts = [.. facts.Members.Where(WouldBootstrap)];
        if (hosts.Length > 0)
        {
            // Whoever has built a cluster by hand may want the flag of the kubeadm guide.
            bool isInstalled = hosts.Any(host => host.HasInstallationRun || host.Recorded(OperationKind.Installation) is not null);
            bool isUnintended = isInstalled && !facts.Topology.KeepBootstrap;
            string names = Proposals.Names(hosts.Select(host => host.Member));
            string choice = facts.Topology.KeepBootstrap ? ", because the topology has keepBootstrap" : "";
            yield return new Finding(
                BootstrapEnabled, isUnintended ? Warning : Info, null, $"initial-cluster-state is still 'new' on {names}{choice}",
                facts.Commands.DisableBootstrap());
        }
    }

    private static bool WouldBootstrap(ExaminedHost host) => host.Etcd.NextStart?[InitialClusterState.Flag] == InitialClusterState.New;

    private static IEnumerable<Finding> FindDangerousNextStart(StatusFacts facts, ExaminedHost host)
    {
        EtcdMember member = host.Member;
        bool isManaged = facts.Topology.ManagedBy == EtcdManager.EtcdHa;
        EtcdHostException? danger = isManaged
            ? NextStartRule.Refusal(member.Name, facts.Topology, member, host.Etcd)
            : NextStartRule.ForceNewCluster(member.Name, facts.Topology, member, host.Etcd);
        if (danger is null || IsReportedElsewhere(facts, host, danger))
        {
            yield break;
        }

        Proposal[] steps = [.. ErrorProposals.Resolve(facts, danger, member)];
        if (danger.Id == EtcdError.ForceNewClusterSet)
        {
            steps = [ReinstallManifest(facts, host).When(isManaged).OrElse(steps[0])];
        }

        yield return new Finding(DangerousSetting, Warning, member.Name, danger.MessageWithout(member.Name), steps)
        {
            Runbook = ErrorProposals.RunbookFor(facts, danger),
        };
    }

    private static bool IsReportedElsewhere(StatusFacts facts, ExaminedHost host, EtcdHostException danger)
    {
        // MountFindings, DiskErrorFindings and ManifestFindings report these faults.
        if (danger.Id is EtcdError.DataDirectoryNotMounted or EtcdError.DataDirectoryUnreadable || host.Etcd.KeepsDataInContainer)
        {
            return true;
        }

        // MemberFindings reports an unhealthy member whose data is unavailable.
        return !facts.IsHealthy(host.Member)
            && NextStartRule.DataUnavailable(host.HostName, facts.Topology, host.Member, host.Etcd) is not null;
    }

    private static IEnumerable<Finding> FindDangerousUnit(ExaminedHost host)
    {
        if (host.UnitSettings is { ForcesNewCluster: true })
        {
            Proposal remove = Proposals.Shell(
                Effect.ChangesHost, "Remove that setting from the unit, or from its environment or configuration file.", [host.Member],
                "systemctl daemon-reload");
            yield return new Finding(
                DangerousSetting, Warning, host.Member.Name,
                $"{host.Unit?.Name} would start etcd with --force-new-cluster, which removes all other members", remove);
        }
    }

    private static IEnumerable<Finding> FindKubeletProblems(StatusFacts facts, ExaminedHost host)
    {
        EtcdMember member = host.Member;
        bool hasManifest = host.Etcd.Manifest is not null;
        if (facts.IsHealthy(member) && !host.Etcd.IsKubeletRunning && facts.Topology.ManagedBy != EtcdManager.Systemd)
        {
            bool hasValidManifest = hasManifest && host.Etcd.NextStart is not null;
            Proposal start = Proposals.StartKubelet(member).When(hasValidManifest && facts.Topology.ManagedBy == EtcdManager.EtcdHa);
            Proposal startByHand = Proposals.Shell(Effect.MayStartPod, "Start the kubelet.", [member], "systemctl start kubelet");
            yield return new Finding(
                KubeletDown, Warning, member.Name, "the kubelet is not running, so etcd would not be restarted after a failure",
                start.OrElse(startByHand));
        }

        if (hasManifest && host.Etcd.IsKubeletDisabled && !facts.Causes.Has(KubeletDown, member))
        {
            yield return new Finding(
                KubeletDown, Warning, member.Name, "the kubelet is disabled, so etcd would not start after a reboot",
                Proposals.Shell(Effect.ChangesHost, "Enable the kubelet.", [member], "systemctl enable kubelet"));
        }
    }

    private static IEnumerable<Finding> FindDangerousFlags(StatusFacts facts, ExaminedHost host)
    {
        foreach ((string flag, bool value, string consequence) in DangerousFlags)
        {
            if (host.Etcd.Settings?.Switch(flag) != value)
            {
                continue;
            }

            bool isInTopology = host.Member.ExtraValue(facts.Topology, flag) is not null;
            Proposal remove = isInTopology
                ? facts.Commands.Apply($"Remove {flag} from {facts.Commands.Settings}.")
                : ReinstallManifest(facts, host);
            string setting = value ? $"--{flag}=true" : $"--{flag}=false";
            yield return new Finding(DangerousSetting, Warning, host.Member.Name, $"etcd runs with {setting}, so {consequence}", remove);
        }
    }

    private static Proposal ReinstallManifest(StatusFacts facts, ExaminedHost host)
        => facts.Commands.InstallManifest(host.Member).When(facts.IsHealthy(host.Member) && host.Etcd.IsKubeletRunning) with
        {
            Description = $"Install the manifest that the topology describes on {ShellSteps.Hosts}.",
        };
}
