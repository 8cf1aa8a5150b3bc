using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Status.Advice;

/// <summary>The commands that the diagnosis can recommend, each with the request that its cmdlet would submit.</summary>
internal sealed partial class Proposals(StatusFacts facts)
{
    public const string ImportCmdlet = "Import-EtcdCluster";

    public const string LongerTimeout = "run Get-EtcdCluster with a longer -Timeout";
    public const string SourceCluster = "SourceCluster";

    private const string UpdateClientsCmdlet = "Update-EtcdExternalConfig";

    public static string MoveManifestAside
        => ShellSteps.Shell($"[ ! -e {MemberItems.ManifestPath} ] || mv {MemberItems.ManifestPath} {MemberItems.StoppedManifestPath}");

    public static Placeholder NewHost { get; } = new("new host");

    private EtcdTopology Topology => facts.Topology;

    /// <summary>Where the operator edits etcd's flags.</summary>
    public string Settings => Topology.ManagedBy == EtcdManager.EtcdHa ? "the topology" : "etcd's settings";

    public static string Names(IEnumerable<EtcdMember> members) => string.Join(", ", members);

    /// <summary>Returns a task without shell commands.</summary>
    public static Proposal Manual(Effect effects, Message description, params IReadOnlyList<EtcdMember> members)
        => new(description, Cmdlet: null) { Effects = effects, Members = members };

    public static Proposal UpdateModule => Manual(Effect.Reads, "Update the EtcdHa module, and run Get-EtcdCluster in a new PowerShell.");

    /// <summary>Returns a task whose commands run as root on the members' hosts.</summary>
    public static Proposal Shell(Effect effects, string description, IReadOnlyList<EtcdMember> members, params IEnumerable<string> commands)
        => Shell(description, members, ShellSteps.Step(effects, ShellSteps.OnHosts, commands));

    /// <summary>Returns a task whose instructions name their hosts. Its effects are those of their commands.</summary>
    public static Proposal Shell(Message description, IReadOnlyList<EtcdMember> members, Message instructions)
        => new(description, Cmdlet: null) { Instructions = instructions, Members = members };

    /// <summary>Returns a task whose commands run as root on control plane hosts.</summary>
    public static Proposal Shell(Message description, IReadOnlyList<ControlPlaneCheck> hosts, params IEnumerable<CommandLine> commands)
    {
        string names = string.Join(", ", hosts.Select(host => host.Host));
        return Shell(
            description, [.. hosts.Select(host => host.Member).OfType<EtcdMember>()], ShellSteps.Step($"On {names}, run:", commands));
    }

    public static Proposal Inspect(string description, string cmdlet) => new(description, cmdlet) { Kind = EtcdActionKind.Inspect };

    public static Proposal Measure => Inspect("Measure the disk and network latency.", "Measure-EtcdCluster");

    public static Proposal InspectHosts => Inspect("Inspect the hosts too, to find the cause and the next steps.", "Get-EtcdCluster");

    /// <summary>Returns the first step for a host that alone differs from the others.</summary>
    public static Proposal FindCause(EtcdMember member)
        => Manual(Effect.Reads, $"Find out who has changed the host of {member}. If it was nobody in your team, see about_EtcdHa_BreakIn.",
            member);

    public static string HostsOf(IReadOnlyList<EtcdMember> members) => $"the {(members.Count == 1 ? "host" : "hosts")} of {Names(members)}";

    public static Proposal Reconnect(params IReadOnlyList<EtcdMember> members)
        => Manual(Effect.MayStartPod, $"Start {HostsOf(members)}, or fix the network or the SSH login.", members)
            .As(EtcdActionKind.Reconnect).If(Questions.HostCanReturn);

    public Proposal ReconnectAll() => Reconnect([.. facts.Unreachable]).When(facts.Unreachable.Any());

    /// <summary>For members whose etcd runs, but can be reached neither directly nor through SSH.</summary>
    public static Proposal OpenRoute(EtcdTopology topology, params IReadOnlyList<EtcdMember> members) => Manual(
        Effect.ChangesHost,
        $"etcd is running, but this computer cannot reach it. On {HostsOf(members)}, "
            + $"{EtcdRoute.Remedies(string.Join(" and ", members.Select(member => member.EffectiveClientPort(topology)).Distinct()))}.",
        members);

    public Proposal WaitLonger()
    {
        string purpose = facts.SlowHosts.Count > 0 ? $", to wait for {HostsOf(facts.SlowHosts)}" : "";
        Proposal query = Inspect($"Query the cluster again with a longer -Timeout{purpose}.", "Get-EtcdCluster")
            .With("Timeout", $"{(int)StatusFacts.LongestTimeout.TotalMinutes}m").When(facts.ShouldWaitLonger);
        return facts.BackupFolder is { } folder ? query.With("BackupPath", folder) : query;
    }

    /// <summary>Makes a repair or a removal a question, because the member may have data that no other member has.</summary>
    public static Proposal DiscardingDataOf(Proposal replacement, EtcdMember member) => replacement.Discarding(
        $"data that only {member} has; it is renamed, not deleted", Questions.MemberDataIsUnwanted.About(member));

    public Proposal IfPresentDataIsWanted(Proposal proposal)
        => proposal.If(Questions.PresentDataIsCorrect.About(facts.PresentData));

    /// <summary>Adds the condition for the hosts that a step would leave out because they do not answer.</summary>
    public Proposal IfHostsAreGone(Proposal step) => facts.Unreachable.Any() ? step.If(Questions.AreGone([.. facts.Unreachable])) : step;

    public Proposal IfOtherMember(Proposal proposal)
        => proposal.If(Questions.OtherNodesExist.About(Names(Topology.Members)));

    public Proposal IfNoOtherMember(Proposal proposal)
        => proposal.If(Questions.NoOtherNodeIsLeft.About(Names(Topology.Members)));

    /// <summary>Returns a command that works on all members.</summary>
    public Proposal OnCluster(string description, string cmdlet, ClusterOperation operation)
        => new(description, cmdlet, new(operation, Topology.Members));

    /// <summary>Returns a command that works on the members in its -Member parameter.</summary>
    public static Proposal OnMembers(string description, string cmdlet, ChangeRequest request) => new(description, cmdlet, request)
    {
        Members = request.Targets,
        Helps = request.Targets.Count > 0,
    };

    /// <summary>Returns the command that applies an edit of the topology.</summary>
    /// <param name="edit">The edit, as a sentence.</param>
    public Proposal Apply(string edit) => OnCluster("", "Install-EtcdCluster", Install).After(edit);

    /// <summary>Returns the command that updates the API servers. It changes no member's host.</summary>
    public Proposal UpdateApiServers()
        => OnCluster("Point the API servers and kubeadm's configuration at the members.", UpdateClientsCmdlet, ConfigureClients)
            .When(Topology.ControlPlaneHosts().Count > 0 && Topology.ManagedBy != EtcdManager.Kubeadm);

    public static Proposal CopyClientFiles(ControlPlaneCheck host)
    {
        string listing = host.IsListed ? "" : " This adds the host to the topology.";
        ChangeRequest request = new(ConfigureClients, []);
        Proposal copy = new($"Copy the CA and the client certificate to {host.Host}.{listing}", "Copy-EtcdClientFiles", request);

        // The client certificate grants access to all data, so the operator must vouch for a host that the topology lacks.
        return host.IsListed ? copy : IfControlPlane(host, copy.With("SshTarget", host.Addresses[0]));
    }

    /// <summary>Returns the command that lists control plane hosts, and changes nothing else.</summary>
    /// <param name="hosts">A host, a list of hosts, or a <see cref="Placeholder"/>.</param>
    public static Proposal AddControlPlane(string description, object hosts)
    {
        Proposal add = new(description, ImportCmdlet) { Kind = EtcdActionKind.Refresh, Sequel = "Then run Get-EtcdCluster again." };
        return add.With("AddControlPlane", hosts);
    }

    /// <summary>Returns the command that lists a member's host, whose API server the status has inspected.</summary>
    public static Proposal AddControlPlane(ControlPlaneCheck host)
        => AddControlPlane("Add its host to controlPlane in the topology.", $"{host.Member!.SshTargetOrDefault()}");

    public static Proposal IfControlPlane(ControlPlaneCheck host, Proposal step)
        => step.If(Questions.ShouldUseCluster.About($"the API server on {host.Host}"));

    /// <summary>Returns a command that acts on the listed control plane hosts, or first the command that lists the host.</summary>
    public Proposal OnControlPlane(ControlPlaneCheck host, Proposal step) => host.IsListed || Topology.ManagedBy != EtcdManager.EtcdHa
        ? step
        : AddControlPlane(host);

    public Proposal Defragment(string description, bool isOffline)
        => new(description, "Optimize-EtcdDatabase", new DefragmentRequest(Topology.Members, isOffline));

    public Proposal ScheduleBackups(string description)
        => OnCluster(description, "Register-EtcdBackupSchedule", ClusterOperation.ScheduleBackups);

    /// <summary>Returns the command that lists what fills the database. It also works during a NOSPACE alarm.</summary>
    /// <param name="backupFolder">Null if the operator has not named a folder.</param>
    public static Proposal ListUsage(string? backupFolder)
    {
        CmdletCall backup = new("Backup-EtcdCluster")
        {
            Arguments = [("Path", backupFolder ?? CommandText.BackupFolder)],
            PipedTo = "Test-EtcdSnapshot -Usage",
        };
        return new("To find unneeded keys, take a backup and list its size by resource type and namespace.", backup)
        {
            Kind = EtcdActionKind.Backup,
        };
    }

    public Proposal UpgradeToTopology() => OnCluster("Upgrade the cluster to the topology's version.", "Update-EtcdCluster", Upgrade)
        .With("EtcdVersion", $"{EtcdImage.VersionIn(EtcdImage.For(Topology))}");

    public Proposal RollBackUpgrade() => OnCluster("Roll back instead.", "Update-EtcdCluster", Upgrade).With("Undo", true)
        .If(Questions.WantsToKeep.About("the previous version"));

    public Proposal Start(params IReadOnlyList<EtcdMember> members)
    {
        Proposal start = OnMembers(
            $"Start etcd on {Names(members)} with the existing data.", "Start-EtcdMember", new StartRequest(members));
        bool wasStoppedOnPurpose = members.Any(member => facts.HostOf(member)?.Etcd.Stopped is not null);
        return wasStoppedOnPurpose ? start.If(Questions.MaintenanceIsFinished) : start;
    }

    public static Proposal ReadLog(params IReadOnlyList<EtcdMember> members)
    {
        Proposal read = Inspect($"The kubelet keeps restarting etcd on {Names(members)}. Read why etcd exits.", "Get-EtcdLog")
            .With("Member", members.Select(member => member.Name).ToArray());
        return read with { Members = members, Helps = members.Count > 0 };
    }

    public Proposal Stop(EtcdMember member) => OnMembers($"Stop etcd on {member}.", "Stop-EtcdMember", new StopRequest([member]))
        .When(facts.HostOf(member)?.Etcd.Manifest is not null);

    public static Proposal Restart(EtcdMember member)
        => OnMembers($"Restart etcd on {member}.", "Restart-EtcdMember", new RestartRequest([member]));

    public static Proposal StartKubelet(params IReadOnlyList<EtcdMember> members)
        => OnMembers($"Start the kubelet on {ShellSteps.Hosts}.", "Install-EtcdKubeletService", new(ConfigureKubelet, members));

    public static Proposal StartKubeletWithoutEtcd(params IReadOnlyList<EtcdMember> members)
    {
        Proposal start = Shell(Effect.StopsEtcd, "Start the kubelet without etcd.", members, MoveManifestAside, "systemctl start kubelet");
        return start with { Sequel = "Then run Get-EtcdCluster again." };
    }

    /// <summary>Unlike Stop-EtcdMember, this needs neither an answer from etcd nor a majority of the hosts.</summary>
    /// <param name="then">Commands that follow the stop on each host.</param>
    public Proposal StopByHand(string reason, IReadOnlyList<ExaminedHost> hosts, params IReadOnlyList<CommandLine> then)
        => Shell(reason, [.. hosts.Select(host => host.Member)], StopCommands(hosts, then)).As(EtcdActionKind.Stop);

    /// <summary>Each host gets the name of its own unit.</summary>
    public Message StopCommands(IReadOnlyList<ExaminedHost> hosts, params IReadOnlyList<CommandLine> then) => Message.Join(
        hosts.GroupBy(host => host.Unit?.Name, host => host.Member)
            .Select(members => ShellSteps.Step($"On {Names(members)}, run:", [.. StopCommands(members.Key), .. then])));

    /// <param name="unit">Null if it is unknown, or if etcd is a static pod.</param>
    public CommandLine[] StopCommands(string? unit)
    {
        const string Wait = "while pgrep --ns 1 --nslist net -x etcd >/dev/null; do sleep 1; done";
        return Topology.ManagedBy == EtcdManager.Systemd
            ? ShellSteps.Sudo(Effect.StopsEtcd, $"systemctl stop {PosixShell.Word(unit ?? "etcd")}")
            : ShellSteps.Sudo(Effect.StopsEtcd, MoveManifestAside, "timeout 120 " + ShellSteps.Shell(Wait));
    }

    public Proposal StopEmptyVoter(ExaminedHost host)
    {
        if (Topology.Members.Count == 1)
        {
            return StopByHand("Stop etcd, so that it cannot start with incomplete data.", [host]);
        }

        string reason = $"Before any other member starts, stop etcd on {host.Member}. Without its data, it would help a member that lacks "
            + "the latest writes to become the leader.";
        return StopByHand(reason, [host]);
    }

    public Proposal Backup(string description) => new Proposal(description, "Backup-EtcdCluster").As(EtcdActionKind.Backup)
        .When(facts.HasQuorum && !facts.View.IsCorrupt).With("Path", facts.BackupFolder ?? CommandText.BackupFolder);

    public Proposal DisableBootstrap()
    {
        const string Description = "Keep the members from starting an empty cluster if they lose their data.";
        Proposal disable = OnCluster(Description, "Install-EtcdCluster", Install).With("DisableBootstrap", true);

        // The members restart, which a cluster of one or two cannot do without an outage.
        return Topology.Members.Count > 2 ? disable : disable.AllowingQuorumLoss().If(Questions.OutageIsAcceptable);
    }

    /// <summary>Returns the command that installs the manifests of members that have their data. Running members restart.</summary>
    public Proposal InstallManifest(params IReadOnlyList<EtcdMember> members)
    {
        Proposal install = OnMembers(
            $"Install the manifest on {ShellSteps.Hosts}. etcd keeps its data.", "Install-EtcdCluster", new(Install, members))
            .When(members.All(facts.CanRestart));
        if (!members.Any(facts.Runs))
        {
            install = install.As(EtcdActionKind.Start);
        }

        if (members.Any(member => facts.HostOf(member)?.HasExitedWithEditedManifest == true))
        {
            install = install.Noting("Edits to the manifest that are not in the topology are overwritten.");
        }

        return EtcdIds.AreUnique(Topology) ? install : install.With("StaleData", nameof(EtcdStaleData.Adopt));
    }

    /// <summary>Returns the steps for first members that have never started: find out why, and then install again.</summary>
    public Proposal[] FinishInstallation(params IEnumerable<EtcdMember> members)
        => [ReadLogOfJoining(members), OnCluster("Finish the installation.", "Install-EtcdCluster", Install).As(EtcdActionKind.Start)];

    public Proposal ReadLogOfJoining(params IEnumerable<EtcdMember> members)
        => ReadLog([.. members.Where(member => facts.HostOf(member) is { } host && DownMembers.IsCrashLooping(facts, host))])
            .Noting($"The cause is often a value in {Settings}.");

    /// <summary>Returns kubeadm's commands that replace some certificates of a node. They help only with stacked etcd.</summary>
    public Proposal Reissue(EtcdMember member, IReadOnlyList<string> names)
    {
        string description = $"Issue {string.Join(" and ", names)} again. etcd/ca.crt and etcd/ca.key must be the cluster's.";
        Proposal reissue = Shell(description, [member], new KubeadmInstructions(facts).Reissue(member, names))
            .When(Topology.ManagedBy == EtcdManager.Kubeadm);
        bool lacksKey = facts.HostOf(member) is { AppliedSettings.HasCaKey: false };
        return lacksKey ? reissue.Blocked($"kubeadm needs etcd/ca.key on {member}") : reissue;
    }

    public static Proposal ReplaceCa(EtcdMember member)
    {
        Proposal copy = OnMembers(
            $"Copy the cluster's CA to {member}, whose host has another CA.", "Copy-EtcdMemberFiles", new(ReplaceFiles, [member]));
        return copy.With("ReplaceCa", true).Noting("The certificates on that host are replaced.");
    }

    /// <summary>Returns the command that prepares a host with another CA, and with data that the cluster does not use.</summary>
    public static Proposal Clear(EtcdMember member)
    {
        string description = $"Move the files of {member} aside, because its host has another CA.";
        return DiscardingDataOf(OnMembers(description, "Clear-EtcdHost", new UninstallRequest([member], EndsCluster: false)), member);
    }

    /// <summary>Returns the command that removes a member and adds it again, or that finishes adding it.</summary>
    /// <param name="address">The member's new address or a <see cref="Placeholder"/>; null to keep the host.</param>
    public Proposal Repair(EtcdMember member, object? address = null)
    {
        EtcdMember repaired = address is string known ? member.OnHost(known) : member;
        string description = address is null
            ? $"Remove {member} from the cluster and add it again. It copies the data from the other members."
            : $"Replace {member} with a new host.";
        RepairMemberRequest request = new(member, repaired) { ChangesHost = address is not null };
        return AllowEndOfRollback(AllowDataLoss(OnMembers(description, "Repair-EtcdMember", request), member));
    }

    public Proposal Remove(EtcdMember member)
    {
        Proposal remove = OnMembers($"Remove {member} from the cluster.", "Remove-EtcdMember", new RemoveMemberRequest(member));
        return AllowEndOfRollback(AllowDataLoss(remove, member));
    }

    /// <summary>Returns the command that removes a member that is not in the topology.</summary>
    public Proposal Remove(EtcdQuorumMember other)
        => new($"Remove {other.Name} from the cluster.", "Remove-EtcdMember", new RemoveUnknownMemberRequest(Topology.Members, other.Id!));

    public Proposal Add(EtcdMember member)
        => new($"Add {member} to the cluster.", "Add-EtcdMember", new AddMemberRequest(Topology.Members, member));

    /// <summary>Returns the command that changes a member's name or address.</summary>
    public static Proposal Change(EtcdMember before, EtcdMember after)
        => OnMembers($"Change {before}.", "Set-EtcdMember", new ChangeMemberRequest(before, after));

    // The switch is never printed without its question.
    private Proposal AllowDataLoss(Proposal change, EtcdMember leaving) => facts.Data.HasDisputedData(leaving)
        ? DiscardingDataOf(change.WithRequest(change.Request! with { MayLoseData = true }), leaving)
        : change;

    // Removing or restoring the last member with the old version of an unfinished upgrade needs -FinishUpgrade.
    private Proposal AllowEndOfRollback(Proposal change)
    {
        ChangeRequest request = change.Request!;
        if (!UnfinishedRule.EndsRollback(facts, request))
        {
            return change;
        }

        return change.WithRequest(request with { MayFinishUpgrade = true })
            .Noting("The unfinished upgrade can then no longer be rolled back.");
    }
}
