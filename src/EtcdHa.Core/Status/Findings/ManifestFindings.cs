using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the manifests that a topology cannot describe. An import accepts them, and leaves them to the status.</summary>
internal static class ManifestFindings
{
    public static IEnumerable<Finding> FindBrokenManifests(StatusFacts facts)
    {
        foreach (ExaminedHost host in facts.Hosts.Where(host => facts.Roles.OwnerOf(host) != Ownership.Foreign))
        {
            Finding? finding = FindDataInContainer(facts, host)
                ?? FindMovedManifest(facts, host)
                ?? FindMissingManifest(facts, host)
                ?? FindInvalidManifest(facts, host)
                ?? FindInvalidInitialCluster(facts, host);
            if (finding is not null)
            {
                yield return finding;
            }
        }
    }

    public static IEnumerable<Finding> FindAssumedSettings(StatusFacts facts)
    {
        foreach (EtcdMember member in facts.Topology.Members.Where(member => member.UnknownSettings is not null))
        {
            bool canSupply = facts.IsHealthy(member) && HostKind.Of(facts.Topology).HasStaticPod;
            yield return new Finding(
                SettingsUnknown, Info, member.Name, $"the topology has assumed settings. At the import, {member.UnknownSettings}",
                facts.Commands.SupplySettings(member).When(canSupply));
        }
    }

    // An etcd whose data directory is on no volume starts an empty cluster that looks healthy.
    private static Finding? FindDataInContainer(StatusFacts facts, ExaminedHost host)
    {
        if (!host.Etcd.KeepsDataInContainer)
        {
            return null;
        }

        EtcdMember member = host.Member;
        string path = host.Etcd.Stopped is null ? MemberItems.ManifestPath : MemberItems.StoppedManifestPath;
        string directory = host.Etcd.DataVolume?.HostPath ?? facts.Topology.DataDir;
        string[] commands = CommandsToSetDataDirectory(path, host.Etcd.DataVolume?.MountPath);
        string task = $"Set --data-dir in {path} to the mountPath of the data volume. etcd then uses {directory}.";
        Proposal correct = Proposals.Manual(Effect.CorrectsSettings, task, member) with
        {
            Instructions = ShellSteps.Run(ShellSteps.Sudo(Effect.CorrectsSettings, commands)),
        };
        if (facts.IsHealthy(member))
        {
            correct = correct.Discarding(
                "the data in the container, unless you first run Backup-EtcdCluster", Questions.HasCorrectData.About(directory));
        }

        return new(
            ManifestInvalid, Critical, member.Name,
            $"etcd's data directory is {host.Etcd.NextStart!["data-dir"]}, so etcd ignores {directory}, "
                + "and loses all writes at each restart",
            correct)
        {
            Stops = [member.Name],
            BlocksLaterSteps = new($"the data directory in the manifest of {member} must be corrected first"),
        };
    }

    // The mount path comes from the host and becomes part of a sed script, so a path with special characters gets no commands.
    private static string[] CommandsToSetDataDirectory(string manifestPath, string? mountPath)
    {
        if (mountPath is null || !mountPath.All(c => char.IsAsciiLetterOrDigit(c) || "/._-".Contains(c)))
        {
            return [];
        }

        string script = $"s|--data-dir=[^\" ]*|--data-dir={mountPath}|";
        return [$"sed -i {PosixShell.Quote(script)} {manifestPath}", "systemctl restart kubelet"];
    }

    // Whether etcd may start depends on its data, so the step only makes the member a stopped one.
    private static Finding? FindMovedManifest(StatusFacts facts, ExaminedHost host)
    {
        EtcdMember member = host.Member;
        bool hasUnfinishedOperation = host.Restore is not null || host.Operations.Count > 0;
        if (host.MovedManifest is not { } moved || hasUnfinishedOperation || facts.View.Find(member) is null)
        {
            return null;
        }

        bool isCurrent = moved.Settings["name"] == member.Name && EtcdManifest.IsCurrent(facts.Topology, moved.Text);
        bool canInstall = facts.Topology.ManagedBy == EtcdManager.EtcdHa && member.UnknownSettings is null;
        if (!isCurrent || canInstall)
        {
            return null;
        }

        // The owner of the file's folder could replace it before the operator runs these commands.
        string copy = MemberItems.StoppedManifestPath + ".new";
        string checksum = Sha256Sum.Of(Encoding.UTF8.GetBytes(moved.Text));
        Proposal move = Proposals.Shell(
            Effect.ChangesHost, "Check that this is the member's manifest, and put it where EtcdHa finds it. This does not start etcd.",
            [member],
            $"mkdir -p {EtcdTopology.DefaultManifestDirectory}", $"install -m 600 -- {PosixShell.Word(moved.Path)} {copy}",
            ShellSteps.Shell($"sha256sum < {copy} | grep -q ^{checksum[..32]} && mv {copy} {MemberItems.StoppedManifestPath}"));
        return new(
            ManifestInvalid, facts.HasQuorum ? Warning : Critical, member.Name,
            $"{MemberItems.ManifestPath} does not exist, but {moved.Path} does",
            move with { Sequel = "Then run Get-EtcdCluster again." })
        {
            Stops = [member.Name],
        };
    }

    private static Finding? FindMissingManifest(StatusFacts facts, ExaminedHost host)
    {
        if (!HostKind.Of(facts.Topology).HasStaticPod || !facts.IsHealthy(host.Member) || host.Restore is not null)
        {
            return null;
        }

        // A running kubelet would stop an etcd without a manifest.
        bool hasManifest = host.Etcd.Manifest is not null || host.OtherEtcdManifests.Count > 0;
        if (hasManifest || !host.Etcd.IsRunning || host.Etcd.IsKubeletRunning)
        {
            return null;
        }

        Proposal putBack = Proposals.Manual(
            Effect.ChangesHost,
            $"Put that file back on {ShellSteps.Hosts}, with the data directory {facts.Topology.DataDir}. Then run Get-EtcdCluster "
                + "again.",
            host.Member);
        if (host.Etcd.Stopped is not null)
        {
            string move = $"mv -n {MemberItems.StoppedManifestPath} {MemberItems.ManifestPath}";
            putBack = Proposals.Shell(Effect.ChangesHost, "Put the manifest back.", [host.Member], move);
        }

        return new(
            ManifestInvalid, Warning, host.Member.Name, $"{MemberItems.ManifestPath} does not exist, so etcd cannot start again", putBack);
    }

    // etcd reads the flag only when it starts without data.
    private static Finding? FindInvalidInitialCluster(StatusFacts facts, ExaminedHost host)
    {
        if ((host.Etcd.NextStart ?? host.UnitSettings) is not { } settings)
        {
            return null;
        }

        EtcdMember member = host.Member;
        bool isFirstStart = !facts.IsBootstrapped && host.ClusterId is null && !host.Etcd.IsRunning;
        string? fault = isFirstStart ? InitialClusterFlag.BootstrapFault(settings) : InitialClusterFlag.SyntaxFault(settings);
        if (fault is null)
        {
            return null;
        }

        string place = HostKind.Of(facts.Topology).HasStaticPod ? MemberItems.ManifestPath : "the settings of etcd's unit";
        string evidence = $"--initial-cluster in {place} {fault}";
        if (!isFirstStart)
        {
            return new(ManifestInvalid, Info, member.Name, $"{evidence}. A member that has data ignores the flag");
        }

        Proposal install = facts.Commands.OnCluster(
            $"Install the cluster with the members {Proposals.Names(facts.Topology.Members)}.", "Install-EtcdCluster",
            ClusterOperation.Install);
        Proposal correct = Proposals.Manual(
            Effect.CorrectsSettings,
            $"On every host of the cluster, set --initial-cluster in {place} to the same list. It needs name=URL for each member, "
                + $"separated by commas, as in {facts.Topology.InitialCluster()}.",
            member);
        return new(ManifestInvalid, Critical, member.Name, evidence, install.When(facts.Topology.ManagedBy == EtcdManager.EtcdHa), correct)
        {
            Stops = [member.Name],
        };
    }

    // The search for causes reports the manifest of a member that is down.
    private static Finding? FindInvalidManifest(StatusFacts facts, ExaminedHost host)
    {
        bool isInvalid = host.Etcd.Manifest is not null && host.Etcd.NextStart is null;
        if (!isInvalid || !facts.IsHealthy(host.Member))
        {
            return null;
        }

        Proposal correct = Proposals.Manual(
            Effect.CorrectsSettings,
            $"Correct that file on {ShellSteps.Hosts}, and keep its data directory. Do not leave a copy in its folder.", host.Member);
        return new(
            ManifestInvalid, Warning, host.Member.Name, $"{MemberItems.ManifestPath} is not a valid manifest, so etcd cannot start again",
            correct);
    }
}
