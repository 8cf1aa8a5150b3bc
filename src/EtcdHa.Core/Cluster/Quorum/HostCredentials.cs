using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Reads a client certificate and its key from a member's host, for a workstation without a staging folder. It prefers healthcheck-client,
/// but accepts any client certificate. The key is kept only in memory.
/// </summary>
internal static class HostCredentials
{
    /// <summary>Returns the credentials of the first reachable host that has them; null if none has.</summary>
    /// <param name="only">The name of the only certificate to accept; null to accept any client certificate.</param>
    /// <param name="timedOut">Receives the error of each host that has not answered in time.</param>
    public static async Task<EtcdClientCredentials?> FindAsync(
        ClusterHosts hosts, EtcdTopology topology, CancellationToken cancellationToken, string? only = null,
        Action<EtcdHaException>? timedOut = null)
    {
        // Query the connected hosts first, one at a time. A parallel search cancels the remaining queries, and that would close their SSH
        // connections.
        foreach (EtcdMember member in topology.Members.Where(hosts.IsConnected))
        {
            if (await TryReadAsync(member, cancellationToken) is { } credentials)
            {
                return credentials;
            }
        }

        using var found = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task<EtcdClientCredentials?>> reads = [.. topology.Members.Select(m => TryReadAsync(m, found.Token))];
        while (reads.Count > 0)
        {
            Task<EtcdClientCredentials?> answered = await Task.WhenAny(reads);
            reads.Remove(answered);
            if (await answered is { } credentials)
            {
                await found.CancelAsync();
                return credentials;
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        return null;

        async Task<EtcdClientCredentials?> TryReadAsync(EtcdMember member, CancellationToken token)
        {
            try
            {
                HostSession session = await hosts.OpenUnlessSilentAsync(member, token);
                return await ReadAsync(session, CertificateFile.OfMember(topology, member), token, only);
            }
            catch (EtcdHaException e) when (e.Id is EtcdError.RemoteCommandTimeout or EtcdError.SshConnectTimeout or EtcdError.SshNoAnswer)
            {
                timedOut?.Invoke(e);
                return null;
            }
            catch (Exception e) when (e is EtcdSshException or EtcdHostException or EtcdSudoException or OperationCanceledException)
            {
                return null;
            }
        }
    }

    /// <summary>Like <see cref="FindAsync"/>, for a workstation that has no key of its own.</summary>
    /// <param name="missing">The error to throw if the hosts have no key either.</param>
    /// <exception cref="EtcdCertificateException"><paramref name="missing"/>, or <c>ClientCertificateNotRead</c>.</exception>
    public static async Task<EtcdClientCredentials> RequireAsync(
        ClusterHosts hosts, EtcdTopology topology, EtcdCertificateException missing, CancellationToken cancellationToken,
        string? only = null)
    {
        EtcdHaException? timeout = null;
        return await FindAsync(hosts, topology, cancellationToken, only, error => timeout = error)
            ?? throw (timeout is null ? missing : new(timeout, EtcdError.ClientCertificateNotRead, timeout.Message.TrimEnd('.')));
    }

    /// <summary>Returns null unless the host has a client certificate whose key and CA are readable too.</summary>
    /// <param name="only">The name of the only certificate to accept; null to accept any client certificate.</param>
    public static async Task<EtcdClientCredentials?> ReadAsync(
        HostSession session, IReadOnlyList<CertificateFile> files, CancellationToken cancellationToken, string? only = null)
    {
        IEnumerable<string> pairs = KubeadmCertificates.ClientNames.Where(name => only is null || name == only)
            .Select(name => files.First(f => f.Name == name))
            .Select(f => $"pair {PosixShell.Quote(f.CaPath!)} {PosixShell.Quote(f.Path)} {PosixShell.Quote(f.KeyPath!)}\n");
        const string Function = """
            pair() {
                [ -r "$1" ] && [ -r "$2" ] && [ -r "$3" ] || return 0
                for file in "$@"; do base64 -w0 "$file" || exit 1; echo; done
                exit 0
            }

            """;
        RemoteOutput output = await session.RunAsync(
            "read a client certificate", Function + string.Concat(pairs) + "exit 1\n", RemoteScript.DefaultTimeout, cancellationToken,
            repeatable: true);
        string[] texts = output.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return output.ExitCode == 0 && texts is [var ca, var certificate, var key]
            ? EtcdClientCredentials.Of(Text(ca), Text(certificate), Convert.FromBase64String(key))
            : null;
    }

    private static string Text(string base64) => Encoding.UTF8.GetString(Convert.FromBase64String(base64));
}
