using EtcdHa.Async;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>The snapshot files that a cmdlet encrypts or decrypts.</summary>
/// <param name="targetOf">Returns the path of the output file for an input file.</param>
internal sealed class SnapshotFileBatch(string activity, Func<string, string> targetOf)
{
    private readonly List<string> _paths = [];

    /// <param name="progress">Receives the number of bytes processed so far.</param>
    public delegate Task Writer(string path, string target, Action<long> progress);

    /// <summary>Adds a file if it exists and the user confirms. Call this method on the pipeline thread.</summary>
    public void Add(PSCmdlet cmdlet, string given, bool areEncrypted) => cmdlet.Attempt(given, () =>
    {
        string found = FilePaths.Existing(cmdlet, given, literal: true)[0];
        foreach (string path in SnapshotSearch.At(found, areEncrypted).Where(file => file == found || IsPending(file)))
        {
            if (cmdlet.ConfirmChange(targetOf(path), activity))
            {
                _paths.Add(path);
            }
        }

        bool IsPending(string file)
            => file.EndsWith(EtcdBackup.EncryptedExtension, StringComparison.Ordinal) == areEncrypted && !File.Exists(targetOf(file));
    });

    public async Task WriteAsync(IPipeline pipeline, Writer write)
    {
        var all = new HostProgress(pipeline, activity, _paths.Count, TimeProvider.System, "snapshots");
        foreach (string path in _paths)
        {
            await pipeline.AttemptAsync(path, async () =>
            {
                using HostProgress.Child one = all.Start(path);
                string target = targetOf(path);
                string length = EtcdHealthText.Size(new FileInfo(path).Length);
                await write(path, target, done => one.Report($"{EtcdHealthText.Size(done)} of {length}"));
                pipeline.WriteFile(target);
            });
        }

        all.Complete();
    }
}
