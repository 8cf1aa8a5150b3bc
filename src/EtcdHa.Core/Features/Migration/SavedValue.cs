using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Migration;

/// <summary>A value that a migration saves on a host, because it cannot be observed later, and a resumed run or an undo needs it.</summary>
internal sealed class SavedValue(string name)
{
    private const string Folder = "/var/lib/etcdha/migration";

    /// <summary>The API server's etcd endpoints before the migration.</summary>
    public static SavedValue EtcdServers { get; } = new("etcd-servers");

    /// <summary>The systemd unit that ran etcd.</summary>
    public static SavedValue Unit { get; } = new("unit");

    /// <summary>Returns null if no value was saved.</summary>
    public Task<string?> ReadAsync(HostSession session, CancellationToken cancellationToken) => session.QueryAsync(
        new HostQuery<string?>(
            $"[ ! -s {Folder}/{name} ] || printf 'saved|%s\\n' \"$(head -n 1 {Folder}/{name})\"", answer => answer.Value("saved")),
        cancellationToken);

    public async Task WriteAsync(HostSession session, string value, CancellationToken cancellationToken)
    {
        string script = $"""
            mkdir -p {Folder}
            printf '%s\n' {PosixShell.Quote(value)} > {Folder}/.new
            sync {Folder}/.new
            mv -f {Folder}/.new {Folder}/{name}
            sync {Folder}

            """.ReplaceLineEndings("\n");
        (await session.ChangeAsync($"save {name}", script, TimeSpan.FromSeconds(30), cancellationToken)).ThrowIfFailed();
    }
}
