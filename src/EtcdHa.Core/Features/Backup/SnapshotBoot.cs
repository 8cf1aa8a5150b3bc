using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Backup;

/// <summary>What an etcd told that was started with a snapshot's data.</summary>
/// <param name="Version">Of the program, such as <c>3.5.30</c>.</param>
internal sealed record BootedSnapshot(string Version, EtcdDataHash Hash, long Keys);

/// <summary>Starts an etcd of its own with a snapshot's data on a member's host, asks it, has it write, and ends it. The member there does
/// not notice: the programs are copies of its own, under other names, and do what they do after everybody else. Clients come through a
/// socket in a folder that only root may enter; for peers, who never come, the kernel chooses a free port of 127.0.0.1.</summary>
internal sealed class SnapshotBoot(HostSession session, EtcdTopology topology, EtcdMember member)
{
    // Programs and log take 200 MB; the rest stays free for whoever else writes there.
    private const long SpareBytes = 1 << 30;

    private static readonly TimeSpan ShortTime = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LongTime = TimeSpan.FromMinutes(30);

    private readonly string _folder = PosixShell.Quote("/var/lib/etcdha/boot." + Convert.ToHexString(RandomNumberGenerator.GetBytes(8)));

    /// <param name="hasChecksum">False for a database that has not the checksum at its end that etcd's restore wants.</param>
    /// <param name="progress">Told the bytes that the host has.</param>
    /// <exception cref="EtcdHostException"><c>HostDiskFull</c>; <c>SnapshotNotBooted</c>: etcd does not serve the data, or no etcd runs on
    /// the host.</exception>
    public async Task<BootedSnapshot> RunAsync(
        RemoteFile file, bool hasChecksum, Action<long> progress, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdProcess> running = await session.QueryAsync(EtcdProcess.Query(topology), cancellationToken);
        // Its program runs as root: one that only names the member's directory or has its ports may be anybody's.
        EtcdProcess own = running.FirstOrDefault(p => p.HoldsData) ?? throw NotBooted("none runs there whose program it could be");
        try
        {
            RemoteOutput begun = await session.RunAsync(
                "get ready for the snapshot", Begin(own.Id, file.Length), ShortTime, cancellationToken);
            begun.ThrowIfNotWritten();
            await file.UploadAsync(session, $"{_folder}/snapshot.db", progress, cancellationToken);
            RemoteOutput answer = await session.RunAsync("start etcd with the snapshot", Boot(hasChecksum), LongTime, cancellationToken);
            return answer.ExitCode == 0 ? Read(answer.Answer) : throw NotBooted(RemoteText.LastLines(answer.ErrorOutput.Span));
        }
        finally
        {
            await RemoveAsync();
        }
    }

    private EtcdHostException NotBooted(string why) => new(EtcdError.SnapshotNotBooted, session.HostName, why) { Subject = member };

    // What a workstation that went away left behind goes a quarter of an hour after its last write; where the host restarted since, with
    // the next snapshot. The programs are copied before the upload, during which the member may end and another process get its number.
    private string Begin(int processId, long length) => string.Create(CultureInfo.InvariantCulture, $$"""
        folder={{_folder}}
        needed={{(2 * length) + SpareBytes}}
        mkdir -p -- /var/lib/etcdha
        for old in /var/lib/etcdha/boot.*; do
            [ -n "$(find "$old" -mmin -60 -print -quit 2>/dev/null)" ] || rm -rf -- "$old"
        done
        free=$(stat -f -c '%a * %S' -- /var/lib/etcdha)
        free=$(($free))
        if [ "$free" -lt "$needed" ]; then
            echo "No space left on device: the snapshot needs $needed bytes in /var/lib/etcdha, and $free are free" >&2
            exit 1
        fi
        mkdir -- "$folder"
        setsid sh -c 'while [ -n "$(find "$0" -mmin -15 -print -quit 2>/dev/null)" ]; do sleep 10; done; rm -rf -- "$0"' "$folder" \
            </dev/null >/dev/null 2>&1 3<&- &
        cd -- "$folder" || exit
        programs=$(readlink -- /proc/{{processId}}/exe)
        programs=/proc/{{processId}}/root${programs%/*}
        cp -- "$programs/etcd" server
        cp -- "$programs/etcdctl" client
        cp -- "$programs/etcdutl" tool 2>/dev/null || cp -- client tool

        """).ReplaceLineEndings("\n");

    // Not "endpoint health": that fails while there is an alarm, which a snapshot may hold. An etcd that is alone need not wait for
    // its election, and a client that comes before the socket would wait a whole second.
    private string Boot(bool hasChecksum) => string.Create(CultureInfo.InvariantCulture, $$"""
        cd -- {{_folder}} || exit
        pid= timeout={{LongTime.TotalSeconds}} skip_hash_check={{(hasChecksum ? "" : "1")}}
        {{PosixShell.AtExit($"[ -z \"$pid\" ] || kill \"$pid\" 2>/dev/null || :; wait; rm -rf -- {_folder}")}}
        {{ShellScript.Load("boot-snapshot.sh")}}
        """).ReplaceLineEndings("\n");

    private static BootedSnapshot Read(RemoteAnswer answer)
    {
        try
        {
            using var json = JsonDocument.Parse(answer.Value("hash") ?? "");
            JsonElement told = json.RootElement[0].GetProperty("HashKV");
            return new(
                answer.Value("version")!,
                new(
                    told.GetProperty("hash").GetUInt32(), told.GetProperty("compact_revision").GetInt64(),
                    told.GetProperty("header").GetProperty("revision").GetInt64()),
                long.Parse(answer.Value("keys") ?? "", CultureInfo.InvariantCulture));
        }
        catch (Exception e) when (e is JsonException or FormatException or KeyNotFoundException)
        {
            throw answer.Unreadable();
        }
    }

    // Also after Ctrl+C. Where the host is out of reach by now, it does it itself.
    private async Task RemoveAsync()
    {
        try
        {
            await session.RunAsync("remove the snapshot", $"rm -rf -- {_folder}\n", ShortTime, CancellationToken.None);
        }
        catch (EtcdHaException)
        {
        }
    }
}
