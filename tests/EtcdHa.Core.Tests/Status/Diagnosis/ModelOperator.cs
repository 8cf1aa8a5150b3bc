using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Status.Facts;
using Xunit.Sdk;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// Runs a recommended action on a <see cref="ModelCluster"/>. The test fails if the operation refuses the command, if the model shows that
/// etcd cannot do it, or if the action discards the newest data.
/// </summary>
internal sealed class ModelOperator(ModelCluster model, StatusFacts facts)
{
    public bool AllHold(EtcdFinding finding, EtcdActionCondition conditions, bool hostsReturn)
        => Enum.GetValues<EtcdActionCondition>().Where(one => conditions.HasFlag(one)).All(one => Holds(finding, one, hostsReturn));

    public bool Holds(EtcdFinding finding, EtcdActionCondition condition, bool hostsReturn) => condition switch
    {
        EtcdActionCondition.None or EtcdActionCondition.DataIsUnwanted or EtcdActionCondition.MaintenanceIsFinished => true,
        EtcdActionCondition.NoNewerCopyExists => true,
        EtcdActionCondition.RestoreIsWanted
            => model.Unfinished != Unfinished.RestoreUnwanted || !Offers(finding, EtcdActionCondition.ChangeIsUnwanted),
        EtcdActionCondition.ChangeIsUnwanted when finding.Id == EtcdFindingId.RestoreUnfinished
            => model.Unfinished == Unfinished.RestoreUnwanted || !Offers(finding, EtcdActionCondition.RestoreIsWanted),
        EtcdActionCondition.HostCanReturn => hostsReturn || model.Hosts.Any(h => h is { IsReachable: false, Pod: Pod.Running }),
        EtcdActionCondition.HostIsGone => !hostsReturn,
        EtcdActionCondition.EarlierDataIsWanted => true,
        EtcdActionCondition.CauseRemains
            => finding.Id != EtcdFindingId.MemberDataUnavailable && model.Hosts.Any(h => h.Trouble == Trouble.PermanentCause),
        EtcdActionCondition.ProblemPersists => !CanStartsHelp(),
        _ => false,
    };

    /// <summary>Returns the state after the action; null if the action is a manual check that changes nothing.</summary>
    public ModelCluster? Run(EtcdFinding finding, EtcdAction action, bool hostsReturn)
    {
        int[] members = Indexes(action.Parameters.GetValueOrDefault("Member"));
        bool installs = action.Parameters.ContainsKey("Address") || action.Cmdlet
            is "Install-EtcdCluster" or "Clear-EtcdHost" or "Update-EtcdCluster" or "Update-EtcdCertificateAuthority";
        Require(!model.IsStacked || !installs, "EtcdHa changes what kubeadm has installed");
        return action.Cmdlet switch
        {
            "" when finding.Id == EtcdFindingId.DiskReadOnly
                => Cure(Trouble.FixableCause, LeavesStopped(action) ? Pod.Stopped : Pod.Running, Indexes(action.Members)),
            "" or "Stop-EtcdMember" when finding.Id == EtcdFindingId.MemberDataUnavailable => Mount(action),
            "Get-EtcdCluster" => Cure(Trouble.Slow, Pod.Running, [.. model.Indexes]),
            "" when Says(action, "/restore/mark") => EndRestore(action),
            "" when Says(action, "Before any other member starts") => StopEmptyVoter(Indexes(action.Members)),
            "" when model.IsStacked && Says(action, "sudo ") && !Says(action, "/member/remove") => OnNodes(action),
            "" when model.IsStacked && Says(action, "-Address") => RestoreOnNewHosts(),
            "" => Manual(finding, action, hostsReturn),
            "Import-EtcdCluster" => Refresh(),
            "Start-EtcdMember" => Start(new StartRequest(MembersAt(members)), members, action),
            "Stop-EtcdMember" => Stop(members, action),
            "Install-EtcdCluster" => Start(new(Install, MembersAt(members)), members, action),
            "Repair-EtcdMember" => Repair(members[0], action),
            "Remove-EtcdMember" => Remove(members[0], action),
            "Restore-EtcdCluster" when action.Parameters.ContainsKey("SingleMember") => RestoreAlone(action),
            "Restore-EtcdCluster" => RestoreFrom(action),
            "Update-EtcdCluster" => Finish(Upgrade, action),
            "Update-EtcdCertificateAuthority" => Finish(RotateCa, action),
            _ => throw new InvalidOperationException($"The model has no {action.Cmdlet}."),
        };
    }

    private static int[] Indexes(object? names)
        => [.. (names as IEnumerable<string> ?? (names is string name ? [name] : [])).Select(name => name[^1] - '0')];

    private static void Require(bool holds, string rule) => Assert.True(holds, rule);

    private static bool Says(EtcdAction action, string text) => action.Description.Contains(text, StringComparison.Ordinal);

    private static bool Offers(EtcdFinding finding, EtcdActionCondition condition)
        => finding.Actions.Any(a => a.Timing != EtcdActionTiming.Blocked && a.Condition.HasFlag(condition));

    // Submits the request that the cmdlet would create from the action's parameters.
    private void Submit(ChangeRequest request, EtcdAction action)
    {
        request = request with
        {
            MayFinishUpgrade = action.Parameters.ContainsKey("FinishUpgrade"),
            MayLoseQuorum = action.Parameters.ContainsKey("AllowQuorumLoss"),
        };
        EtcdHaException? refusal = request.Refusal(facts);
        Require(refusal is null, $"the command is refused with {refusal?.Id}");
        Require(request.WhyNotReady(facts) is null, "the command would wait for a member or miss a host");
    }

    // A restart of the kubelet starts no member whose manifest is aside.
    private bool LeavesStopped(EtcdAction action)
        => Says(action, MemberItems.StoppedManifestPath) || Indexes(action.Members).All(i => model.Hosts[i].Pod == Pod.Stopped);

    private ModelCluster Stop(int[] members, EtcdAction action)
    {
        Submit(new StopRequest(MembersAt(members)), action);
        Require(!members.Any(model.IsServing), "a member that serves clients is stopped");
        return model.With(members, host => host with { Pod = Pod.Stopped });
    }

    private bool CanStartsHelp()
    {
        // Without a quorum, nothing shows that a member was removed, so the voters must be a majority of all hosts.
        int[] startable = [.. model.Indexes.Where(IsStartableVoter)];
        ModelCluster started = model.With(startable, h => h with { Pod = Pod.Running });
        return startable.Length > 0 && (model.Live is not null || 2 * model.Indexes.Count(started.IsServing) > model.Hosts.Length);
    }

    private bool IsStartableVoter(int index)
    {
        ModelHost host = model.Hosts[index];
        bool isVoterWithData = host.Role == Role.Voter && host.Data == model.Expected;
        bool isStopped = !model.Runs(index) && !model.IsRejected(index);
        return host.IsReachable && isVoterWithData && isStopped && !host.HasCause;
    }

    private EtcdMember[] MembersAt(IEnumerable<int> indexes) => [.. indexes.Select(i => facts.Topology.Members[i])];

    private ModelCluster? Manual(EtcdFinding finding, EtcdAction action, bool hostsReturn)
    {
        int[] members = Indexes(action.Members);
        if (action.Condition.HasFlag(EtcdActionCondition.HostCanReturn) || finding.Id == EtcdFindingId.CheckFailed)
        {
            // A member with data panics when an empty leader contacts it.
            Pod returning = model.Hosts.Any(h => h.RunsEmpty) ? Pod.Exited : Pod.Running;
            ModelCluster next =
                model.With(members, h => hostsReturn || h.Pod == Pod.Running ? h with { IsReachable = true, Pod = returning } : h);
            return next.Hosts.SequenceEqual(model.Hosts) ? null : next;
        }

        if (finding.Id == EtcdFindingId.CaRotationUnfinished)
        {
            return model with { Unfinished = Unfinished.CaRotationHere };
        }

        if (members.Length == 0 || members.Any(i => model.Hosts[i].IsUsable))
        {
            return null;
        }

        // With a quorum, the operator removes the member. Otherwise the operator provides new hosts.
        Require(!model.IsStacked || model.Live is not null, "a node cannot join a stacked cluster that has no quorum");
        return model.Live == Data.Own
            ? model.With(members, h => h with { Role = Role.Removed })
            : model.With(members, h => new(h.Role, Data.Empty, Pod.NoManifest));
    }

    private ModelCluster? Cure(Trouble trouble, Pod pod, int[] members)
    {
        int[] cured = [.. members.Where(i => model.Hosts[i].Trouble == trouble)];
        Require(trouble != Trouble.FixableCause || pod == Pod.Stopped || !model.Hosts.Any(
            h => h.RunsEmpty), "a member joins one that has started empty");
        return cured.Length == 0 ? null : model.With(cured, h => h with { Trouble = Trouble.None, Pod = pod, IsReachable = true });
    }

    private ModelCluster? Mount(EtcdAction action)
    {
        int[] members = Indexes(action.Members);
        if (action.Kind != EtcdActionKind.Stop)
        {
            Require(
                model.Hosts.All(h => h.Trouble != Trouble.Unmounted || h.Pod == Pod.Stopped), "a disk is mounted before all have stopped");
            return Cure(Trouble.Unmounted, Pod.Stopped, members);
        }

        if (action.Cmdlet.Length > 0)
        {
            Submit(new StopRequest(MembersAt(members)), action);
        }

        return model.With(members, h => h with { Pod = Pod.Stopped });
    }

    private ModelCluster StopEmptyVoter(int[] members)
    {
        Require(members.All(
            i => model.Hosts[i] is { IsUsable: true, Data: Data.Empty } or { RunsEmpty: true }), "a member with data is stopped");
        return model.With(members, h => h with { Pod = Pod.Stopped, Data = Data.Empty, Trouble = Trouble.None });
    }

    // No guard checks these commands. They do what they say, whatever the state of the cluster.
    private ModelCluster OnNodes(EtcdAction action)
    {
        int[] members = Indexes(action.Members);
        Require(members.Length > 0 && members.All(i => model.Hosts[i].IsUsable), "the commands are for a host that is unusable");
        if (Says(action, "sudo kubeadm init phase etcd local") || Says(action, $"mv $last {MemberItems.ManifestPath}"))
        {
            Require(members.All(i => model.Hosts[i].Data == model.Expected), "kubeadm's manifest would start a separate cluster");
            Require(members.All(i => model.Hosts[i].Pod == Pod.NoManifest), "kubeadm would overwrite a manifest");
            return model.With(members, h => h with { Pod = Pod.Running });
        }

        if (Says(action, StoppedControlPlane.RestoreFolder))
        {
            Require(members.All(i => model.Hosts[i].Data == model.Live), "an API server would use other data than the cluster's");
            return model.With(members, h => h with { IsControlPlaneStopped = false });
        }

        throw new XunitException($"these commands do not bring a member back: {action}");
    }

    // The commands put a manifest back only on a host that has data.
    private ModelCluster EndRestore(EtcdAction action)
    {
        int[] members = Indexes(action.Members);
        bool startsEtcd = Says(action, "mv $last");
        bool startsApiServer = Says(action, StoppedControlPlane.RestoreFolder);
        Require(members.Length > 0 && members.All(i => model.Hosts[i].IsUsable), "the commands are for a host that is unusable");
        Require(
            !(startsEtcd || startsApiServer) || members.All(i => model.Hosts[i].Data != model.Other),
            "a host with other data than the cluster's is started");
        ModelCluster next = model.With(members, h => h with
        {
            Pod = startsEtcd && h is { Pod: Pod.NoManifest, Data: not Data.Empty } ? Pod.Running : h.Pod,
            IsControlPlaneStopped = h.IsControlPlaneStopped && !startsApiServer,
        });
        return next with { Unfinished = Unfinished.None };
    }

    // EtcdHa manages the new hosts.
    private ModelCluster RestoreOnNewHosts()
    {
        Require(model.Live is null && !HasNewest(model), "a backup is restored although the newest data is available");
        return new([.. model.Hosts.Select(_ => ModelHost.Healthy)]);
    }

    // The refresh adopts the cluster that has a quorum, or else the cluster ID of the majority. Without a majority, it keeps the topology's
    // ID if any host has it.
    private ModelCluster Refresh()
    {
        int Count(Data data) => model.Hosts.Count(h => h.IsReachable && h.Data == data);
        Require(model.Live is { } live ? Count(live) > 0 : model.Hosts.Any(h => h.IsUsable), "no host shows the cluster");
        bool mostHaveOtherData = 2 * Count(model.Other) > model.Hosts.Length;
        bool onlyOtherDataIsLeft = Count(model.Expected) == 0 && Count(model.Other) > 0;
        Data found = model.Live ?? (mostHaveOtherData || onlyOtherDataIsLeft ? model.Other : model.Expected);
        return model with
        {
            Workstation = found == Data.Own ? Workstation.Fresh : Workstation.OldClusterId,
            Hosts = [.. model.Hosts.Where((_, i) => model.Live != Data.Own || found != Data.Own || model.RoleIn(found, i) != Role.Removed)],
        };
    }

    private ModelCluster Start(ChangeRequest request, int[] members, EtcdAction action)
    {
        Submit(request, action);
        Require(
            members.All(i => model.Hosts[i].IsReachable && model.Hosts[i].Data == model.Expected), "a member would start without its data");
        Require(request.Operation == Install || members.All(i => model.Hosts[i].Pod != Pod.NoManifest), "there is no manifest to start");
        Require(!model.Hosts.Any(h => h.RunsEmpty), "a member joins one that has started empty");
        return model.With(members, h => h.HasCause ? h : h with { Pod = Pod.Running });
    }

    private ModelCluster Repair(int member, EtcdAction action)
    {
        EtcdMember before = facts.Topology.Members[member];
        EtcdMember after = action.Parameters.ContainsKey("Address") ? before.OnHost("10.0.0.99") : before;
        RequireMemberChange(new RepairMemberRequest(before, after), member, action);
        Require(model.Hosts[member].IsUsable || action.Parameters.ContainsKey("Address"), "the host is unusable");
        Require(
            model.Indexes.All(i => i == member || model.IsServing(i)) || (model.Hosts[member].Role == Role.Learner && model.Runs(member)),
            "etcd adds no member while another voter is down");
        ModelHost repaired = ModelHost.Healthy with { Data = model.Expected };
        return Changed(model.With([member], h => repaired with { IsControlPlaneStopped = h.IsControlPlaneStopped }), action);
    }

    private ModelCluster Remove(int member, EtcdAction action)
    {
        RequireMemberChange(new RemoveMemberRequest(facts.Topology.Members[member]), member, action);
        return Changed(model with { Hosts = [.. model.Hosts.Where((_, i) => i != member)] }, action);
    }

    private void RequireMemberChange(ChangeRequest request, int member, EtcdAction action)
    {
        Submit(request, action);
        Require(model.Live == model.Expected && !model.IsServing(member), "there is no quorum, or the member is healthy");
        Require(
            model.Live == Data.Own
                || model.Hosts[member] is not { Data: Data.Own, IsReachable: true }
                || action.Condition.HasFlag(EtcdActionCondition.DataIsUnwanted),
            "newer data is moved aside without a question");
    }

    private ModelCluster RestoreFrom(EtcdAction action)
    {
        RequireRestore(action, onlyMember: null);
        ModelHost[] hosts = [.. model.Hosts.Select(
            h => h.IsUsable ? ModelHost.Healthy : h with { Role = Role.Voter, Data = h.Data == Data.Own ? Data.Older : h.Data })];
        return new(hosts) { IsStacked = model.IsStacked };
    }

    private ModelCluster RestoreAlone(EtcdAction action)
    {
        string? survivor = action.Parameters.GetValueOrDefault("FromMember") as string;
        RequireRestore(action, survivor ?? MembersAt(model.Indexes.Except(Indexes(action.Parameters["LostMember"]))).Single().Name);
        return new([ModelHost.Healthy]) { IsStacked = model.IsStacked };
    }

    private void RequireRestore(EtcdAction action, string? onlyMember)
    {
        int[] lost = Indexes(action.Parameters.GetValueOrDefault("LostMember"));
        int[] source = Indexes(action.Parameters.GetValueOrDefault("FromMember"));
        bool rollsBack = action.Parameters.ContainsKey("Rollback");
        RestoreRequest request = new(MembersAt(model.Indexes.Except(lost)))
        {
            OnlyMember = onlyMember,
            Survivor = action.Parameters.GetValueOrDefault("FromMember") as string,
            SnapshotPath = action.Parameters.GetValueOrDefault("BackupPath") as string,
            RollsBack = rollsBack,
        };
        Submit(request, action);
        bool dropsOthers = onlyMember is not null && source.Length == 0;
        Require(model.Indexes.Where(i => !model.Hosts[i].IsUsable || (dropsOthers && $"infra{i}" != onlyMember)).SequenceEqual(
            lost), "-LostMember does not name the unusable hosts");
        if (action.Condition.HasFlag(EtcdActionCondition.RestoreIsWanted))
        {
            bool isInPlace = model.Hosts.All(h => !h.IsUsable || h.Data == Data.Own);
            Require(model.Unfinished != Unfinished.RestoreSwapped || isInPlace, "resuming discards what the restored members have written");
            Require(model.Unfinished == Unfinished.RestoreSwapped || action.DataLoss.Length > 0, "the data loss is not stated");
            return;
        }

        bool servesOlderData = model.Live != Data.Own || model.Hosts.Any(h => h.RunsEmpty);
        Require(model.Live is null || (rollsBack && servesOlderData), "the cluster serves the newest data");
        Require(action.DataLoss.Length > 0, "the data loss is not stated");
        Require(
            !HasNewest(model) || (source is [var survivor] && model.Hosts[survivor] is { Data: Data.Own, RunsEmpty: false }),
            "the first source is not the newest data");
    }

    private ModelCluster Finish(ClusterOperation operation, EtcdAction action)
    {
        Submit(new(operation, facts.Topology.Members), action);
        return model with { Unfinished = Unfinished.None };
    }

    private static ModelCluster Changed(ModelCluster next, EtcdAction action)
    {
        bool isRepairOrRestore = next.Unfinished == Unfinished.Repair || ModelCluster.IsRestore(next.Unfinished);
        bool finishesUpgrade = action.Parameters.ContainsKey("FinishUpgrade");
        return isRepairOrRestore || finishesUpgrade ? next with { Unfinished = Unfinished.None } : next;
    }

    private static bool HasNewest(ModelCluster cluster)
        => cluster.Hosts.Any(h => h is { IsReachable: true, Data: Data.Own, Trouble: not Trouble.StartedEmpty });
}
