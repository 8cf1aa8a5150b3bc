using EtcdHa.Async;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>The base class of cmdlets that encrypt or decrypt a snapshot file. The output file is written next to the input file.</summary>
public abstract class SnapshotFileCommand : AsyncCmdlet
{
    private readonly List<string> _paths = [];

    /// <summary>The path of the snapshot file. Wildcards are not expanded.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("LiteralPath", "PSPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    private protected abstract string Activity { get; }

    /// <inheritdoc/>
    protected sealed override void BeginProcessing() => this.Require(null, Begin);

    /// <inheritdoc/>
    protected sealed override void ProcessRecord() => this.Attempt(Path, () =>
    {
        string path = FilePaths.Existing(this, Path, literal: true)[0];
        if (this.ConfirmChange(TargetOf(path), Activity))
        {
            _paths.Add(path);
        }
    });

    /// <summary>Called once before the first file, to make the cmdlet's own path parameters absolute.</summary>
    private protected abstract void Begin();

    private protected abstract string TargetOf(string path);

    /// <param name="progress">Receives the number of bytes processed so far.</param>
    private protected abstract Task WriteAsync(string path, string target, Action<long> progress, CancellationToken cancellationToken);

    private protected sealed override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        var all = new HostProgress(pipeline, Activity, _paths.Count, TimeProvider.System, "snapshots");
        foreach (string path in _paths)
        {
            await pipeline.AttemptAsync(path, async () =>
            {
                using HostProgress.Child one = all.Start(path);
                string target = TargetOf(path);
                string length = EtcdHealthText.Size(new FileInfo(path).Length);
                await WriteAsync(path, target, done => one.Report($"{EtcdHealthText.Size(done)} of {length}"), cancellationToken);
                pipeline.WriteFile(target);
            });
        }

        all.Complete();
    }
}
