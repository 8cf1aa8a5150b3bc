using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Applies the rules of the cmdlets to a step that the operator performs by hand. See <see cref="Effect"/>.</summary>
internal static class EffectRule
{
    private const Effect Starts = Effect.MayStartPod | Effect.RestartsEtcd | Effect.CorrectsSettings;
    private const Effect GivesUpData = Effect.RenamesData | Effect.HidesData | Effect.DeletesData;

    /// <summary>Returns the step as it is safe, as a question, or with its blocker. A step that removes the blocker comes first.</summary>
    public static Proposal[] Apply(StatusFacts facts, Proposal step)
    {
        if (step.IsBlocked || step.Has(Effect.EndsRestore))
        {
            return [step];
        }

        if (step.Kind == EtcdActionKind.Start && StartVerdict.WhyUnsafe(facts, step.Members) is { } danger)
        {
            return [step.Blocked(danger)];
        }

        // After --force-new-cluster, the members of the other cluster exit as soon as they learn that they were removed.
        if (step.Has(Effect.ConnectsMembers) && (facts.Membership.IsSplit || facts.ReturnedHosts.Count > 0))
        {
            return [step.Blocked("etcd must first be stopped in the cluster that you give up")];
        }

        // With fresh caches, the kubelets would stop every Pod that the wrong data lacks.
        if (step.Has(Effect.StartsControlPlane | Effect.ChangesObjects) && WhyDataIsUndecided(facts) is { } undecided)
        {
            return [step.Blocked(undecided)];
        }

        if (step.Has(Effect.DeletesKeys) && OwnBackups.NewestVerified(facts) is null)
        {
            Proposal backup = facts.Commands.Backup("Take a backup.") with
            {
                Sequel = "Then run Get-EtcdCluster with that folder in -BackupPath.",
            };
            return [.. StepCheck.Apply(facts, backup), step.Blocked("a backup must come first")];
        }

        step = GuardData(facts, step);
        step = GuardStop(facts, step);
        step = GuardStart(facts, step);
        step = GuardNewerDirectory(facts, step);
        step = GuardEncryptionKeys(facts, step);
        return [MoveOtherManifests(facts, step)];
    }

    private static string? WhyDataIsUndecided(StatusFacts facts)
    {
        if (facts.NeedsRollback || facts.IsDataDisputed)
        {
            return "you must first decide which data the cluster keeps";
        }

        return UnfinishedRule.IsRestoring(facts) ? StartVerdict.RestoreIsUnfinished : null;
    }

    private static Proposal GuardData(StatusFacts facts, Proposal step)
    {
        if (!step.Has(GivesUpData))
        {
            return step;
        }

        EtcdMember[] withOnlyCopy = [.. facts.WithOnlyCopy(step.Members)];
        if (withOnlyCopy.Length == 0)
        {
            return step;
        }

        step = step with { Instructions = ShellSteps.WithCopy(step.Instructions, facts.Topology) };
        if (step.LosesData)
        {
            return step;
        }

        string revision = withOnlyCopy.Max(facts.LatestRevisionOn) is { } known ? $" (revision {known})" : "";
        string kept = step.Has(Effect.RenamesData) ? "it is renamed, not deleted" : "a copy stays in /root";
        if (step.Has(Effect.HidesData))
        {
            return step.Discarding($"what etcd has written without its disk{revision}; {kept}", Questions.DiskHasCorrectData);
        }

        string names = Proposals.Names(withOnlyCopy);
        return step.Discarding($"data that only {names} may have{revision}; {kept}", Questions.MemberDataIsUnwanted.About(names));
    }

    private static Proposal GuardStop(StatusFacts facts, Proposal step)
    {
        // A step that gives up data is a question already.
        if (!step.Has(Effect.StopsEtcd) || step.LosesData)
        {
            return step;
        }

        EtcdMember[] wouldLoseData = [.. facts.WithOnlyCopy(step.Members).Where(RunsWithDeletedData)];
        if (wouldLoseData.Length > 0)
        {
            string names = Proposals.Names(wouldLoseData);
            return step.Discarding(
                $"the data of {names}, whose files were deleted, unless you first run Backup-EtcdCluster",
                Questions.MemberDataIsUnwanted.About(names));
        }

        // A member without its disk does not count, because it serves the wrong data.
        int serving = step.Members.Count(member => facts.IsHealthy(member) && facts.HostOf(member)?.Etcd.MissingMount is null);
        bool endsQuorum = facts.HasQuorum && serving > facts.Quorum.FaultTolerance;
        bool wantsEarlierData = step.Answers.HasFlag(EtcdActionCondition.EarlierDataIsWanted);
        return endsQuorum && !wantsEarlierData ? step.If(Questions.OutageIsAcceptable) : step;

        bool RunsWithDeletedData(EtcdMember member)
            => NextStartRule.RunsWithDeletedData(facts.Topology, member, facts.HostOf(member)?.Etcd);
    }

    // A running API server may have the only copy of a key that is no longer in its file.
    private static Proposal GuardEncryptionKeys(StatusFacts facts, Proposal step)
    {
        if (!step.Has(Effect.StopsApiServer) || step.LosesData)
        {
            return step;
        }

        foreach (ControlPlaneCheck host in facts.ControlPlane)
        {
            if (host.ApiServer?.Processes.Count > 0 && host.ApiServer.Processes[0].NewerEncryptionFile is { } file)
            {
                return step.Discarding(
                    $"any object whose encryption key was removed from {file} on {host.Host} after the API server started. To keep such "
                        + "objects, first save them with kubectl get",
                    Questions.FileHasAllKeys.About(file));
            }
        }

        return step;
    }

    // The running cluster would soon pass that directory's revision, and nothing would then show the loss.
    private static Proposal GuardNewerDirectory(StatusFacts facts, Proposal step)
    {
        if (step.Kind != EtcdActionKind.Start || step.LosesData || facts.DirectoryAhead is not { } newer)
        {
            return step;
        }

        if (newer is OlderClusterCopy)
        {
            return step.Discarding($"{newer}, because etcd overwrites it", Questions.OlderClusterIsUnwanted);
        }

        return step.Discarding(
            $"any newer writes in {newer}, which stay on disk",
            Questions.DirectoryIsUnwanted.About(newer.Path));
    }

    // Otherwise the kubelet would keep running etcd from another file.
    private static Proposal MoveOtherManifests(StatusFacts facts, Proposal step)
    {
        if (step.Manifest is not null || !HasStaticPod(facts))
        {
            return step;
        }

        string[] paths = [.. HostsOf(facts, step).SelectMany(host => host.OtherEtcdManifests).Select(file => file.Path).Distinct()];
        return paths.Length == 0 ? step : step with { Instructions = ShellSteps.WithManifestsMoved(step.Instructions, paths) };
    }

    private static bool HasStaticPod(StatusFacts facts) => HostKind.Of(facts.Topology).HasStaticPod;

    private static ExaminedHost[] HostsOf(StatusFacts facts, Proposal step)
        => [.. step.Members.Select(facts.HostOf).OfType<ExaminedHost>()];

    private static Proposal GuardStart(StatusFacts facts, Proposal step)
    {
        if (!step.Has(Starts))
        {
            return step;
        }

        // A step that renames the data puts other data in its place, or lets the member join again.
        ExaminedHost[] hosts = HostsOf(facts, step);
        if (step.Has(Effect.RenamesData))
        {
            ExaminedHost? unsafeUnit = hosts.FirstOrDefault(
                host => host.UnitSettings?.ForcesNewCluster == true || host.OtherDirectoryOfUnit(facts.Topology) is not null);
            return unsafeUnit is null ? step : step.Blocked($"etcd's settings on {unsafeUnit.Member} must be corrected first");
        }

        if (hosts.Any(host => WouldStopRunningEtcd(facts, step, host)))
        {
            return step.Blocked("the kubelet would stop the running etcd, because it finds no valid manifest");
        }

        ExaminedHost[] starting = [.. hosts.Where(host => StartsEtcd(facts, step, host))];
        ExaminedHost[] mustNotRun = [.. starting.Where(host => !MayRun(facts, step, host))];
        if (mustNotRun.Length > 0)
        {
            return PreventStart(facts, step, mustNotRun);
        }

        if (starting.Length == 0)
        {
            return step;
        }

        // Any host's reason blocks the step. Max only picks one of those that are not null.
        string? danger = StartVerdict.WhyNotYet(facts) ?? starting.Max(host => WhyNextStartIsUnsafe(facts, step, host));
        if (danger is not null)
        {
            return step.Blocked(danger);
        }

        foreach (ExaminedHost host in starting)
        {
            step = GuardOtherDirectory(facts, step, host);
        }

        if (starting.Any(host => facts.IsHealthy(host.Member)))
        {
            return GuardOutage(facts, step);
        }

        return step.Kind == EtcdActionKind.Fix ? step.As(EtcdActionKind.Start) : step;
    }

    // A kubelet that starts removes every pod for which it finds no valid manifest.
    private static bool WouldStopRunningEtcd(StatusFacts facts, Proposal step, ExaminedHost host)
    {
        if (!HasStaticPod(facts) || !facts.IsHealthy(host.Member))
        {
            return false;
        }

        if (step.Has(Effect.StopsEtcd | Effect.CorrectsSettings))
        {
            return false;
        }

        return ManifestsAfter(step, host).All(manifest => (host.Etcd with { Manifest = manifest }).NextStart is null);
    }

    private static bool StartsEtcd(StatusFacts facts, Proposal step, ExaminedHost host)
    {
        bool restarts = step.Has(Effect.RestartsEtcd | Effect.CorrectsSettings);
        if (!HasStaticPod(facts))
        {
            return restarts;
        }

        string[] manifests = ManifestsAfter(step, host);
        if (manifests.Length == 0)
        {
            return false;
        }

        if (restarts)
        {
            return true;
        }

        // The kubelet leaves an etcd alone that already runs from its manifest.
        return !step.Has(Effect.StopsEtcd) && manifests.Any(manifest => !StartVerdict.RunsFrom(facts, host, manifest));
    }

    // The kubelet may choose any file that defines the pod.
    private static string[] ManifestsAfter(Proposal step, ExaminedHost host)
    {
        if (step.Manifest is not null)
        {
            return [step.Manifest];
        }

        return [.. host.OtherEtcdManifests.Select(other => other.Text).Prepend(host.Etcd.Manifest).OfType<string>()];
    }

    private static bool MayRun(StatusFacts facts, Proposal step, ExaminedHost host)
    {
        if (StartVerdict.MayRun(facts, host.Member))
        {
            return true;
        }

        // The data may be out of use only because of the manifest that this step changes.
        bool changesManifest = step.Manifest is not null || step.Has(Effect.CorrectsSettings);
        bool isDataUnavailable = facts.StatusOf(host.Member).State == EtcdMemberState.DataUnavailable;
        bool isDiskInOrder = host.Etcd.MissingMount is null && host.Etcd.ReadFailure is null;
        return changesManifest && isDataUnavailable && isDiskInOrder && !UnfinishedRule.IsRestoring(facts);
    }

    // A repair or a restore may need the fault to be removed too, so the step is kept if etcd can be kept from starting.
    private static Proposal PreventStart(StatusFacts facts, Proposal step, ExaminedHost[] mustNotRun)
    {
        bool putsManifestBack = step.Manifest is not null && mustNotRun.Any(host => host.Etcd.Manifest != step.Manifest);
        bool hasOtherManifests = step.Manifest is null && mustNotRun.Any(host => host.OtherEtcdManifests.Count > 0);
        if (putsManifestBack || hasOtherManifests || mustNotRun.Any(host => facts.IsHealthy(host.Member)))
        {
            return step.Blocked(StartVerdict.WhyUnsafe(facts, mustNotRun.Select(host => host.Member))!);
        }

        Message instructions = HasStaticPod(facts) ? InstructionsWithoutPod(step) : InstructionsWithoutService(facts, step, mustNotRun);
        return step with { Description = "First prevent etcd from starting.", Instructions = instructions };
    }

    private static Message InstructionsWithoutPod(Proposal step)
    {
        Message remedy = JoinRemedy(step.Description, step.Instructions);
        if (step.Has(Effect.CorrectsSettings))
        {
            remedy = $"The manifest is then {MemberItems.StoppedManifestPath}, so edit it there. " + remedy;
        }

        return ShellSteps.Step(Effect.StopsEtcd, ShellSteps.OnHosts, Proposals.MoveManifestAside) + remedy;
    }

    private static Message InstructionsWithoutService(StatusFacts facts, Proposal step, ExaminedHost[] hosts)
    {
        Message withoutRestart = new([.. step.Instructions.Lines.Where(line => line.Command?.Effects != Effect.RestartsEtcd)]);
        return facts.Commands.StopCommands(hosts) + JoinRemedy(step.Description, withoutRestart);
    }

    private static Message JoinRemedy(Message description, Message instructions)
        => instructions.HasCommands ? description + " " + instructions : description;

    private static string? WhyNextStartIsUnsafe(StatusFacts facts, Proposal step, ExaminedHost host)
    {
        if (host.Etcd.ReadFailure is not null)
        {
            return $"{host.Member} could not read its data at its next start";
        }

        if (NextStartRule.RunsWithDeletedData(facts.Topology, host.Member, host.Etcd))
        {
            return $"etcd on {host.Member} would lose its data at a restart, because its files were deleted";
        }

        bool isUndecided = step.Manifest is null && host.OtherEtcdManifests.Count > 0;
        if (isUndecided && !ManifestsAfter(step, host).All(manifest => host.Etcd.KeepsItsData(manifest, facts.Topology)))
        {
            return $"the etcd manifests on {host.Member} have different data directories, so one of them must be chosen first";
        }

        bool forcesNewCluster = host.UnitSettings?.ForcesNewCluster == true
            || ManifestsAfter(step, host).Any(manifest => (host.Etcd with { Manifest = manifest }).ForcesNewCluster);
        if (forcesNewCluster && !step.Has(Effect.CorrectsSettings))
        {
            return $"{host.Member} would start with --force-new-cluster, and remove all other members";
        }

        return null;
    }

    private static Proposal GuardOtherDirectory(StatusFacts facts, Proposal step, ExaminedHost host)
    {
        bool hasData = host.Etcd.IsRunning || host.ClusterId is not null;
        bool correctsStoppedMember = step.Has(Effect.CorrectsSettings) && !host.Etcd.IsRunning;
        if (!hasData || step.LosesData || correctsStoppedMember)
        {
            return step;
        }

        IEnumerable<string> withOtherData = ManifestsAfter(step, host).Where(manifest => !host.Etcd.KeepsItsData(manifest, facts.Topology));
        string? other = withOtherData.Select(host.Etcd.DataDirectoryOf).FirstOrDefault() ?? host.OtherDirectoryOfUnit(facts.Topology);
        if (other is null)
        {
            return step;
        }

        return step.Discarding(
            $"the writes that {other} lacks, because etcd on {host.Member} then starts from there. Its present data stays on disk",
            Questions.OtherDirectoryIsCorrect.About(other));
    }

    private static Proposal GuardOutage(StatusFacts facts, Proposal step)
    {
        if (facts.Quorum.FaultTolerance > 0)
        {
            return step.Noting("This restarts etcd, so change one host at a time, and wait until its member is healthy.");
        }

        bool areAllHealthy = facts.Voters.All(facts.IsHealthy);
        return areAllHealthy
            ? step.Noting("This restarts etcd, and the cluster is unavailable meanwhile.")
            : step.Blocked("that restarts etcd, and the cluster would lose its quorum while another member is down");
    }
}
