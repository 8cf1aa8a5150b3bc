using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// A copy of the old CA's key on the host that stores that key. The host may be the only place where the key exists, so the copy is kept as
/// long as the rotation can be rolled back.
/// </summary>
internal sealed class OldCaKey(EtcdTopology topology)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly string _key = UnixPath.Join(topology.CertificatesDir, KubeadmCertificates.CaKeyFile);

    public string Path => _key + ".etcdha-old";

    public Task<bool> IsKeptAsync(HostSession session, CancellationToken cancellationToken) => HasAsync(session, Path, cancellationToken);

    /// <summary>Copies the host's current CA key to <see cref="Path"/>. Does nothing if the host has no CA key.</summary>
    public async Task KeepAsync(HostSession session, CancellationToken cancellationToken)
    {
        if (await HasAsync(session, _key, cancellationToken))
        {
            string script = $"cp -p {PosixShell.Quote(_key)} {PosixShell.Quote(Path)} && sync {PosixShell.Quote(Path)}";
            (await session.ChangeAsync("keep the old CA's key", script, Timeout, cancellationToken)).ThrowIfFailed();
        }
    }

    public async Task DeleteAsync(HostSession session, CancellationToken cancellationToken)
    {
        if (await IsKeptAsync(session, cancellationToken))
        {
            string script = $"rm -f {PosixShell.Quote(Path)}";
            (await session.ChangeAsync("delete the old CA's key", script, Timeout, cancellationToken)).ThrowIfFailed();
        }
    }

    private static async Task<bool> HasAsync(HostSession session, string path, CancellationToken cancellationToken)
        => (await session.ObserveAsync([new PendingFileItem(path, "", 0)], cancellationToken)).Paths[path].Kind == PathKind.File;
}
