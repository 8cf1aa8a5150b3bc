using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>The key of a CA that is being replaced, where a host may have the only copy: it stays on that host, under another name, for as
/// long as there is a way back.</summary>
internal sealed class OldCaKey(EtcdTopology topology)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly string _key = UnixPath.Join(topology.CertificatesDirectory, KubeadmCertificates.CaKeyFile);

    public string Path => _key + ".etcdha-old";

    public Task<bool> IsKeptAsync(HostSession session, CancellationToken cancellationToken) => HasAsync(session, Path, cancellationToken);

    /// <summary>Keeps the CA's key that a host has now, if it has one.</summary>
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
        => (await session.ObserveAsync([new PendingFileStep(path, "", 0)], cancellationToken)).Paths[path].Kind == PathKind.File;
}
