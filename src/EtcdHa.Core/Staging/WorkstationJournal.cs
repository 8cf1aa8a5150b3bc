using System.Text;

namespace EtcdHa.Core.Staging;

/// <summary>
/// The append-only journal in a staging folder, in JSON Lines format. A phase's entry is flushed to disk before the phase runs. The journal
/// holds no secrets.
/// </summary>
internal sealed class WorkstationJournal : IDisposable
{
    public const string FileName = "journal.jsonl";

    private readonly object _lock = new();
    private readonly FileStream _file;

    private WorkstationJournal(FileStream file) => _file = file;

    /// <summary>Opens the journal for appending, and creates the file if it does not exist.</summary>
    public static WorkstationJournal Open(string stagingPath)
    {
        FileStream file = new StagingFiles(stagingPath).Open(Path.Combine(stagingPath, FileName), StagingFiles.Shared);

        // Terminate a truncated last line, so that the next entry starts on a new line.
        if (file.Length > 0)
        {
            file.Seek(-1, SeekOrigin.End);
            if (file.ReadByte() != '\n')
            {
                file.WriteByte((byte)'\n');
            }
        }

        return new WorkstationJournal(file);
    }

    /// <summary>Returns the recorded runs, newest first; empty if there is no journal.</summary>
    public static IReadOnlyList<EtcdRunJournal> Read(string stagingPath)
    {
        JournalLine[] lines = [.. Lines(stagingPath)];
        bool isHeld = lines.Length > 0 && StagingLock.IsHeld(stagingPath);
        EtcdRunJournal[] runs = [.. lines.GroupBy(l => l.RunId).Select(run => Run(stagingPath, [.. run])).OfType<EtcdRunJournal>()];
        Array.Reverse(runs);

        // A run without an end entry is still running if the staging folder is locked.
        if (isHeld && runs is [{ State: EtcdRunState.Interrupted } newest, ..])
        {
            runs[0] = newest with { State = EtcdRunState.Running };
        }

        return runs;
    }

    public static bool WasInterruptionReported(string stagingPath, string runId)
        => Lines(stagingPath).Any(l => l.Kind == "noted" && l.RunId == runId);

    /// <param name="wait">Whether to flush this line, and all earlier lines, to disk before returning.</param>
    public void Add(JournalLine line, bool wait = true)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(line.Write() + "\n");
        lock (_lock)
        {
            _file.Seek(0, SeekOrigin.End);
            _file.Write(bytes);
            if (wait)
            {
                _file.Flush(flushToDisk: true);
            }
        }
    }

    public void Dispose() => _file.Dispose();

    private static IEnumerable<JournalLine> Lines(string stagingPath)
        => new StagingFiles(stagingPath).Read(Path.Combine(stagingPath, FileName)) is { } bytes
            ? Encoding.UTF8.GetString(bytes).Split('\n').Select(JournalLine.Read).OfType<JournalLine>()
            : [];

    private static EtcdRunJournal? Run(string stagingPath, JournalLine[] lines)
    {
        if (Array.Find(lines, l => l.Kind == "run") is not { } run)
        {
            return null;
        }

        JournalLine? end = Array.FindLast(lines, l => l.Kind == "end");
        EtcdRunJournalStep[] steps = [.. lines.Index().Where(l => l.Item.Kind is "step" or "turn").Select(start =>
        {
            JournalLine step = start.Item;
            JournalLine? done = lines.Skip(start.Index).FirstOrDefault(l => step.Kind == "step"
                ? l.Kind == "done" && l.Number == step.Number
                : l.Kind == "turn-done" && l.Host == step.Host);
            return new EtcdRunJournalStep
            {
                Action = step.Action ?? "",
                HostName = step.Host ?? "workstation",
                StartedAt = step.At,
                EndedAt = done?.At,
                Succeeded = done?.Outcome is nameof(EtcdPhaseOutcome.Completed),
            };
        })];
        return new EtcdRunJournal
        {
            RunId = run.RunId,
            StagingPath = stagingPath,
            Owner = run.Owner ?? "",
            ProcessId = run.ProcessId ?? 0,
            Command = run.Command ?? "",
            Cluster = run.Cluster ?? "",
            StartedAt = run.At,
            EndedAt = end?.At,
            State = end?.Outcome switch
            {
                null => EtcdRunState.Interrupted,
                nameof(EtcdRunOutcome.Stopped) => EtcdRunState.Stopped,
                nameof(EtcdRunOutcome.Completed) or nameof(EtcdRunOutcome.Unchanged) => EtcdRunState.Completed,
                _ => EtcdRunState.Failed,
            },
            Steps = steps,
        };
    }
}
