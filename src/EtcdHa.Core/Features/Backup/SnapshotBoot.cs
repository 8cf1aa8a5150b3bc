using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Backup;

/// <summary>The values reported by a temporary etcd that was started from a snapshot.</summary>
/// <param name="Version">The etcd version, such as <c>3.5.30</c>.</param>
internal sealed record BootedSnapshot(string Version, EtcdDataHash Hash, long Keys);

/// <summary>
/// Tests a snapshot on a member's host: starts a temporary etcd from it, reads and writes a key, and stops that etcd. The host's member is
/// not affected. The temporary etcd runs in a container of the member's image without a network, and serves a Unix socket that only root
/// can access.
/// </summary>
internal sealed class SnapshotBoot(HostSession session, EtcdTopology topology, EtcdMember member)
{
    // The free space needed in addition to the snapshot's data. The write-ahead log uses 128 MB; the rest is left for other processes.
    private const long ReserveBytes = 1 << 30;

    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LongTimeout = TimeSpan.FromMinutes(30);

    // The name needs no quoting in a shell script.
    private readonly string _folder = "/var/lib/etcdha/boot." + Convert.ToHexString(RandomNumberGenerator.GetBytes(8));

    /// <param name="hasChecksum">Whether the snapshot file ends with the checksum that etcd's restore command expects.</param>
    /// <param name="progress">Receives the number of bytes uploaded so far.</param>
    /// <exception cref="EtcdHostException"><c>HostDiskFull</c>: the host has too little free disk space. <c>SnapshotBootFailed</c>: the
    /// temporary etcd did not start, or the host has no running member. <c>EtcdToolUnavailable</c>.</exception>
    public async Task<BootedSnapshot> RunAsync(
        FileStream file, string sha256, bool hasChecksum, Action<long> progress, CancellationToken cancellationToken)
    {
        HostEtcd etcd = await session.QueryAsync(HostEtcd.Query(topology, member), cancellationToken);

        // The running process shows where the image has etcd. Use only the process that has the member's database open, because any user
        // could start a process with etcd's command line or port.
        EtcdProcess own = etcd.All.FirstOrDefault(p => p.UsesOwnData)
            ?? throw NotBooted("the snapshot test uses the binaries of the member's etcd process, but etcd is not running on the host");
        string image = EtcdManifest.ImageOf(topology, etcd.Manifest, isUnchanged: true);
        EtcdTools tools = topology.ManagedBy == EtcdManager.Systemd && etcd.Manifest is null
            ? await EtcdTools.FindOnHostAsync(session, member, "snapshot restore", cancellationToken)
            : await EtcdTools.FindAsync(session, member, image, "snapshot restore", cancellationToken);
        try
        {
            RemoteOutput begun = await session.RunAsync(
                "prepare the snapshot test", PrepareScript(own.Id, file.Length), ShortTimeout, cancellationToken);
            begun.ThrowIfNotWritten();
            await RemoteFile.UploadAsync(session, file, sha256, $"{_folder}/snapshot.db", progress, cancellationToken);
            RemoteOutput output = await session.RunAsync(
                "start a test etcd from the snapshot", BootScript(tools, hasChecksum), LongTimeout, cancellationToken);
            string hint = begun.Answer.Value("selinux") is null ? "" : $" ({SELinux.Hint})";
            return output.ExitCode == 0 ? Read(output.Answer) : throw NotBooted(FailureIn(output.ErrorText) + hint);
        }
        finally
        {
            await RemoveAsync();
        }
    }

    // etcd and its tools log progress too, which is left out.
    private static string FailureIn(string errorText)
    {
        LogLine[] lines = [.. errorText.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(LogLine.Parse)];
        IEnumerable<LogLine> shown = lines.Where(line => line.Level is null or >= EtcdLogLevel.Warning);
        return RemoteText.LastDistinct(shown.Select(line => line.Text), 3) is { Length: > 0 } text ? text : "no message";
    }

    private EtcdHostException NotBooted(string why) => new(EtcdError.SnapshotBootFailed, session.HostName, why) { Subject = member };

    // The script runs before the slow upload, after which the process ID could belong to another program.
    private string PrepareScript(int processId, long length) => SELinux.Functions
        + $"folder={_folder} needed={(2 * length) + ReserveBytes} process_id={processId}\n"
        + ShellScript.Load("boot-prepare.sh");

    // The script shortens the election timeout, because a single member has no peers to wait for. It waits for etcd's socket before it
    // connects, because a failed connection is retried only after a second. It avoids "etcdctl endpoint health", which fails if the
    // snapshot contains an alarm. The sticky bit keeps a confined program from replacing the log, which root opens. The watcher can
    // miss a signal just after its start, so the exit trap also deletes the file that it watches.
    private string BootScript(EtcdTools tools, bool hasChecksum) => string.Create(CultureInfo.InvariantCulture, $$"""
        cd -- {{_folder}} || exit
        : > log && chgrp {{Confinement.User}} . snapshot.db && chmod 1770 . && chmod 640 snapshot.db
        {{tools.Functions(_folder)}}
        pid= watcher= tool={{tools.Program}} timeout={{LongTimeout.TotalSeconds}} skip_hash_check={{(hasChecksum ? "" : "1")}}
        {{PosixShell.AtExit($"kill $pid $watcher 2>/dev/null || :; rm -f snapshot.db; wait; stop_containers .; rm -rf -- {_folder}")}}
        {{ShellScript.Load("boot-snapshot.sh")}}
        """).ReplaceLineEndings("\n");

    private static BootedSnapshot Read(RemoteAnswer answer)
    {
        try
        {
            using var json = JsonDocument.Parse(answer.Value("hash") ?? "");
            JsonElement hashKv = json.RootElement[0].GetProperty("HashKV");
            return new(
                answer.Value("version")!,
                new(
                    hashKv.GetProperty("hash").GetUInt32(), hashKv.GetProperty("compact_revision").GetInt64(),
                    hashKv.GetProperty("header").GetProperty("revision").GetInt64()),
                long.Parse(answer.Value("keys") ?? "", CultureInfo.InvariantCulture));
        }
        catch (Exception e) when (e is JsonException or FormatException or KeyNotFoundException)
        {
            throw answer.Unreadable();
        }
    }

    // Runs even after Ctrl+C. If the host is unreachable, its background job deletes the directory later.
    private async Task RemoveAsync()
    {
        try
        {
            await session.RunAsync("remove the snapshot", $"rm -rf -- {_folder}\n", ShortTimeout, CancellationToken.None);
        }
        catch (EtcdHaException)
        {
        }
    }
}
