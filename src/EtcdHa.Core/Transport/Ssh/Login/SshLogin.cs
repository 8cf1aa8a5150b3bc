using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>What one attempt may log in with, and what became of it. Disposing it zeroes the password.</summary>
internal sealed class SshLogin : IDisposable
{
    // sshd_config(5), MaxAuthTries: 6. A password may need one of them.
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
        Methods = _nothing is null
            ? [.. _publicKey is null ? [] : (AuthenticationMethod[])[_publicKey], .. _password?.Methods ?? []]
            : [_nothing];
    }

    /// <summary>SSH.NET's methods in order: keys, then the password. Before them it asks the host to let the user in without any, as ssh
    /// does (RFC 4252, 5.2), and learns what the host offers.</summary>
    public AuthenticationMethod[] Methods { get; }

    /// <summary>True: there is neither a key nor a password.</summary>
    public bool IsEmpty => _nothing is not null;

    /// <summary>Why files and certificates were not used.</summary>
    public IReadOnlyList<EtcdSshAuthenticationException> Skipped { get; }

    /// <summary>What was sent to the host, in words; the last one is what a login that succeeded used.</summary>
    public IReadOnlyList<string> Tried =>
    [
        .. _keys.Where(key => key.IsOffered).Select(key => key.Candidate.Description).Distinct(),
        .. _password is { Used: { } method } ? [$"the password ({method})"] : (string[])[],
    ];

    public IReadOnlyList<string> Untried =>
        [.. _keys.GroupBy(key => key.Candidate).Where(o => !o.Any(key => key.IsOffered)).Select(o => o.Key.Description)];

    /// <summary>The ways to log in that the host offers, as far as an attempt has shown them; null: not shown.</summary>
    public string? Offered => Methods.Select(m => m.AllowedAuthentications).LastOrDefault(offered => offered is not null) is { } names
        ? string.Join(",", names)
        : null;

    public void Dispose()
    {
        _publicKey?.Dispose();
        _password?.Dispose();
        _nothing?.Dispose();
    }

    // Each algorithm is a try of its own for the host. Every sshd since 7.2 takes SHA-512, so that SHA-256 comes last, and only while there
    // are tries to spare.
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
