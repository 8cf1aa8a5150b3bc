using EtcdHa.Async;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Gets the history of operations on the hosts, including running and interrupted operations and their locks.</summary>
/// <remarks>
/// <para>Every command that changes a host locks the host and records its steps in a journal in /var/lib/etcdha, which only root can read.
/// One execution of a command is called a run. From any workstation, you can see who started each run and when. You can also see the run's
/// current step and its outcome. The newest 20 runs are kept. This cmdlet changes nothing.</para>
/// <para>Commands that return an EtcdOperation object also record their progress in a journal in the staging folder (journal.jsonl). In the
/// rows from that journal, the Member and HostName properties are empty.</para>
/// <para>A run with the state Running holds the host's lock. ExpiresAt is the time when the lock expires unless the run renews it.</para>
/// <para>The state Interrupted means that the workstation or the connection was lost, or the host restarted. The next run reports the
/// interruption, cleans up, and continues.</para>
/// </remarks>
/// <example>
/// <summary>Find out who is changing the hosts</summary>
/// <code>$topology | Get-EtcdRunJournal | Where-Object State -eq Running</code>
/// <para>Returns the run that holds the lock of each host, if any.</para>
/// </example>
/// <example>
/// <summary>Find out where the last run stopped</summary>
/// <code>$topology | Get-EtcdRunJournal -Newest 1 | Format-List State, Owner, StepInFlight, Steps</code>
/// <para>Shows the newest run on each host, with its steps and the step that was in progress.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdRunJournal")]
[OutputType(typeof(EtcdRunJournal))]
public sealed class GetEtcdRunJournalCommand : HostCommand
{
    private readonly HashSet<string> _folders = [];
    private readonly List<EtcdRunJournal> _workstation = [];

    /// <summary>The number of runs (executions of a command) to return from each journal, newest first.</summary>
    [Parameter, ValidateRange(1, int.MaxValue), PSDefaultValue(Help = "all")]
    public int Newest { get; set; } = int.MaxValue;

    private protected override string Activity => "Reading the journals";
    private protected override string? Effect => null;

    // Reads the journal in the staging folder. This method runs once per member, but all members of a cluster share one staging folder. A
    // folder that has already been read is therefore skipped.
    private protected override void Prepare(MemberWork work)
    {
        lock (_folders)
        {
            if (_folders.Add(work.StagingPath))
            {
                _workstation.AddRange(WorkstationJournal.Read(work.StagingPath).Take(Newest)
                    .Select(run => run with { Topology = work.Topology }));
            }
        }
    }

    private protected override async Task RunAsync(
        MemberWork work, HostSession session, HostOutput output, CancellationToken cancellationToken)
    {
        EtcdRunJournal[] own;
        lock (_folders)
        {
            own = [.. _workstation];
            _workstation.Clear();
        }

        output.WriteAll(own);
        IReadOnlyList<EtcdRunJournal> runs = await HostRuns.ReadAsync(session, cancellationToken);
        output.WriteAll(runs.Take(Newest)
            .Select(run => run with { Topology = work.Topology, Member = work.Member, StagingPath = work.StagingPath }));
    }
}
