using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Async;

/// <summary>Where the work on one host writes its results and says what it does.</summary>
/// <param name="write">Writes a row, at once or when its turn comes.</param>
internal sealed class HostOutput(IPipeline pipeline, IProgress<string> progress, Action<object> write)
{
    /// <summary>What is being done, to verbose and progress; what may surprise, to warning.</summary>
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
