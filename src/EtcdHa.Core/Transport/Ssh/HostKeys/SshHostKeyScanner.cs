using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Jump;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>
/// Fetches a host's SSH keys without logging in. Each connection ends once the key is received, before any user name is sent.
/// </summary>
internal static class SshHostKeyScanner
{
    private static readonly string[][] Kinds =
    [
        ["ssh-ed25519"],
        ["ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521"],
        ["rsa-sha2-512", "rsa-sha2-256"],
    ];

    /// <summary>Fetches a host's keys and looks them up in known_hosts. Never changes known_hosts, whatever the policy.</summary>
    /// <param name="hops">Connects to the jump hosts, which do need a login.</param>
    /// <returns>The Ed25519, ECDSA and RSA keys, and then the certificate if there is one. Never empty.</returns>
    /// <exception cref="EtcdSshException">The host cannot be reached or has no supported key, or known_hosts cannot be read.</exception>
    public static async Task<IReadOnlyList<EtcdSshHostKey>> ScanAsync(
        ResolvedSshTarget target, ISshConnector hops, CancellationToken cancellationToken)
    {
        KnownHosts knownHosts = KnownHostsStore.Load(target, cancellationToken);
        HostCertificateCheck check = new(target, knownHosts, TimeProvider.System);
        SshJumps jumps = new(hops);
        SortedDictionary<int, SshHostKey> keys = [];
        bool isVerified = true;

        // Use as few connections as possible, because sshd penalizes clients that leave without logging in (sshd_config(5),
        // PerSourcePenalties). Each connection offers all missing key types and gets one key. The first also asks for a certificate, which
        // contains one of the keys and so costs no extra connection.
        while (keys.Count < Kinds.Length)
        {
            bool requestsCertificate = keys.Count == 0 && isVerified;
            string[] missing = [.. Kinds.Where((_, kind) => !keys.ContainsKey(kind)).SelectMany(names => names)];
            try
            {
                SshHostKey key = await QueryAsync(target, jumps, Offer, cancellationToken);
                if (!keys.TryAdd(Array.FindIndex(Kinds, names => names.Any(name => SshAlgorithms.KeyType(name) == key.Type)), key))
                {
                    break;
                }
            }
            catch (EtcdSshException e) when (e.Id == EtcdError.SshNoCommonAlgorithm && keys.Count > 0)
            {
                break;
            }
            catch (EtcdSshException) when (requestsCertificate && check.Presented is not null)
            {
                isVerified = false;
            }

            void Offer(ConnectionInfo connection)
            {
                SshAlgorithms.OfferHostKeys(connection, missing);
                if (requestsCertificate)
                {
                    HostCertificateOffer.Add(connection, target, check.IsAcceptable);
                }
            }
        }

        IEnumerable<EtcdSshHostKey> plain = keys.Values.Select(key => Describe(key, target, knownHosts));
        return check.Presented is null ? [.. plain] : [.. plain, Describe(check, isVerified, target)];
    }

    private static EtcdSshHostKey Describe(SshHostKey key, ResolvedSshTarget target, KnownHosts knownHosts)
    {
        HostKeyVerdict verdict = knownHosts.Check(target.KnownHostsName, key);

        // A scanned key is Changed only if known_hosts lists another key of the same type. Keys of other types leave it Unknown.
        bool concernsKey = verdict.Entry is { } entry && entry.Key.Type == key.Type;
        bool isPinned = target.HostKeyPolicy == EtcdHostKeyPolicy.Pinned;
        EtcdSshHostKeyStatus status = verdict.Status switch
        {
            HostKeyStatus.Revoked => EtcdSshHostKeyStatus.Revoked,
            _ when isPinned => key.Fingerprint == target.HostKeyFingerprint ? EtcdSshHostKeyStatus.Known : EtcdSshHostKeyStatus.Unknown,
            HostKeyStatus.Trusted => EtcdSshHostKeyStatus.Known,
            HostKeyStatus.Changed when concernsKey => EtcdSshHostKeyStatus.Changed,
            _ => EtcdSshHostKeyStatus.Unknown,
        };
        return new EtcdSshHostKey
        {
            HostName = target.HostName,
            Port = target.Port,
            Type = key.Type,
            Fingerprint = key.Fingerprint,
            Status = status,
            KnownHostsLocation = concernsKey ? verdict.Entry!.Location : null,
            KnownHostsLine = $"{target.KnownHostsName.Text} {key}",
        };
    }

    private static EtcdSshHostKey Describe(HostCertificateCheck check, bool isVerified, ResolvedSshTarget target)
    {
        SshCertificate certificate = check.Presented!;
        string? problem = check.Problem ?? (isVerified ? null : HostCertificateCheck.InvalidSignature);
        KnownHostsName name = target.KnownHostsName;
        return new EtcdSshHostKey
        {
            HostName = target.HostName,
            Port = target.Port,
            Type = certificate.Type,
            Fingerprint = certificate.Key.Fingerprint,
            Status = check.Ca.Status switch
            {
                HostKeyStatus.Revoked => EtcdSshHostKeyStatus.Revoked,
                HostKeyStatus.Trusted => problem is null ? EtcdSshHostKeyStatus.Known : EtcdSshHostKeyStatus.Invalid,
                _ => EtcdSshHostKeyStatus.Unknown,
            },
            KnownHostsLocation = check.Ca.Entry?.Location,
            KnownHostsLine = $"@cert-authority {name.Text} {certificate.Ca}",
            CaFingerprint = certificate.Ca.Fingerprint,
            Principals = [.. certificate.Principals.Select(SshErrors.Clause)],
            ValidAfter = certificate.ValidAfter == 0 ? null : SshCertificate.DateOf(certificate.ValidAfter),
            ValidBefore = SshCertificate.DateOf(certificate.ValidBefore),
            Problem = problem,
        };
    }

    private static async Task<SshHostKey> QueryAsync(
        ResolvedSshTarget target, SshJumps jumps, Action<ConnectionInfo> offer, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        TaskCompletionSource<SshHostKey?> presented = new(TaskCreationOptions.RunContinuationsAsynchronously);
        NoneAuthenticationMethod nobody = new(target.UserName);
        SshRoute? route = await jumps.OpenAsync(target, cancellationToken);
        ConnectionInfo connection = SshRoute.Connect(target, route, nobody);
        SshAlgorithms.Configure(connection, new HashSet<string>(), target.AllowWeakAlgorithms);
        offer(connection);
        SshClient client = new(connection);
        client.HostKeyReceived += (_, e) =>
        {
            e.CanTrust = false;
            presented.TrySetResult(SshHostKey.FromBlob(e.HostKey));
        };
        Task connected = Blocking.Run(client.Connect);
        Blocking.CleanUpAfter(connected, () =>
        {
            SshNetTransport.DisposeQuietly(client);
            nobody.Dispose();
            _ = route?.DisposeAsync().AsTask();
        });
        try
        {
            await connected.WaitAsync(target.ConnectTimeout, cancellationToken);
        }
        catch (Exception e)
        {
            route?.Command?.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            if (!presented.Task.IsCompleted)
            {
                throw await SshErrors.ConnectingAsync(e, target, null, null, connection, jumps, route?.Command, cancellationToken);
            }

            // The error is expected: the scanner aborts the handshake as soon as it has the host's key and signature.
        }

        SshHostKey? key = presented.Task.IsCompleted ? await presented.Task : null;
        return key ?? throw new EtcdSshHostKeyException(EtcdError.SshHostKeyUnreadable, target.ToString()) { Subject = target.ToString() };
    }
}
