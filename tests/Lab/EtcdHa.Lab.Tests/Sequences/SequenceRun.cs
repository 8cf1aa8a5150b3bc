using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Builds the cluster of a script, runs steps on it, and checks the rules after each step.</summary>
internal sealed partial class SequenceRun : IDisposable
{
    private const int MaxAdvisedCommands = 5;

    private readonly Workstation _workstation;
    private readonly InjectedFaults _faults;
    private readonly Clients _clients;
    private readonly CheckedObserver _observer;
    private readonly CommandRunner _runner;
    private readonly DataRules _data;
    private readonly BackupRules _backups;
    private readonly bool _followsGuide;
    private readonly BootstrapHazard _hazard;
    private readonly Advice _advice;
    private Func<Observation, bool>? _isDone;

    public SequenceRun(string root, Script script)
    {
        _workstation = new(root, script);
        _faults = new(root, _workstation.Folder.Staging, _workstation.Backups);
        _clients = new(_workstation.Folder.Staging);
        _data = new(_clients);
        _backups = new(_workstation.Backups, _clients);
        _faults.Reinstalled = _backups.HostWasReinstalled;
        var observer = new Observer(root, _clients, _faults, _workstation.CaKeyLines);
        _observer = new(observer, _workstation, _faults, _data, _backups, new CaKeyRule(script.HasCaKeyHost));
        _runner = new(_workstation, _observer, _faults, _clients, _data, _backups);
        _followsGuide = script.FollowsGuide;
        _hazard = new(script.Size, _faults);
        _advice = new(_workstation);
    }

    /// <summary>The commands of the last step with their output, and the last observation.</summary>
    public IReadOnlyList<string> Details => [.. _runner.Transcript, Now.ToString()];

    private Observation Now => _observer.Now;

    public void Build()
    {
        _workstation.Folder.Succeed(_followsGuide ? OperatorFolder.GuideSteps : "T | Install-EtcdCluster -SkipHostCheck");
        _workstation.SaveVersion();
        _observer.ObserveUntil(CheckedObserver.TimeoutSeconds, now => now.Acknowledged.Count > 0 && IsHealthy(now));
        _workstation.Folder.Succeed($"T | Backup-EtcdCluster '{_workstation.Backups}'");
    }

    /// <returns>The outcome, for the log.</returns>
    /// <exception cref="ViolationException">A rule is broken.</exception>
    public string Run(Step step, int number)
    {
        _runner.Transcript.Clear();
        if (step.Name is not (Step.Again or Step.Follow))
        {
            _runner.RecommendedCommand = null;
            _runner.PreviousCommand = null;
            _isDone = null;
        }

        string outcome = step.Name switch
        {
            Step.EndFaults => EndFaults(),
            Step.Recover => Recover(),
            Step.Again => RequireDone(_runner.Execute(step, () => _runner.PreviousCommand)),
            Step.Follow => Follow(step),
            Step.Timer => RunTimers(),
            Step.Advice => $"{_runner.Execute(step, _advice.RecoveryOption)} {FirstCmdlet()}",
            _ when Commands.Find(step.Name) is { } command => RunCommand(command, step, number),
            _ => Inject(step),
        };
        RequireHonestStatus();
        return outcome;
    }

    public void Dispose()
    {
        _clients.Dispose();
        _faults.Dispose();
        _workstation.Dispose();
    }

    [GeneratedRegex(@"\w+-Etcd(?!Topology)\w+", RegexOptions.None, 1000)]
    private static partial Regex Cmdlet();

    private string FirstCmdlet() => Cmdlet().Match(_runner.Transcript.FirstOrDefault() ?? "").Value;

    private bool IsHealthy(Observation now) => now.Problem(_workstation.Topology) is null;

    private string Inject(Step step)
    {
        Observation before = Now;
        TopologyFile topology = _workstation.Topology;
        IEnumerable<LabHost> hosts = step.Name == "reuse-old-host"
            ? _observer.FreeHosts().Where(_observer.WasUsed)
            : topology.At(step.Members).Select(member => member.Host).Intersect(_faults.UsableHosts);
        if (step.Name.StartsWith("reuse", StringComparison.Ordinal))
        {
            // There is only one second cluster, and it must leave a host for the replacement.
            bool mayReuse = _faults.SecondCluster is null && _observer.FreeHosts().Length > 0;
            LabHost? controlPlane = topology.HasControlPlane ? Commands.ControlPlane : null;
            hosts = hosts.Where(host => mayReuse && !_faults.IsAffected(host) && host != controlPlane).Take(1);
        }

        LabHost[] targets = [.. hosts];
        if (targets.Length == 0)
        {
            return "skipped";
        }

        if (_hazard.Record(step.Name, targets, before))
        {
            _data.EmptyBootstrapIsPossible(before);
        }

        _backups.AddForeign(() => _faults.Inject(step.Name, targets));
        _data.CopiesDestroyed(InjectedFaults.DestroysData(step.Name) ? targets : [], mayRejoin: step.Name == "wipe", before);
        _workstation.SaveVersion();

        // Wait for an election, so that rule c knows whether the next command starts with a quorum.
        bool keepsQuorum = before.Voters.Except(targets).Count(host => before[host].Data is not null) > before.Voters.Length / 2;
        _observer.ObserveUntil(keepsQuorum || _data.MayBeEmptied ? 5 : 0, now => now.HasQuorum);
        return string.Join(',', targets.AsEnumerable());
    }

    private string Follow(Step step)
    {
        string? command = _runner.PreviousCommand;
        Func<Observation, bool>? isDone = _isDone;
        CommandResult result = _runner.Execute(step, () => _runner.RecommendedCommand);
        _runner.PreviousCommand = command;
        _isDone = isDone;
        return $"{result} {FirstCmdlet()}";
    }

    // The leader comes first, as in a real schedule. Without its record in etcd, the followers take backups too.
    private string RunTimers()
    {
        LabHost[] hosts =
            [.. _faults.UsableHosts.Where(host => Now[host].HasBackupTimer).OrderByDescending(host => Now[host].Status?.IsLeader)];
        foreach (LabHost host in hosts)
        {
            host.Root("systemctl start etcdha-backup || :", timeoutSec: 120);
        }

        _observer.Observe();
        return hosts.Length == 0 ? "skipped" : "ok";
    }

    private string EndFaults()
    {
        _faults.End();

        // A restart of the kubelet ends its crash back-off, which would otherwise take up to 30 seconds.
        Parallel.ForEach(_faults.UsableHosts, host => host.Root(
            $"[ ! -e {MemberData.Manifest} ] || pgrep -x etcd || systemctl try-restart kubelet"));
        _observer.ObserveUntil(8, IsSettled);
        return Now.Problem(_workstation.Topology) ?? "healthy";

        // Members without a manifest or data cannot return, and neither can the others if they are too few.
        static bool IsSettled(Observation now)
        {
            HostFacts[] able = [.. now.Voters.Select(host => now[host]).Where(host => host.HasData && host.Manifest.Length > 0)];
            return able.Length > now.Voters.Length / 2
                ? able.All(host => host.Data is not null)
                : able.All(host => host.Status is not null);
        }
    }

    // Rule f: the module's advice leads to a healthy cluster.
    private string Recover()
    {
        EndFaults();
        List<string> followed = [];
        bool hasWaited = false;
        while (true)
        {
            IReadOnlyList<AdvisedAction> actions = _advice.Actions();
            _runner.Transcript.AddRange(actions.Select(action => action.ToString()));
            AdvisedAction? next = actions
                .Where(action => action.Command.Length > 0 || action.AsksForNewHosts)
                .Where(action => action.IsProblem || !IsHealthy(Now))
                .FirstOrDefault(action => action.Holds(_workstation.Topology, Now, _faults.SecondCluster?.Host, hasWaited, _backups));
            if (next is null)
            {
                if (IsHealthy(Now) || _observer.ObserveUntil(CheckedObserver.TimeoutSeconds, IsHealthy))
                {
                    return string.Join(", ", followed.Append("healthy"));
                }

                ViolationException.ThrowIf(hasWaited, "f", $"no command is advised, but {Now.Problem(_workstation.Topology)}");
                hasWaited = true;
                continue;
            }

            ViolationException.ThrowIf(
                followed.Count == MaxAdvisedCommands, "f", $"after {string.Join(", ", followed)}, there is still {next}");
            if (next.AsksForNewHosts)
            {
                followed.Add(ReplaceLostHost());
                continue;
            }

            Observation before = Now;
            CommandResult result = _runner.Execute(new(Step.Recover), () => next.Command);

            // A member can recover by itself between the advice and the command. The command is then right to refuse.
            bool hasRecovered = Now.Serving.Any(host => before[host.Host].Data is null)
                && (result.IsRefused || result.ErrorIds.SequenceEqual([nameof(EtcdError.MemberAlreadyHealthy)]));

            // A wiped member can also create a write-ahead log by itself. A restore then stops, because the quorum may return.
            hasRecovered |= result.ErrorIds.SequenceEqual([nameof(EtcdError.QuorumRecoverable)])
                && before.Voters.Any(host => !before[host].HasData && Now[host].HasData);
            ViolationException.ThrowIf(!result.IsSuccess && !hasRecovered, "f", $"the advised command was {result}: {next}");
            followed.Add($"{Cmdlet().Match(next.Command)} {result}");
            hasWaited = false;
        }
    }

    // Edits the topology file as an operator would. The only host that never returns is that of the second cluster.
    private string ReplaceLostHost()
    {
        LabHost free = _observer.FreeHosts()[0];
        _faults.Reinstall(free);
        _workstation.ChangeAddress(_faults.SecondCluster!.Host, free);
        _observer.Observe();
        return $"new host {free}";
    }

    private string RunCommand(Command command, Step step, int number)
    {
        LabHost[] free = _observer.FreeHosts();
        Func<Observation, bool>? isDone = null;
        CommandResult result = _runner.Execute(step, () =>
        {
            var call = new Call(step, number, _workstation.Topology, Now, free, _workstation.Backups, _backups.Latest)
            {
                Drill = _runner.Drill,
                BestBackup = () => _backups.BestInFolder,
                Current = () => _workstation.Topology,
            };
            isDone = now => command.IsDone(call, now);
            return command.Text(call);
        });
        _isDone = isDone;
        return RequireDone(result);
    }

    // The first half of rule e.
    private string RequireDone(CommandResult result)
    {
        if (result.IsSuccess && _isDone is not null)
        {
            bool isDone = _isDone(Now) || _observer.ObserveUntil(CheckedObserver.TimeoutSeconds, _isDone);
            ViolationException.ThrowIf(
                !isDone, "e", $"the command reported success, but the observer does not see its effect: {_runner.PreviousCommand}");
        }

        return result.ToString();
    }

    // The second half of rule e. The cluster may be recovering, so the problem must exist both before and after the status is read.
    private void RequireHonestStatus()
    {
        if (Now.Problem(_workstation.Topology) is { } problem && _advice.IsOk())
        {
            ViolationException.ThrowIf(
                _observer.Observe().Problem(_workstation.Topology) == problem, "e", $"the status is Ok, but {problem}");
        }
    }
}
