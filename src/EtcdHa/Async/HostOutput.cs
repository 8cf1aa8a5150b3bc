using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Async;

/// <summary>Receives the results, messages and progress of the work on one host.</summary>
/// <param name="write">Writes a result object to the pipeline, either immediately or after the results of all earlier hosts.</param>
internal sealed class HostOutput(IPipeline pipeline, IProgress<string> progress, Action<object> write)
{
    /// <summary>Each verbose message is also shown as the host's progress text.</summary>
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
