namespace EtcdHa.Async;

/// <summary>
/// One overall progress bar, and one for each active host. A host's bar is updated at most ten times per second, but its completion is
/// never skipped.
/// </summary>
/// <param name="count">The expected number of hosts. The command may work on more hosts than this.</param>
internal sealed class HostProgress(IPipeline pipeline, string activity, int count, TimeProvider clock, string unit = "hosts")
{
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // An arbitrary ID that other commands are unlikely to use. The hosts' bars use the IDs that follow.
    private const int ParentId = 0x45544344;

    private readonly object _lock = new();
    private int _started;
    private int _done;
    private string? _doing;

    /// <summary>Starts the progress bar of one host. Dispose the returned object to complete the progress bar.</summary>
    public Child Start(string host)
    {
        lock (_lock)
        {
            _started++;
            WriteParent();
            return new Child(this, ParentId + _started, host);
        }
    }

    /// <summary>Sets the status text of the overall progress bar.</summary>
    public void Report(string doing)
    {
        lock (_lock)
        {
            _doing = doing;
            WriteParent();
        }
    }

    public void Complete()
        => pipeline.WriteProgress(new ProgressRecord(ParentId, activity, "Done") { RecordType = ProgressRecordType.Completed });

    private void Ended()
    {
        lock (_lock)
        {
            _done++;
            WriteParent();
        }
    }

    // The total can grow. For example, a cmdlet that removes one member also inspects the other members' hosts.
    private void WriteParent()
    {
        int all = Math.Max(count, _started);
        pipeline.WriteProgress(new ProgressRecord(ParentId, activity, _doing ?? $"{_done} of {all} {unit} done")
        {
            PercentComplete = all == 0 ? 100 : 100 * _done / all,
        });
    }

    internal sealed class Child(HostProgress parent, int id, string host) : IProgress<string>, IDisposable
    {
        private long? _last;
        private bool _ended;

        public void Report(string value)
        {
            lock (parent._lock)
            {
                bool isDue = _last is not { } last || parent.Clock.GetElapsedTime(last) >= Pause;
                if (!_ended && isDue)
                {
                    _last = parent.Clock.GetTimestamp();
                    Write(value, ProgressRecordType.Processing);
                }
            }
        }

        public void Dispose()
        {
            lock (parent._lock)
            {
                _ended = true;
                if (_last is not null)
                {
                    Write("Done", ProgressRecordType.Completed);
                }
            }

            parent.Ended();
        }

        private void Write(string status, ProgressRecordType type) => parent.Pipeline.WriteProgress(
            new ProgressRecord(id, host, status) { ParentActivityId = ParentId, RecordType = type });
    }

    private IPipeline Pipeline => pipeline;
    private TimeProvider Clock => clock;
}
