using EtcdHa.Async;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Gets the history of EtcdHa commands that changed the hosts, including commands that are running or were interrupted.</summary>
/// <remarks>
/// <para>One execution of a command is called a run. A run that changes a host locks that host, and records its steps in the host's
/// journal. The journal is in /var/lib/etcdha, and only root can read it. The journal keeps the newest 20 runs. From any workstation, you
/// can see who started each run and when. You can also see each run's current step and outcome. This cmdlet changes nothing.</para>
/// <para>Commands that return an EtcdOperation object also record their progress in a second journal: the file journal.jsonl in the staging
/// folder. This cmdlet returns the runs from that file too. Their Member and HostName properties are empty.</para>
/// <para>If a run's State is Running, the run holds the host's lock. The ExpiresAt property is the time when the lock expires unless the
/// run renews the lock.</para>
/// <para>If a run's State is Interrupted, the workstation or the SSH connection failed during the run, or the host restarted. The next run
/// on that host reports the interruption, cleans up after the interrupted run, and then continues with its own work.</para>
/// </remarks>
/// <example>
/// <summary>Find out who is changing the hosts</summary>
/// <code>$topology | Get-EtcdRunJournal | Where-Object State -eq Running</code>
/// <para>For each locked host, returns the run that holds the lock.</para>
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
