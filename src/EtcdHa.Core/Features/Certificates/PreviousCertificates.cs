using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>
/// Keeps the certificates and keys that a renewal replaces, until the new ones are verified. The copies stay on the host, in memory. Those
/// of a killed renewal disappear at a reboot, or when the next command locks the host.
/// </summary>
/// <param name="paths">Each key comes before its certificate.</param>
internal sealed class PreviousCertificates(HostSession session, IReadOnlyList<string> paths)
{
    private const string Stage = "/run/etcdha";
    private const string Folder = Stage + "/.etcdha.renewal";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public Task KeepAsync(CancellationToken cancellationToken) => RunAsync(
        "keep the old certificates",
        """
        rm -rf -- "$kept"
        mkdir -m 700 -- "$kept"
        for path; do
            [ ! -e "$path" ] || cp -a --parents -- "$path" "$kept"
        done
        """,
        cancellationToken);

    /// <summary>A file that did not exist before the renewal stays in place.</summary>
    public Task RestoreAsync(CancellationToken cancellationToken) => RunAsync(
        "put the old certificates back",
        ShellScript.Load("restore-certificates.sh"),
        cancellationToken);

    public Task DiscardAsync(CancellationToken cancellationToken)
        => RunAsync("delete the old certificates", "rm -rf -- \"$kept\"", cancellationToken);

    private async Task RunAsync(string what, string body, CancellationToken cancellationToken)
    {
        string script = $"set -e\nkept={Folder}\nset -- {PosixShell.Join([.. paths])}\n{body.ReplaceLineEndings("\n")}\n";
        (await session.ChangeAsync(what, script, Timeout, [Stage], cancellationToken)).ThrowIfFailed();
    }
}
