using System.Collections.Concurrent;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Gets the history of the commands that changed the hosts. The history includes unfinished commands.</summary>
/// <remarks>
/// <para>One execution of a command is called a run. A run that changes a host locks that host, and records its steps in the host's
/// journal. The journal is in /var/lib/etcdha, and only root can read it. The journal keeps the newest 20 runs. From any workstation, you
/// can see who started each run and when. You can also see each run's current step and outcome. This cmdlet changes nothing.</para>
/// <para>Commands that return an EtcdOperation object also record their progress in a second journal: the file journal.jsonl in the staging
/// folder. It has a step for each phase, and for each member in a rolling change.</para>
/// <para>The cmdlet returns one object for each run, newest first. Its Journals property has the run's entry in each journal.</para>
/// <para>If a run's State is Running, the run holds the host's lock. The ExpiresAt property is the time when the lock expires unless the
/// run renews the lock.</para>
/// <para>If a run's State is Interrupted, the workstation or the SSH connection failed during the run, or the host restarted. The next run
/// on that host reports the interruption, cleans up after the interrupted run, and then continues with its own work.</para>
/// </remarks>
/// <parameter name="Member">The members whose hosts' journals are read.</parameter>
/// <example>
/// <summary>Find out who is changing the hosts</summary>
/// <code>Get-EtcdRunJournal ./etcd.yaml | Where-Object State -eq Running</code>
/// <para>Returns the runs that hold the lock of a host.</para>
/// </example>
/// <example>
/// <summary>Find out where the last run stopped</summary>
/// <code>Get-EtcdRunJournal ./etcd.yaml -Newest 1 | Format-List State, Owner, StepInFlight, Steps</code>
/// <para>Shows the newest run, with its steps and the step that was in progress.</para>
/// </example>
/// <example>
/// <summary>Find out which member was restarted when</summary>
/// <code>(Get-EtcdRunJournal ./etcd.yaml -Newest 1).Steps</code>
/// <para>Lists the phases of the newest run. A rolling phase is followed by a step for each member.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdRunJournal")]
[OutputType(typeof(EtcdRunJournal))]
public sealed class GetEtcdRunJournalCommand : ClusterCommand
{
    private static readonly EtcdRunState[] ByUrgency = [EtcdRunState.Running, EtcdRunState.Interrupted, EtcdRunState.Failed];

    /// <summary>The number of runs (executions of a command) to return for each cluster, newest first.</summary>
    [Parameter, ValidateRange(1, int.MaxValue), PSDefaultValue(Help = "all")]
    public int Newest { get; set; } = int.MaxValue;

    private protected override string Activity => "Reading the journals";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ConcurrentQueue<EtcdRunJournal> entries =
            new(WorkstationJournal.Read(cluster.StagingPath).Select(entry => entry with { Topology = cluster.Topology }));
        await ForEachHostAsync(
            cluster,
            async (member, session, _, token) =>
            {
                foreach (EtcdRunJournal entry in await HostRuns.ReadAsync(session, token))
                {
                    entries.Enqueue(entry with { Topology = cluster.Topology, Member = member, StagingPath = cluster.StagingPath });
                }
            },
            cancellationToken);
        cluster.Pipeline.WriteObjects(
            entries.GroupBy(entry => entry.RunId).Select(Combine).OrderByDescending(run => run.StartedAt).Take(Newest));
    }

    private static EtcdRunJournal Combine(IEnumerable<EtcdRunJournal> run)
    {
        // The workstation's entry comes first, because its steps are the phases of the whole operation.
        EtcdRunJournal[] entries = [.. run.OrderBy(entry => entry.Member?.Name, StringComparer.Ordinal)];
        EtcdRunJournal main = ByUrgency.SelectMany(state => entries.Where(entry => entry.State == state)).FirstOrDefault(entries[0]);
        EtcdRunJournal? onlyHost = entries.Where(entry => entry.Member is not null).ToArray() is [var only] ? only : null;
        return main with { Member = onlyHost?.Member, HostName = onlyHost?.HostName, Journals = entries };
    }
}
