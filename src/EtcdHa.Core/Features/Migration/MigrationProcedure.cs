using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Features.Membership;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Migration;

/// <summary>
/// Moves a stacked cluster, or one that runs under systemd, to new hosts while Kubernetes keeps running. This folder also has the undo, and
/// the steps that both directions share.
/// </summary>
/// <remarks>The topology keeps the old members until the end. It is therefore read-only for other commands in the meantime.</remarks>
internal sealed class MigrationProcedure(ClusterContext context, IReadOnlyList<EtcdMember> newMembers)
    : MigrationProcedureBase(context, newMembers, isUndo: false)
{
    /// <summary>Whether to stop before the point of no return.</summary>
    public bool KeepsOldMembers { get; init; }

    private MigrationRecord Record => new(
        [.. Topologies.New.Select(MigrationRecord.TextOf)], KeepsOldMembers,
        HasMoreSettings: KnownClients.Count > 0 || Topologies.New.Any(m => m != new EtcdMember(m.Name, m.Address)));

    protected override ProcedurePlan Plan(MigrationState state)
    {
        EtcdMember[] unlisted = [.. Topologies.New.Where(member => !state.IsListed(member))];
        // The new hosts are checked as dedicated hosts, whatever runs the old members.
        var request = new PlanRequest(Topologies.Combined with { ManagedBy = EtcdManager.EtcdHa }, unlisted, Context.StagingPath, Install);
        string summary = $"Move {Context.Topology} from {string.Join(", ", Topologies.Old)} to {string.Join(", ", Topologies.New)}";
        return new(summary + (KeepsOldMembers ? ", and keep the old members for now" : "") + ControlPlane.OutageNotice,
        [
            SafetySnapshot.Phase("snapshot", Context, token => SafetySnapshot.SaveAsync(Combined, null, token))
                .When(unlisted.Length == Topologies.New.Count),
            new Phase("record-migration", "Record the migration on the hosts, and the control plane hosts in the topology")
            {
                Pending = [.. Change.OnWorkstation("set controlPlane"), .. Change.On(Topologies.Combined.Members, "record the migration")],
                Apply = token => RecordAsync(state, token),
            }.When(unlisted.Length > 0 || !Topologies.Combined.Members.All(m => IsCurrent(state.Records.GetValueOrDefault(m)))),
            .. JoinAll(state),
            new("verify-new-members", "Verify the health and the data of the new members")
            {
                Verify = token => RequireHealthyAsync(Topologies.Combined, Topologies.New, token),
                IsAlwaysVerified = true,
            },
            .. ControlPlane.Phases,
            .. KeepsOldMembers ? [Pause] : Finish(state),
        ])
        {
            Preflight = InstallPreflight.Of(Combined, request, anyData: state.WithOldData.Count > 0),
            Lock = async token =>
            {
                await ClusterLock.AcquireAsync(Context.Hosts, Topologies.Combined.Members, token);
                await ControlPlane.LockAsync(token);
            },
        };
    }

    protected override async Task<MigrationState> CheckAsync(MigrationState state, CancellationToken cancellationToken)
    {
        Context.Staging.Ca.Read(Context.Clock.GetUtcNow());
        IEnumerable<string> newWarnings =
            TopologyRules.Validate(Topologies.Destination).Warnings.Except(TopologyRules.Validate(Context.Topology).Warnings);
        foreach (string warning in newWarnings.Union(TopologyRules.ArgumentWarnings(Topologies.Destination)))
        {
            Context.Events.Warning(warning);
        }

        bool installsMember = Topologies.New.Any(member => !state.IsListed(member));
        if (installsMember && Topologies.SettingsRefusal(state.OldMembers.SelectMany(host => host.ServiceFlags)) is { } lost)
        {
            throw lost;
        }

        if (state.Cluster.Members.FirstOrDefault(m => EtcdImage.MinorOf(m.Health?.Version) < 4) is { } tooOld)
        {
            throw new EtcdClusterException(EtcdError.LearnersUnsupported, tooOld.Name, tooOld.Health!.Version) { Subject = tooOld };
        }

        if (state.OldMembers.FirstOrDefault(host => !host.CanStop && (state.IsListed(host.Member) || host.Etcd.MayRun)) is { } unknown)
        {
            throw MigrationErrors.Refused(
                Context.Topology, $"etcd on {unknown.Session.HostName} is neither a static pod nor the main process of a running service",
                "Start the member if it is stopped. Otherwise, take a backup, and restore it on new hosts with Restore-EtcdCluster.");
        }

        await Combined.NewQuorumGuard().RequireAsync(Topologies.Old, NextStartRule.Refusal, cancellationToken);
        List<EtcdMember> withOldData = [];
        foreach (EtcdMember member in Topologies.New)
        {
            ClusterMembership joining = For(Topologies.Combined, member);
            await joining.RequireNotForeignAsync(cancellationToken);
            await RequireOwnHostAsync(state, member, cancellationToken);
            if (!state.IsListed(member) && await joining.HasEarlierMemberAsync(cancellationToken))
            {
                withOldData.Add(member);
            }
        }

        return state with { WithOldData = withOldData };
    }

    // The run that finishes a paused migration keeps the record of the run that had -KeepOldMembers.
    private bool IsCurrent(OperationRecord? found)
    {
        if (found is not MigrationRecord recorded)
        {
            return false;
        }

        bool isSameMigration = recorded.NewMembers.SequenceEqual(Record.NewMembers) && recorded.HasMoreSettings == Record.HasMoreSettings;
        return isSameMigration && (recorded.KeepsOldMembers || !KeepsOldMembers);
    }

    private Phase Pause => new("pause", "Stop before the old members are removed")
    {
        Verify = _ =>
        {
            Context.Events.Warning(
                "The old members are still in the cluster. To remove them, run the command again without -KeepOldMembers. "
                + "To go back, run it with -Undo instead.");
            return Task.CompletedTask;
        },
        IsAlwaysVerified = true,
    };

    // etcd allows one learner at a time, so the learner of an interrupted run comes first. A joining member's initial-cluster flag must
    // list exactly the members that the cluster has at that moment.
    private IEnumerable<Phase> JoinAll(MigrationState state)
    {
        List<EtcdMember> members = [.. state.Listed];
        PhaseAction[] beforeFirst =
        [
            token => Context.With(Topologies.With(state.Listed)).NewQuorumGuard()
                .RequirePossibleAsync(new Disruption(EtcdQuorumAction.Add, []), token),
            token => For(Topologies.Combined, Topologies.New[0]).RequireJoinableDataAsync(token),
        ];
        IEnumerable<EtcdMember> pending = Topologies.New.Where(m => state.EntryOf(m) is not { IsLearner: false });
        foreach (EtcdMember member in pending.OrderBy(m => !state.IsListed(m)))
        {
            members.Add(member);
            ClusterMembership joining = For(Topologies.With(members), member);
            bool hasOldData = state.WithOldData.Contains(member);
            PhaseAction[] checks =
            [
                token => Task.Run(Context.Staging.Certificates(joining.Topology, member, Context.Clock.GetUtcNow()).ToIssue, token),
                hasOldData ? joining.RequireSameCaAsync : joining.RequireInstallableAsync,
                token => RequirePeerPortAsync(member, token),
                .. state.IsListed(member) ? [] : beforeFirst,
            ];
            Phase[] phases = [joining.ClearHost("clear-host", isLeaving: false).When(hasOldData), .. Join(joining, state.IsListed(member))];
            foreach (Phase phase in phases)
            {
                yield return phase with { Id = $"{phase.Id}-{member}", Preconditions = [.. checks, .. phase.Preconditions] };
            }
        }
    }

    private Phase[] Finish(MigrationState state)
    {
        EtcdMember[] leaving = [.. Topologies.Old.Where(state.IsListed)];
        return
        [
            new("remove-old-members", "Stop the old members and remove them from the cluster, one at a time")
            {
                Preconditions = [token => RequireNoOtherClientsAsync(state, leaving, token)],
                Pending = [.. Change.On(leaving, "stop etcd"), .. Change.OnCluster([.. leaving.Select(m => $"remove member {m}")])],
                Apply = token => RemoveAsync(state, leaving, token),
                IsPointOfNoReturn = true,
            },
            new("clear-old-hosts", "Keep the old members from starting again. Files are renamed, not deleted")
            {
                Pending = [.. state.OldMembers.SelectMany(host => Change.On(host.Member, host.ClearAction))],
                Apply = async token =>
                {
                    EtcdQuorum cluster = await Context.With(Topologies.Destination).ReadMemberListAsync(token);
                    await Task.WhenAll(state.OldMembers.Select(host => host.ClearAsync(cluster, token)));
                },
            },
            new("update-topology", "Record the new members. EtcdHa manages the cluster from now on")
            {
                Pending = [.. Change.OnWorkstation("update the topology"), .. Change.On(Topologies.New, "update kubeadmcfg.yaml")],
                Apply = token => UpdateTopologyAsync(state, token),
            },
            new("verify-cluster", "Verify the health and the data of the members")
            {
                Verify = token => RequireHealthyAsync(Topology, Topology.Members, token),
            },
        ];
    }

    private async Task RequireOwnHostAsync(MigrationState state, EtcdMember member, CancellationToken cancellationToken)
    {
        HostEtcd host = await Combined.NewQuorumGuard().ObserveHostAsync(member, cancellationToken);
        string name = Context.Hosts.NameOf(member);
        if (KubernetesNode.Refusal(name, member, host.Kubeconfig) is { } refusal)
        {
            throw refusal;
        }

        if (state.EntryOf(member) is { IsLearner: false } && host.Manifest is null)
        {
            throw MigrationErrors.Refused(
                Context.Topology, $"{member} is already a member, and {name} has no etcd manifest",
                "Specify only new hosts. If this host lost its files, remove its member. "
                    + ShellSteps.RemoveMember(Context.Topology, Context.Topology.Members[0], state.EntryOf(member)!.Id!));
        }
    }

    private Task RequirePeerPortAsync(EtcdMember member, CancellationToken cancellationToken) => Combined.OnHostsAsync(
        Topologies.Old,
        (old, session, token)
            => ReachabilityCheck.RequireAsync(session, old, [(member, member.EffectivePeerPort(Topologies.Combined))], token),
        cancellationToken);

    private async Task RecordAsync(MigrationState state, CancellationToken cancellationToken)
    {
        Topology = TopologyRecorder.Update(
            Topology, Context.StagingPath, copy => state.ControlPlane.Count == 0 ? copy : copy with { ControlPlane = state.ControlPlane },
            Context.Events.Warning);
        await Task.WhenAll(state.OldMembers.Select(host => host.SaveUnitAsync(cancellationToken)));
        await Record.BeginAsync(Context.Hosts, cancellationToken);
    }

    private async Task UpdateTopologyAsync(MigrationState state, CancellationToken cancellationToken)
    {
        EtcdTopology desired = Migrated(Topologies.Destination);
        await ClusterMembership.UpdateConfigsAsync(Context, desired, desired.Members, cancellationToken);
        TopologyRecorder.UpdateFile(Context.Topology, Context.StagingPath, Migrated, Context.Events.Warning);
        Topology = desired;
        await OperationRecord.EndAsync(Context.Hosts, OperationKind.Migration, cancellationToken);
        Context.Events.Warning(
            (Context.Topology.ManagedBy == EtcdManager.Kubeadm
                ? "kubeadm no longer upgrades etcd or renews its certificates. Use Update-EtcdCluster and Update-EtcdCertificate. " : "")
            + $"The new hosts do not have the CA key, so back up {Context.Staging.CaKeyPath}.");

        EtcdTopology Migrated(EtcdTopology copy) => copy with
        {
            ManagedBy = EtcdManager.EtcdHa,
            ClusterId = state.Cluster.ClusterId,
            CaKeyHost = EtcdTopology.NoCaKeyHost,
            Members = Topologies.New,
            ExtraArgs = Topologies.Combined.ExtraArgs,
            Patches = Topologies.Combined.Patches,
            ControlPlane = state.ControlPlane.Count == 0 ? copy.ControlPlane : state.ControlPlane,
            ControlPlaneCertificatesDir = ControlPlane.CertificatesDirectory ?? copy.ControlPlaneCertificatesDir,
        };
    }
}
