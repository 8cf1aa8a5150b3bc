using System.Diagnostics.CodeAnalysis;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>
/// Determines whether two SSH targets can share a connection. They can if they have the same user, host, jump hosts, host key verification
/// and login settings; their timeouts may differ. Secrets such as passwords are compared by object reference, so a caller that passes a
/// different secret object has to log in again. Lists are compared by content.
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
        target.Password,
        target.KeyPassphrase,
        target.JumpHosts.Count,
        .. target.JumpHosts.SelectMany(Parts),
    ];
}
