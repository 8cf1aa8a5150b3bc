using EtcdHa.Async;

namespace EtcdHa.Errors;

/// <summary>
/// Writes one error for each failed host. If several hosts fail for the same cause, only the first error is displayed in full. The others
/// are displayed as one line, and still have their complete exceptions.
/// </summary>
internal sealed class HostErrors(IPipeline pipeline)
{
    private readonly Dictionary<string, string> _firstHosts = [];

    public void Write(Exception error, object target, string host)
    {
        ErrorRecord record = ErrorRecords.From(error, target, host);
        string cause = SameCause.KeyOf(error.Message, host);
        lock (_firstHosts)
        {
            if (!_firstHosts.TryAdd(cause, host) && _firstHosts[cause] != host)
            {
                record.ErrorDetails = new($"{host}: the same error as on {_firstHosts[cause]}.");
            }

            pipeline.WriteError(record);
        }
    }
}
