using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>Holds the keys and the password for one SSH login attempt, and tracks which of them were tried. Disposing of this object zeroes
/// the password.</summary>
internal sealed class SshLogin : IDisposable
{
    // sshd allows 6 attempts by default (sshd_config(5), MaxAuthTries). The sixth is reserved for a password.
    private const int UsualTries = 5;

    private readonly PrivateKeyAuthenticationMethod? _publicKey;
    private readonly SshPasswordLogin? _password;
    private readonly NoneAuthenticationMethod? _nothing;
    private readonly SshLoginKey[] _keys;

    public SshLogin(ResolvedSshTarget target, IReadOnlyList<SshCandidate> candidates, IReadOnlyList<EtcdSshAuthenticationException> skipped)
    {
        Skipped = skipped;
        _keys = [.. Offers(candidates, target.AllowWeakAlgorithms)];
        _publicKey = _keys.Length > 0 ? new PrivateKeyAuthenticationMethod(target.UserName, _keys) : null;
        _password = target.Password is null ? null : new SshPasswordLogin(target, target.Password);
        _nothing = _publicKey is null && _password is null ? new NoneAuthenticationMethod(target.UserName) : null;
        AuthenticationMethod?[] methods = [_publicKey, .. _password?.Methods ?? [], _nothing];
        Methods = [.. methods.OfType<AuthenticationMethod>()];
    }

    /// <summary>
    /// The authentication methods in order: keys, then the password. Like ssh, SSH.NET first tries the "none" method (RFC 4252, 5.2) to
    /// learn which methods the host offers.
    /// </summary>
    public AuthenticationMethod[] Methods { get; }

    /// <summary>Whether there is neither a key nor a password.</summary>
    public bool IsEmpty => _nothing is not null;

    /// <summary>Why some key files or certificates could not be used.</summary>
    public IReadOnlyList<EtcdSshAuthenticationException> Skipped { get; }

    /// <summary>
    /// Descriptions of the credentials that were sent to the host. After a successful login, the last entry is the accepted credential.
    /// </summary>
    public IReadOnlyList<string> Tried =>
    [
        .. _keys.Where(key => key.IsOffered).Select(key => key.Candidate.Description).Distinct(),
        .. _password is { Used: { } method } ? [$"the password ({method})"] : (string[])[],
    ];

    public IReadOnlyList<string> Untried =>
        [.. _keys.GroupBy(key => key.Candidate).Where(o => !o.Any(key => key.IsOffered)).Select(o => o.Key.Description)];

    /// <summary>The host's authentication methods, separated by commas; null if it has not sent them in this attempt.</summary>
    public string? Offered => Methods.Select(m => m.AllowedAuthentications).LastOrDefault(offered => offered is not null) is { } names
        ? string.Join(",", names)
        : null;

    public void Dispose()
    {
        _publicKey?.Dispose();
        _password?.Dispose();
        _nothing?.Dispose();
    }

    // RSA keys are first offered with SHA-512, which every sshd since 7.2 accepts. Each offer counts toward sshd's limit on attempts, so
    // they are offered again with SHA-256 only if the total stays within that limit.
    private static IEnumerable<SshLoginKey> Offers(IReadOnlyList<SshCandidate> candidates, bool allowWeak)
    {
        SshCandidate[] rsa = [.. candidates.Where(candidate => candidate.Key.Type == SshAlgorithms.RsaKey)];
        return
        [
            .. candidates.Select(c => new SshLoginKey(c, rsa.Contains(c) ? SshAlgorithms.RsaSha512 : c.Key.Type)),
            .. (candidates.Count + rsa.Length <= UsualTries ? rsa : []).Select(c => new SshLoginKey(c, SshAlgorithms.RsaSha256)),
            .. (allowWeak ? rsa : []).Select(c => new SshLoginKey(c, SshAlgorithms.RsaSha1)),
        ];
    }
}
