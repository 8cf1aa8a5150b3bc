using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Builds the cluster of a script, runs steps on it, and checks the rules after each step.</summary>
internal sealed partial class SequenceRun : IDisposable
{
    private const int MaxAdvisedCommands = 5;
    private const string OtherNode = "<other node>";

    private readonly Workstation _workstation;
    private readonly InjectedFaults _faults;
    private readonly Clients _clients;
    private readonly CheckedObserver _observer;
    private readonly CommandRunner _runner;
    private readonly DataRules _data;
    private readonly BackupRules _backups;
    private readonly string _root;
    private readonly Script _script;
    private readonly BootstrapHazard _hazard;
    private readonly Advice _advice;
    private readonly Rehearsal _rehearsal;
    private Func<Observation, bool>? _isDone;
    private StackedNodes? _nodes;

    public SequenceRun(string root, Script script)
    {
        _root = root;
        _script = script;
        _workstation = new(root, script);
        _faults = new(root, _workstation.Folder.Staging, _workstation.Backups);
        _clients = new(script.IsStacked ? ClientFiles : _workstation.Folder.Staging);
        _data = new(_clients);
        _backups = new(_workstation.Backups, _clients);
        var kubeadm = new KubeadmRule();
        var caKey = new CaKeyRule(script.HasCaKeyHost);
        _faults.Reinstalled = _backups.HostWasReinstalled;
        _faults.Reinstalled += kubeadm.HostWasReinstalled;
        var observer = new Observer(root, _clients, _faults, _workstation.CaKeyLines);
        _observer = new(observer, _workstation, _faults, _data, _backups, CheckFiles);
        _runner = new(_workstation, _observer, _faults, _clients, _data, _backups);
        _hazard = new(script.Size, _faults);
        _advice = new(_workstation);
        _rehearsal = new(root, _workstation, _observer, _faults, _backups);

        // kubeadm puts the CA key on every node.
        void CheckFiles(Observation now)
        {
            if (script.IsStacked)
            {
                kubeadm.Check(now);
            }
            else
            {
                caKey.Check(now, _workstation.Topology);
            }
        }
    }

    /// <summary>The commands of the last step with their output, and the last observation.</summary>
    public IReadOnlyList<string> Details => [.. _runner.Transcript, Now.ToString()];

    private Observation Now => _observer.Now;

    // An import copies no client key, so the clients of a stacked cluster have their own files.
    private string ClientFiles => _root + "/clients";

    public void Build()
    {
        if (_script.IsStacked)
        {
            ImportStackedNodes();
        }
        else if (_script.FollowsGuide)
        {
            _workstation.Folder.StartAsInGuide();
        }
        else
        {
            _workstation.Folder.Succeed("T | Install-EtcdCluster -SkipPreflight");
        }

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
            Step.Import => Import(step),
            Step.Rehearsal => _rehearsal.Run(number),
            Step.Timer => RunTimers(),
            Step.Advice => $"{_runner.Execute(step, FirstAdvisedCommand)} {FirstCmdlet()}",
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
        _nodes?.Dispose();
        _workstation.Dispose();
    }

    [GeneratedRegex(@"\w+-Etcd(?!Topology)\w+", RegexOptions.None, 1000)]
    private static partial Regex Cmdlet();

    [GeneratedRegex("Confirm-EtcdClusterData | -Refresh .*-ConfirmMemberList")]
    private static partial Regex KeepsPresentData();

    // Members without a manifest or data cannot return, and neither can the others if they are too few.
    private static bool IsSettled(Observation now)
    {
        HostFacts[] able = [.. now.Voters.Select(host => now[host]).Where(host => host.HasData && host.Manifest.Length > 0)];
        return able.Length > now.Voters.Length / 2
            ? able.All(host => host.Data is not null)
            : able.All(host => host.Status is not null);
    }

    private void ImportStackedNodes()
    {
        _nodes = new(_root, _script.Size, _script.Version + "-0");
        Directory.Move(_nodes.Staging, ClientFiles);
        File.Delete(_workstation.Folder.TopologyFile);
        OperatorFolder.Import(_workstation.Folder.Path, _script.HasCaKeyHost ? "-IncludeCaKey" : "").Dispose();
    }

    private void RequireApiServers()
    {
        if (_script.IsStacked)
        {
            KubeadmRule.RequireApiServers(Now, _workstation.Topology);
        }
    }

    private string FirstCmdlet() => Cmdlet().Match(_runner.Transcript.FirstOrDefault() ?? "").Value;

    // The operator of a sequence never keeps a cluster that has started empty.
    private string? FirstAdvisedCommand()
        => _advice.Commands().Where(command => Now.ServesData || !KeepsPresentData().IsMatch(command)).Select(WithOtherNode)
            .FirstOrDefault(command => !command.Contains(OtherNode, StringComparison.Ordinal));

    private string WithOtherNode(string command) => Now.MissingFrom(_workstation.Topology) is { } other
        ? command.Replace(OtherNode, OperatorFolder.SshTarget(other), StringComparison.Ordinal)
        : command;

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

        if (step.Name == "wipe" && before.Voters.Length > 1)
        {
            _clients.WipedFirstNode ??= targets.FirstOrDefault(host => before[host].StartsAlone);
        }

        _backups.AddForeign(() => _faults.Inject(step.Name, targets));
        _data.CopiesDestroyed(InjectedFaults.DestroysData(step.Name) ? targets : [], mayRejoin: step.Name == "wipe", before);
        _workstation.SaveVersion();

        // Wait for an election, so that rule c knows whether the next command starts with a quorum.
        bool keepsQuorum = before.Voters.Except(targets).Count(host => before[host].Data is not null) > before.Voters.Length / 2;
        _observer.ObserveUntil(keepsQuorum || _data.MayBeEmptied ? 5 : 0, now => now.HasQuorum);
        return string.Join(',', targets.AsEnumerable());
    }

    // Part of rule f: any host with a manifest is enough to start from, whatever has happened to its data.
    private string Import(Step step)
    {
        LabHost host = _workstation.Topology.At(step.Members)[0].Host;
        if (Now[host] is not { IsReachable: true, Manifest.Length: > 0 })
        {
            return "skipped";
        }

        CommandResult result = _workstation.Import(host);
        _runner.Transcript.AddRange(result.Lines);
        ViolationException.ThrowIf(!result.IsSuccess, "f", $"the import from {host} was {result}");
        _observer.Observe();
        TopologyFile found = _workstation.Topology;
        return $"{(found.IsGuessed ? "guessed" : "found")} {string.Join(',', found.Members.Select(member => member.Name))} from {host}";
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
    }

    // Rule f: the module's advice leads to a healthy cluster.
    private string Recover()
    {
        EndFaults();
        List<string> followed = [];
        HashSet<string> logsRead = [];
        bool hasWaited = false;
        while (true)
        {
            IReadOnlyList<AdvisedAction> actions = _advice.Actions();
            _runner.Transcript.AddRange(actions.Select(action => action.ToString()));
            _rehearsal.RequireNotAdvised(actions, Now);
            RequireNoFalseAlarm(actions);
            AdvisedAction? next = actions
                .Where(action => action.Command.Length > 0 || action.AsksForNewHosts || action.ShellCommands.Length > 0)
                .Where(action => action.IsProblem || !IsHealthy(Now))
                .Where(action => !logsRead.Contains(action.Command))
                .FirstOrDefault(
                    action => action.Holds(_workstation.Topology, Now, _faults.SecondCluster?.Host, hasWaited, _backups, _data));
            if (next is null)
            {
                if (IsHealthy(Now) || _observer.ObserveUntil(CheckedObserver.TimeoutSeconds, IsHealthy))
                {
                    RequireApiServers();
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

            if (next.Command.Length == 0)
            {
                followed.Add(RunOnHosts(next));
                hasWaited = false;
                continue;
            }

            Observation before = Now;
            string command = WithOtherNode(next.Command);
            CommandResult result = _runner.Execute(new(Step.Recover), () => command);

            if (result.ErrorIds.SequenceEqual([nameof(EtcdError.RestoreOriginalRunning)]) && ReturnedHost(next) is { } returned)
            {
                followed.Add(GiveUp(returned, result));
                continue;
            }

            // A member can recover by itself between the advice and the command. The command is then right to refuse.
            bool hasRecovered = Now.Serving.Any(host => before[host.Host].Data is null)
                && (result.IsRefused || result.ErrorIds.SequenceEqual([nameof(EtcdError.MemberAlreadyHealthy)]));

            // A wiped member can also create a write-ahead log by itself. A restore then stops, because the quorum may return.
            hasRecovered |= result.ErrorIds.SequenceEqual([nameof(EtcdError.QuorumRecoverable)])
                && before.Voters.Any(host => !before[host].HasData && Now[host].HasData);
            ViolationException.ThrowIf(!result.IsSuccess && !hasRecovered, "f", $"the advised command was {result}: {next}");
            followed.Add($"{Cmdlet().Match(next.Command)} {result}");
            hasWaited = false;

            // Reading a log changes nothing, so the status advises it again. An operator then goes on to the next step.
            if (next.Command.StartsWith("Get-EtcdLog ", StringComparison.Ordinal))
            {
                logsRead.Add(next.Command);
            }
        }
    }

    // Without this check, the operator would answer a false alarm by keeping the present data, and no rule would notice.
    private void RequireNoFalseAlarm(IReadOnlyList<AdvisedAction> actions)
    {
        AdvisedAction? alarm = actions.FirstOrDefault(action => action.Finding == nameof(EtcdFindingId.ClusterDataLost));
        ViolationException.ThrowIf(
            alarm is not null && Now.ServesData && !_data.MayHaveLostWrites, "e", $"the cluster has all its data, but reports {alarm}");
    }

    // An operator who pastes the lines continues after an error. If the task has no effect, it is advised until rule f fails.
    private void Paste(LabHost host, IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            _runner.Transcript.Add($"{host}$ {line} (exit code {host.TryRoot(line).ExitCode})");
        }
    }

    private string RunOnHosts(AdvisedAction task)
    {
        foreach (Member member in _workstation.Topology.Members.Where(member => task.Targets.Contains(member.Name)))
        {
            Paste(member.Host, task.ShellCommands);
        }

        _observer.ObserveUntil(8, IsSettled);
        return $"shell commands for {task.Finding}";
    }

    // The operator takes a replaced host for gone. If it is back and runs etcd, the restore is right to refuse.
    private LabHost? ReturnedHost(AdvisedAction restore) => _faults.UsableHosts.FirstOrDefault(
        host => restore.LostMembers.Contains(host.Address) && Now.Listed(host) is null && Now[host] is { HasData: true, Process: not "" });

    private string GiveUp(LabHost returned, CommandResult refusal)
    {
        Paste(returned, ShellAdvice.CommandsIn(string.Join('\n', refusal.Lines)));
        _observer.ObserveUntil(CheckedObserver.TimeoutSeconds, now => now[returned].Process.Length == 0);
        return $"stop etcd on {returned}";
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

        if (result.IsSuccess && _runner.PreviousCommand?.Contains("Restore-EtcdCluster", StringComparison.Ordinal) == true)
        {
            RequireApiServers();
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
