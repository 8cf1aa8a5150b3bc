using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Async;

/// <summary>Receives everything that a cmdlet outputs while it works on one host: result objects, log messages and progress.</summary>
/// <param name="write">Writes a result object to the pipeline, either immediately or after the results of all earlier hosts.</param>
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
