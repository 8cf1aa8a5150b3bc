using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Reads a client certificate and its key from a member's host, for a workstation that has no key. It prefers healthcheck-client, but
/// accepts any client certificate. The key is kept only in memory.
/// </summary>
internal static class HostCredentials
{
    /// <summary>Returns credentials that can connect only to this cluster. See <see cref="ClientKeyChoice"/>.</summary>
    /// <param name="stagedCa">Null if the staging folder has no CA.</param>
    /// <param name="missing">The error to throw if the hosts have no key either.</param>
    /// <param name="only">The name of the only certificate to accept; null to accept any client certificate.</param>
    /// <exception cref="EtcdCertificateException"><paramref name="missing"/>, <c>ClientCertificateNotRead</c>,
    /// <c>ClientCertificateUntrusted</c>.</exception>
    public static async Task<EtcdClientCredentials> RequireAsync(
        ClusterHosts hosts, EtcdTopology topology, PlacedCertificate? stagedCa, EtcdCertificateException missing,
        CancellationToken cancellationToken, string? only = null)
    {
        var choice = new ClientKeyChoice(stagedCa, topology.Members.Count, DateTimeOffset.UtcNow);
        EtcdHaException? timeout = null;
        List<HostClientFiles> found = await CollectAsync(hosts, topology, only, choice.IsSettled, e => timeout = e, cancellationToken);
        if (choice.Choose(found) is { } credentials)
        {
            return credentials;
        }

        if (found.Count > 0)
        {
            string ca = stagedCa is null ? "a CA that most hosts trust" : "the CA in the staging folder";
            throw new EtcdCertificateException(EtcdError.ClientCertificateUntrusted, ca);
        }

        throw timeout is null ? missing : new(timeout, EtcdError.ClientCertificateNotRead, timeout.Message.TrimEnd('.'));
    }

    /// <summary>
    /// Returns the credentials of the first host that has any; null if none has. They may be another cluster's, so use them only to read,
    /// and verify the identity of what answers.
    /// </summary>
    public static async Task<EtcdClientCredentials?> FindAnyAsync(
        ClusterHosts hosts, EtcdTopology topology, CancellationToken cancellationToken)
        => (await CollectAsync(hosts, topology, only: null, found => found.Count > 0, _ => { }, cancellationToken))
            .FirstOrDefault()?.Credentials;

    /// <summary>Returns null unless the host has a client certificate whose key and CA are readable too.</summary>
    /// <param name="only">The name of the only certificate to accept; null to accept any client certificate.</param>
    public static async Task<EtcdClientCredentials?> ReadAsync(
        HostSession session, IReadOnlyList<CertificateFile> files, CancellationToken cancellationToken, string? only = null)
        => (await ReadFilesAsync(session, files, only, cancellationToken))?.Credentials;

    private static async Task<List<HostClientFiles>> CollectAsync(
        ClusterHosts hosts, EtcdTopology topology, string? only, Func<IReadOnlyList<HostClientFiles>, bool> isEnough,
        Action<EtcdHaException> timedOut, CancellationToken cancellationToken)
    {
        // Query the connected hosts first, one at a time. A parallel search cancels the remaining queries, and that would close their SSH
        // connections.
        List<HostClientFiles> found = [];
        EtcdMember[] connected = [.. topology.Members.Where(hosts.IsConnected)];
        foreach (EtcdMember member in connected)
        {
            if (IsEnoughWith(await TryReadAsync(member, cancellationToken)))
            {
                return found;
            }
        }

        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task<HostClientFiles?>> reads = [.. topology.Members.Except(connected).Select(m => TryReadAsync(m, enough.Token))];
        while (reads.Count > 0)
        {
            Task<HostClientFiles?> answered = await Task.WhenAny(reads);
            reads.Remove(answered);
            if (IsEnoughWith(await answered))
            {
                await enough.CancelAsync();
                return found;
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        return found;

        bool IsEnoughWith(HostClientFiles? files)
        {
            if (files is null)
            {
                return false;
            }

            found.Add(files);
            return isEnough(found);
        }

        async Task<HostClientFiles?> TryReadAsync(EtcdMember member, CancellationToken token)
        {
            try
            {
                HostSession session = await hosts.OpenUnlessSilentAsync(member, token);
                return await ReadFilesAsync(session, CertificateFile.ListForMember(topology, member), only, token);
            }
            catch (EtcdHaException e) when (e.Id is EtcdError.RemoteCommandTimeout or EtcdError.SshConnectTimeout or EtcdError.SshNoAnswer
                or EtcdError.SshProxyCommandFailed or EtcdError.SshProxyLoginFailed)
            {
                timedOut(e);
                return null;
            }
            catch (Exception e) when (e is EtcdHaException or FormatException or OperationCanceledException)
            {
                // One host with damaged or forged files must not keep the others from supplying a key.
                return null;
            }
        }
    }

    private static async Task<HostClientFiles?> ReadFilesAsync(
        HostSession session, IReadOnlyList<CertificateFile> files, string? only, CancellationToken cancellationToken)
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
        if (output.ExitCode != 0 || texts.Length != 3)
        {
            return null;
        }

        string ca = Text(texts[0]);
        string certificate = Text(texts[1]);
        var credentials = EtcdClientCredentials.Of(ca, certificate, Convert.FromBase64String(texts[2]));
        return new(new(ca, default), new(certificate, default), credentials);
    }

    private static string Text(string base64) => Encoding.UTF8.GetString(Convert.FromBase64String(base64));
}
