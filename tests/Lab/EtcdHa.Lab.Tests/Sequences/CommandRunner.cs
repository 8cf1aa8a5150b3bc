using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Runs the commands of a sequence, checks that they keep the quorum, and records what a restore may lose.</summary>
internal sealed partial class CommandRunner(
    Workstation workstation, CheckedObserver observer, InjectedFaults faults, Clients clients, DataRules data, BackupRules backups)
{
    /// <summary>The commands of the current step, with their output.</summary>
    public List<string> Transcript { get; } = [];

    public string? PreviousCommand { get; set; }

    /// <summary>The command that the previous command's error recommends; null if there is none.</summary>
    public string? RecommendedCommand { get; set; }

    /// <summary>The topology file of the latest drill; null if there was none.</summary>
    public string? Drill { get; private set; }

    /// <summary>The command's text is created after the switch to the stale files, because the text depends on them.</summary>
    public CommandResult Execute(Step step, Func<string?> createText)
    {
        Observation before = observer.Now;
        LabHost[] free = observer.FreeHosts();
        string? text = null;
        clients.Outages.Clear();
        CommandResult result = workstation.WithStaleFiles(step.Stale, () =>
        {
            text = WithNewHost(createText(), free);
            return text is null ? CommandResult.Skipped : Invoke(text, step, before);
        });
        if (text is null)
        {
            return result;
        }

        LabHost[][] outages = [.. clients.Outages];
        workstation.SaveVersion();
        observer.Observe();
        ViolationException.ThrowIf(result.ErrorIds.Any(id => !Enum.TryParse<EtcdError>(id, out _)), "typed errors", $"{text}: {result}");
        if (before.HasQuorum && !StopsAllMembers().IsMatch(text))
        {
            RequireQuorumKept(before, outages, text);
        }

        return result;
    }

    [GeneratedRegex(
        @"Restore-EtcdCluster .*(-FromMember '?(?<member>[\w.-]+)|-BackupPath '(?<snapshot>[^']+)')", RegexOptions.None, 1000)]
    private static partial Regex RestoreSource();

    [GeneratedRegex(@"T \| Uninstall-EtcdCluster|-Rollback", RegexOptions.None, 1000)]
    private static partial Regex StopsAllMembers();

    [GeneratedRegex(@"-Name drill -Destination (?<folder>\S+) .*=(?<address>[\d.]+)", RegexOptions.None, 1000)]
    private static partial Regex CopyHost();

    private string? WithNewHost(string? text, LabHost[] free)
    {
        string[] parts = text?.Split(Commands.NewHost) ?? [];
        if (parts.Length == 0 || parts.Length - 1 > free.Length)
        {
            return null;
        }

        foreach (LabHost host in free.Take(parts.Length - 1).Where(observer.WasUsed))
        {
            faults.Reinstall(host);
        }

        return parts[0] + string.Concat(free.Zip(parts.Skip(1), (host, rest) => host.Address + rest));
    }

    private CommandResult Invoke(string text, Step step, Observation before)
    {
        Match source = RestoreSource().Match(text);
        Member? survivor = workstation.Topology.Members.FirstOrDefault(member => member.Name == source.Groups["member"].Value);
        int members = workstation.Topology.Members.Count;
        LabHost[] unreachable = [.. workstation.Topology.Members.Select(member => member.Host).Where(host => !faults.IsReachable(host))];
        long best = workstation.Topology.Members.Select(member => member.Host).Intersect(faults.UsableHosts)
            .Select(host => Math.Max(data.RevisionHeldBy(host), backups.BestOn(host))).Append(backups.BestInFolder).Max();
        PreviousCommand = text;
        Transcript.Add("PS> " + text);
        CommandResult result = workstation.Run(text, step.Kill, hasShortTimeouts: step.Name != Step.Recover);
        Transcript.AddRange(result.Lines);
        RecommendedCommand = result.RecommendedCommand;
        workstation.AdoptRebuiltFiles();
        Match copy = CopyHost().Match(text);
        if (source.Success && !result.IsRefused)
        {
            // The advice must choose the best source of all.
            string snapshot = source.Groups["snapshot"].Value;
            long chosen = survivor is null ? RevisionOfBackup(snapshot) : data.RevisionHeldBy(survivor.Host);
            bool isAdvised = step.Name is Step.Advice or Step.Recover;

            // A drill's backup has the same keys as the original's, so the data alone would not show this mistake.
            ViolationException.ThrowIf(
                isAdvised && File.Exists(snapshot) && !backups.IsOwn(snapshot),
                "g",
                $"the advice restored {snapshot}, which is not the cluster's");
            data.RestoreStarted(isAdvised ? Math.Max(chosen, best) : chosen, before);
            if (text.Contains("-SingleMember", StringComparison.Ordinal) && unreachable.Length > members / 2)
            {
                faults.DestroyOnReturn(unreachable);
            }
        }

        // The locks of a killed command expire after 40 seconds. The test removes them instead of waiting.
        if (result.IsKilled)
        {
            Parallel.ForEach(faults.UsableHosts, host => host.Root(
                "[ ! -e /run/etcdha/lock ] || flock /run/etcdha/step rm -f /run/etcdha/lock", timeoutSec: 180));
        }

        if (copy.Success)
        {
            EndDrill(TopologyFile.HostAt(copy.Groups["address"].Value), copy.Groups["folder"].Value, result);
        }

        return result;
    }

    // A folder stands for its best backup. A snapshot of another cluster counts as 0.
    private long RevisionOfBackup(string path)
    {
        if (Directory.Exists(path))
        {
            return backups.BestInFolder;
        }

        return backups.IsOwn(path) ? Observer.RevisionOfSnapshot(path) : 0;
    }

    // The copy must have the data of the backup. Its own backup stays in the shared folder, and its files stay too. Its host is then
    // reinstalled, so that the observer sees only the original.
    private void EndDrill(LabHost host, string folder, CommandResult result)
    {
        string key = clients.Acknowledged[0].Key;
        ViolationException.ThrowIf(
            result.IsSuccess && host.Ctl($"ctl get {key} --keys-only") != key, "e", $"the copy on {host} lacks the key {key}");
        if (result.IsSuccess)
        {
            Drill = Path.GetFullPath(folder + "/etcd.yaml", workstation.Folder.Path);
            backups.AddForeign(() => workstation.Folder.Succeed($"Backup-EtcdCluster '{Drill}' '{workstation.Backups}'"));
        }

        faults.Reinstall(host);
    }

    // Rule c: the quorum exists after the command, and a majority of the voters was running at every moment during the command.
    private void RequireQuorumKept(Observation before, LabHost[][] outages, string text)
    {
        // A member with a full disk can crash at any moment.
        if (before.Voters.Any(faults.HasFullDisk) && !observer.Now.HasQuorum)
        {
            return;
        }

        ViolationException.ThrowIf(
            !observer.Now.HasQuorum && !observer.ObserveUntil(CheckedObserver.TimeoutSeconds, now => now.HasQuorum),
            "c",
            $"the quorum is lost after {text}");
        LabHost[]? outage = outages.Select(down => down.Where(host => !faults.HasFullDisk(host)).ToArray())
            .FirstOrDefault(down => IsQuorumDown(before.Voters, down) && IsQuorumDown(observer.Now.Voters, down));
        ViolationException.ThrowIf(
            outage is not null, "c", $"{string.Join(", ", outage?.AsEnumerable() ?? [])} were down together during {text}");

        static bool IsQuorumDown(LabHost[] voters, LabHost[] down) => voters.Except(down).Count() <= voters.Length / 2;
    }
}
