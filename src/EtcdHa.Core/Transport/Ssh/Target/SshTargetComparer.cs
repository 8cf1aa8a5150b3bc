using System.Diagnostics.CodeAnalysis;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>
/// Decides whether two SSH targets can share a connection. Their timeouts may differ. Secrets are compared by reference, so a caller with
/// another secret object has to log in again.
/// </summary>
internal sealed class SshTargetComparer : IEqualityComparer<ResolvedSshTarget>
{
    public static readonly SshTargetComparer Instance = new();

    private SshTargetComparer()
    {
    }

    public bool Equals(ResolvedSshTarget? x, ResolvedSshTarget? y) =>
        ReferenceEquals(x, y) || (x is not null && y is not null && Parts(x).SequenceEqual(Parts(y)));

    public int GetHashCode([DisallowNull] ResolvedSshTarget obj) =>
        HashCode.Combine(obj.UserName, obj.HostName.ToUpperInvariant(), obj.Port);

    private static IEnumerable<object?> Parts(ResolvedSshTarget target) =>
    [
        target.UserName,
        target.HostName.ToUpperInvariant(),
        target.Port,
        target.HostKeyPolicy,
        target.HostKeyFingerprint,
        target.HostKeyAlias,
        string.Join('\0', target.IdentityFiles),
        string.Join('\0', target.KnownHostsFiles),
        string.Join('\0', target.RevokedHostKeysFiles),
        string.Join('\0', target.CertificateFiles),
        target.IdentitiesOnly,
        target.IdentityAgent,
        target.AllowWeakAlgorithms,
        target.Methods,
        target.Password,
        target.KeyPassphrase,
        target.ProxyCommand,
        target.KnownHostsCommand is null,
        target.JumpHosts.Count,
        .. target.JumpHosts.SelectMany(Parts),
    ];
}
