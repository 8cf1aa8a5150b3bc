using EtcdHa.Async;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Shows which runs changed the hosts, who works on them now, and where a run was interrupted.</summary>
/// <remarks>
/// <para>Every command that changes a host takes the host's lock and writes its steps into a journal there (/var/lib/etcdha, root only), so
/// that any workstation can see them: who, since when, which step, and how it ended. The newest 20 runs are kept. Nothing on the hosts is
/// changed by looking.</para>
/// <para>The commands that return an EtcdOperation also record their phases in the staging folder's journal (journal.jsonl). Member and
/// HostName are empty in those rows.</para>
/// <para>A run whose state is Running holds the lock; ExpiresAt is when others may go on from where it was, if no further sign of life
/// comes. Interrupted: its workstation was lost, or the connection, or the host restarted. The next run says so, cleans up what was left,
/// and goes on.</para>
/// </remarks>
/// <example>
/// <summary>Who works on the hosts now</summary>
/// <code>$topology | Get-EtcdRunJournal | Where-Object State -eq Running</code>
/// <para>The holder of each host's lock, if there is one.</para>
/// </example>
/// <example>
/// <summary>Where the last run ended</summary>
/// <code>$topology | Get-EtcdRunJournal -Newest 1 | Format-List State, Owner, StepInFlight, Steps</code>
/// <para>The newest run of each host, with its steps and the one it was in.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdRunJournal")]
[OutputType(typeof(EtcdRunJournal))]
public sealed class GetEtcdRunJournalCommand : HostCommand
{
    private readonly HashSet<string> _folders = [];
    private readonly List<EtcdRunJournal> _workstation = [];

    /// <summary>How many runs of each journal, the newest first.</summary>
    [Parameter, ValidateRange(1, int.MaxValue), PSDefaultValue(Help = "all")]
    public int Newest { get; set; } = int.MaxValue;

    private protected override string Activity => "Reading the journals";
    private protected override string? Effect => null;

    // The workstation's own journal, once a cluster.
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
