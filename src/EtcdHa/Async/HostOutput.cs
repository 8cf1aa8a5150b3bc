using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Async;

/// <summary>The output of the work on one host: results, log messages and progress.</summary>
/// <param name="write">Writes an output object, either immediately or after the output of the preceding hosts.</param>
internal sealed class HostOutput(IPipeline pipeline, IProgress<string> progress, Action<object> write)
{
    /// <summary>The log for this host. Each verbose message is also shown as the host's progress text.</summary>
    public OperationLog Log { get; } = new(
        text =>
        {
            pipeline.WriteVerbose(text);
            progress.Report(text);
        },
        pipeline.WriteWarning);

    public IProgress<string> Progress => progress;

    public void Write(object result) => write(result);

    public void WriteAll(IEnumerable<object> results)
    {
        foreach (object result in results)
        {
            write(result);
        }
    }
}
