using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Async;

/// <summary>The output of the work on one host: results, log messages and progress.</summary>
/// <param name="write">Writes a row, immediately or after the rows of earlier hosts.</param>
internal sealed class HostOutput(IPipeline pipeline, IProgress<string> progress, Action<object> write)
{
    /// <summary>The log. Verbose messages also update the progress text.</summary>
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
