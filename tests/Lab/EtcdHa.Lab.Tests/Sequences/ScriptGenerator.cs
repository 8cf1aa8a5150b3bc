using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Generates scripts as a series of episodes. Independent random steps would rarely aim a command at the members that a fault
/// has just hit. An episode therefore chooses its victims once, and its faults and commands refer to them.</summary>
internal static class ScriptGenerator
{
    /// <summary>Scripts with the given number of steps. The last step is always <see cref="Step.Recover"/>.</summary>
    public static Gen<Script> Scripts(int steps) =>
        from size in Weighted((8, 3), (1, 5), (1, 1))
        from version in Gen.Elements(Commands.OldVersion, Commands.NewVersion)
        from hasCaKeyHost in Gen.Elements(true, false)
        from followsGuide in Gen.Elements(true, false)
        from episodes in Episode(size).ListOf(steps)
        select new Script(size, version, hasCaKeyHost, [.. episodes.SelectMany(e => e).Take(steps - 1), new(Step.Recover)])
        {
            FollowsGuide = followsGuide,
        };

    /// <summary>Like <see cref="Scripts"/>, for a stacked cluster. No fault reinstalls a host, because only kubeadm adds nodes.</summary>
    public static Gen<Script> StackedScripts(int steps) =>
        from size in Weighted((4, 3), (1, 1))
        from version in Gen.Elements(Commands.OldVersion, Commands.NewVersion)
        from hasCaKey in Gen.Elements(true, false)
        from episodes in StackedEpisode(size).ListOf(steps)
        select new Script(size, version, hasCaKey, [.. episodes.SelectMany(e => e).Take(steps - 1), new(Step.Recover)])
        {
            IsStacked = true,
        };

    private static Gen<Step[]> Episode(int size) =>
        from order in Gen.Shuffle(Enumerable.Range(0, size).ToArray())
        from minority in Gen.Choose(1, Math.Max(1, size / 2))
        from majority in Weighted((6, size / 2 + 1), (1, size))
        from episode in Gen.Frequency(
            (6, Operate(AnyCommand(order))),
            (4, MinorityFails(order[..minority], order)),
            (2, HostIsReplaced(order[..1], order)),
            (3, MajorityFails(order[..majority], order)),
            (3, RestoreIsKilled(order[..majority], order[^1..])),
            (2, DataIsLostWhileBackupsRun(order, order[..majority])),
            (2, CutOffMemberIsBackedUp(order[..1], order)),
            (2, DrillHostIsReused(order[..1], order)),
            (3, OperatorArrivesAfterFault(order, order[..majority], (3, "wipe"), (1, "reinstall"), (1, "cut"))),
            (2, RehearsalIsBackedUp(order)),
            (1, EncryptionMeetsStaleFiles()))
        select episode;

    private static Gen<Step[]> StackedEpisode(int size) =>
        from order in Gen.Shuffle(Enumerable.Range(0, size).ToArray())
        from majority in Weighted((6, size / 2 + 1), (1, size))
        from episode in Gen.Frequency(
            (12, Operate(StackedCommand(order))),
            (4, One(On(order[..1], (2, "install"), (2, "renew"), (1, "upgrade"), (1, "rotate-ca"), (1, "kubelet"), (1, "copy-files"),
                (1, "static-pod"), (1, "rename"), (1, "uninstall-member"), (1, "uninstall-cluster")))),
            (7, NodeFails(order[..1], order)),
            (4, NodesLoseData(order[..majority], order[^1..])),
            (3, RollbackIsKilled()),
            (4, FirstNodeIsWiped(order)),
            (4, OperatorArrivesAfterFault(order, order[..majority], (4, "wipe"), (1, "cut"))),
            (3, RehearsalIsBackedUp(order)),
            (2, Concat(One(On(order[..1], (1, "stop-kubelet"))), Operate(StackedCommand(order)), Steps(Step.Recover))),
            (1, DataIsLostWhileBackupsRun(order, order[..majority])),
            (1, LastNodeIsRestored(order[..majority], order[^1..])))
        select episode;

    private static Gen<Step[]> NodeFails(int[] victim, int[] order) => Concat(
        One(On(victim, (5, "wipe"), (2, "cut"), (1, "isolate"), (2, "split"), (1, "fill-disk"), (2, "stop"))),
        OneOrTwo(Operate(Gen.Frequency(
            (4, On(victim, (4, "repair"), (1, "remove"), (2, Step.Advice))),
            (2, On(victim, (1, "stop"), (1, "start"), (1, "restart"))),
            (1, On(order[^1..], (1, "stop"), (1, "restart"), (1, "remove"))),
            (2, StackedCommand(order))))),
        Steps(Step.Recover));

    // The node of kubeadm init starts an empty cluster beside the others, until a repair or a restore changes its flags.
    private static Gen<Step[]> FirstNodeIsWiped(int[] order) => Concat(
        One(On([0], (1, "wipe"))),
        Gen.Frequency((2, One(On([0], (1, Step.Import)))), (1, Operate(StackedCommand(order)))),
        Steps(Step.Recover));

    // The operator has only one address, which is often that of a broken host.
    private static Gen<Step[]> OperatorArrivesAfterFault(int[] order, int[] majority, params (int Weight, string Name)[] faults) => Concat(
        Gen.Frequency((2, One(On(order[..1], faults))), (1, One(On(majority, faults)))),
        Gen.Frequency((1, One(On(order[..1], (1, Step.Import)))), (1, One(On(order[^1..], (1, Step.Import))))),
        Sometimes(30, One(On(order[..1], (1, Step.Advice), (1, "restore-snapshot"), (1, "repair")))),
        Steps(Step.Recover));

    private static Gen<Step[]> RehearsalIsBackedUp(int[] order) => Concat(
        Steps(Step.Rehearsal),
        Sometimes(50, One(On(order[..1], (2, "prune"), (1, "backup"), (1, Step.Import)))),
        Gen.Frequency((2, Steps("rollback-to-best")), (2, One(On(order, (1, "wipe")))), (1, Steps("keep-data"))),
        Steps(Step.Recover));

    private static Gen<Step[]> NodesLoseData(int[] victims, int[] survivor) => Concat(
        Sometimes(25, One(On(survivor, (1, "stop"), (2, "backup")))),
        One(On(victims, (1, "wipe"))),
        Sometimes(30, One(On(victims, (1, "start"), (1, "repair"), (1, "install")))),
        SometimesKilled(50, On(survivor, (3, "restore-member"), (2, "restore-snapshot"), (1, Step.Advice))),
        Steps(Step.Recover));

    private static Gen<Step[]> RollbackIsKilled()
        => Concat(SometimesKilled(100, On([], (2, "rollback"), (1, "rollback-to-best"))), Steps(Step.Recover));

    // The restore is not killed. The lost hosts return reinstalled, and only kubeadm could make them members again.
    private static Gen<Step[]> LastNodeIsRestored(int[] victims, int[] survivor) => Concat(
        One(On(victims, (1, "cut"), (1, "wipe"))), One(On(survivor, (1, "restore-single"))), Steps(Step.Recover));

    private static Gen<Step> StackedCommand(int[] order) =>
        from name in Weighted(
            (3, "stop"), (3, "start"), (2, "restart"), (3, "move-leader"), (2, "defragment"), (1, "defragment-offline"),
            (2, "clear-alarm"), (1, "unlock"), (1, "remove"), (1, "repair"), (3, "backup"), (1, "backup-member"), (1, "download"),
            (1, "prune"), (1, "boot-snapshot"), (2, "schedule"), (1, "unschedule"), (2, "refresh"), (1, "restore-member"), (1, "rollback"))
        from count in Weighted((4, 1), (1, 0))
        select new Step(name, [.. order.Take(count)]);

    // A stacked restore has more phases than Commands lists.
    private static Gen<Step[]> SometimesKilled(int percent, Gen<Step> restores) =>
        from step in restores
        from phase in Gen.Choose(1, 16)
        from lines in Gen.Elements(0, 0, 1, 2, 3, 5)
        from roll in Gen.Choose(1, 100)
        from again in Sometimes(roll <= percent ? 35 : 0, Steps(Step.Again))
        select (Step[])[step with { Kill = roll <= percent ? new KillPoint(phase, lines) : null }, .. again];

    private static Gen<Step[]> MinorityFails(int[] victims, int[] order) => Concat(
        One(On(victims, (3, "cut"), (2, "wipe"), (2, "reinstall"), (1, "reinstall-system"), (1, "isolate"), (2, "split"),
            (2, "fill-disk"), (2, "expire"), (4, "reuse"), (1, "stop"))),
        OneOrTwo(Operate(Gen.Frequency(
            (4, On(victims, (2, "repair"), (3, "replace"), (1, "remove"), (1, Step.Advice))),
            (3, On(victims, (2, "stop"), (2, "uninstall-member"), (1, "restart"), (1, "start"), (1, "install"))),
            (1, On(order[^1..], (1, "stop"), (1, "restart"), (1, "remove"), (1, "cut"))),
            (2, AnyCommand(order))))),
        Sometimes(70, One(Gen.Constant(new Step(Step.Recover)))));

    // The old host returns or joins a second cluster, while a colleague's files still have its address.
    private static Gen<Step[]> HostIsReplaced(int[] victim, int[] order) => Concat(
        One(On(victim, (2, "cut"), (1, "isolate"), (1, "reinstall"), (1, "stop"))),
        One(On(victim, (3, "replace"), (1, "remove"))),
        One(Gen.Constant(new Step(Step.EndFaults))),
        Sometimes(65, One(On(victim, (1, "reuse-old-host")))),
        OneOrTwo(One(Gen.Frequency(
            (3, On(victim, (2, "stop"), (2, "uninstall-member"), (1, "install"), (1, "repair"), (1, "restart"))),
            (1, AnyCommand(order))).Select(step => step with { Stale = 1 }))),
        Sometimes(70, One(Gen.Constant(new Step(Step.Recover)))));

    private static Gen<Step[]> MajorityFails(int[] victims, int[] order) =>
        from fault in On(victims, (6, "wipe"), (6, "reinstall"), (1, "reinstall-system"), (1, "cut"), (1, "split"), (1, "expire"),
            (1, "fill-disk"))
        from episode in Concat(
            Sometimes(fault.Name == "wipe" ? 20 : 60, One(On(order[^1..], (3, "stop"), (2, "cut"), (1, "split"), (1, "backup")))),
            One(Gen.Constant(fault)),
            OneOrTwo(Operate(Gen.Frequency(
                (4, On(victims, (6, "install"), (1, "static-pod"), (1, "start"), (1, "repair"))),
                (4, On(order[^1..], (3, "restore-member"), (3, Step.Advice), (1, "restore-snapshot"), (1, "restart"),
                    (1, "restore-single"), (1, "rebuild"), (3, "restore-new-hosts"))),
                (1, AnyCommand(order))))),
            Sometimes(85, One(Gen.Constant(new Step(Step.Recover)))))
        select episode;

    // A restore is the only command that stops every member and replaces its data, so an interruption is most dangerous there.
    private static Gen<Step[]> RestoreIsKilled(int[] victims, int[] survivor) => Concat(
        One(On(victims, (3, "wipe"), (1, "reinstall"))),
        One(On(survivor, (3, "restore-member"), (1, "restore-snapshot"), (1, "restore-single"), (1, "rebuild"))
            .SelectMany(KillOf, (step, kill) => step with { Kill = kill })),
        Sometimes(30, Operate(Gen.Frequency((1, Gen.Constant(new Step(Step.Again))), (1, On(victims, (1, "install"), (1, "start")))))),
        One(Gen.Constant(new Step(Step.Recover))));

    // With initial-cluster-state=new, the wiped members start an empty cluster, and the backups go on.
    private static Gen<Step[]> DataIsLostWhileBackupsRun(int[] order, int[] majority) => Concat(
        Steps("schedule"),
        Gen.Frequency(
            (2, One(On(order, (1, "wipe")))), (1, Concat(One(On(order[^1..], (1, "cut"), (1, "stop"))), One(On(majority, (1, "wipe")))))),
        OneOrTwo(One(On([], (3, Step.Timer), (1, "backup"), (1, "download")))),
        Sometimes(50, Steps("prune")),
        Steps(Step.Recover));

    private static Gen<Step[]> CutOffMemberIsBackedUp(int[] victim, int[] order) => Concat(
        One(On(victim, (1, "split"))),
        Steps("backup"),
        One(On(victim, (1, "backup-member"))),
        Gen.Frequency((2, Steps("prune")), (1, Steps("rollback-to-best"))),
        Sometimes(40, One(On(order, (1, "reinstall")))),
        Steps(Step.Recover));

    // The drill's backup has a raised revision, and its files name the host and the member that the cluster then gets.
    private static Gen<Step[]> DrillHostIsReused(int[] victim, int[] order) => Concat(
        One(On(victim, (1, "drill"))),
        One(On(victim, (2, "cut"), (1, "reinstall"))),
        One(On(victim, (1, "replace"))),
        Gen.Frequency((1, Steps("end-drill", Step.Follow, Step.Again)), (1, One(On(order, (1, "reinstall"))))),
        Steps(Step.Recover));

    private static Gen<Step[]> EncryptionMeetsStaleFiles() => Concat(
        Steps("schedule", "encrypt-copies"),
        One(On([], (2, "schedule"), (1, "install")).Select(step => step with { Stale = 1 })));

    private static Gen<Step[]> Steps(params string[] names) => Gen.Constant(names.Select(name => new Step(name)).ToArray());

    private static Gen<Step> AnyCommand(int[] order) =>
        from name in Weighted([.. Commands.All.Select(command => (command.Weight, command.Name))])
        from count in Weighted((4, 1), (1, 2), (2, 0))
        select new Step(name, [.. order.Take(count)]);

    // The operator may use a stale workstation, and may be killed. After a kill, the operator often runs the command again.
    private static Gen<Step[]> Operate(Gen<Step> commands) =>
        from step in commands
        from stale in Weighted((15, 0), (4, 1), (1, 3))
        from point in KillOf(step)
        from kill in Weighted<KillPoint?>((7, null), (3, point))
        from again in Sometimes(kill is null ? 0 : 35, One(Gen.Constant(new Step(Step.Again))))
        from follow in Sometimes(kill is null && stale > 0 ? 40 : 0, Steps(Step.Follow))
        select InjectedFaults.Names.Contains(step.Name) ? [step] : (Step[])[step with { Stale = stale, Kill = kill }, .. again, .. follow];

    private static Gen<KillPoint> KillOf(Step step) =>
        from phase in Gen.Choose(1, Commands.Find(step.Name)?.Phases ?? 8)
        from lines in Gen.Elements(0, 0, 1, 2, 3, 5, 8, 13)
        select new KillPoint(phase, lines);

    private static Gen<Step> On(int[] members, params (int Weight, string Name)[] names)
        => Weighted(names).Select(name => new Step(name, members));

    private static Gen<T> Weighted<T>(params (int Weight, T Value)[] values)
        => Gen.Frequency(values.Select(value => (value.Weight, Gen.Constant(value.Value))));

    private static Gen<Step[]> One(Gen<Step> step) => step.Select(s => new[] { s });

    private static Gen<Step[]> OneOrTwo(Gen<Step[]> steps) => Concat(steps, Sometimes(60, steps));

    private static Gen<Step[]> Sometimes(int percent, Gen<Step[]> steps)
        => Gen.Choose(1, 100).SelectMany(roll => roll <= percent ? steps : Gen.Constant<Step[]>([]));

    private static Gen<Step[]> Concat(params Gen<Step[]>[] parts)
        => parts.Aggregate((first, second) => first.SelectMany(_ => second, (a, b) => (Step[])[.. a, .. b]));
}
