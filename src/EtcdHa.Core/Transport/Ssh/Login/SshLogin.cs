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

    // The methods of OpenSSH, in the order in which sshd lists them.
    private static readonly string[] KnownMethods =
        ["publickey", "gssapi-keyex", "gssapi-with-mic", "password", "keyboard-interactive", "hostbased"];

    private readonly PublicKey? _publicKey;
    private readonly Witness[] _witnesses;
    private readonly SshLoginKey[] _keys;

    public SshLogin(
        ResolvedSshTarget target, IReadOnlyList<SshCandidate> candidates, IReadOnlyList<EtcdSshAuthenticationException> skipped,
        SshPasswordOffer password, CancellationToken cancellationToken)
    {
        Skipped = skipped;
        _keys = [.. Offers(candidates, target.AllowWeakAlgorithms)];
        _publicKey = _keys.Length > 0 ? new PublicKey(target.UserName, _keys) : null;
        Password = new SshPasswordLogin(target, password, cancellationToken);
        _witnesses = [.. KnownMethods.Select(name => new Witness(target.UserName, name))];
        AuthenticationMethod?[] methods = [_publicKey, .. Password.Methods];
        Methods = [.. _witnesses, .. methods.OfType<AuthenticationMethod>().Where(method => target.Methods.Allows(method.Name))];
    }

    /// <summary>
    /// The authentication methods in order: keys, the password, keyboard-interactive. Like ssh, SSH.NET first tries the "none" method
    /// (RFC 4252, 5.2) to learn which methods the host offers.
    /// </summary>
    public AuthenticationMethod[] Methods { get; }

    public SshPasswordLogin Password { get; }

    public bool HasKeys => _keys.Length > 0;

    /// <summary>Whether the host has accepted a key, but requires another method too.</summary>
    public bool IsKeyAccepted => _publicKey?.IsPartlyAccepted == true;

    /// <summary>Why some key files or certificates could not be used.</summary>
    public IReadOnlyList<EtcdSshAuthenticationException> Skipped { get; }

    /// <summary>
    /// Descriptions of the credentials that were sent to the host. After a successful login, the last entry is the accepted credential.
    /// </summary>
    public IReadOnlyList<string> Tried =>
    [
        .. _keys.Where(key => key.IsOffered).Select(key => key.Candidate.Description).Distinct(),
        .. Password.Used is { } method ? [$"the password ({method})"] : (string[])[],
    ];

    public IReadOnlyList<string> Untried =>
        [.. _keys.GroupBy(key => key.Candidate).Where(o => !o.Any(key => key.IsOffered)).Select(o => o.Key.Description)];

    /// <summary>The host's latest list of authentication methods, separated by commas; null if none of them is known.</summary>
    public string? Offered
    {
        get
        {
            string[] names = Methods.Select(method => method.AllowedAuthentications).LastOrDefault(offered => offered is not null)
                ?? [.. _witnesses.Where(witness => witness.IsOffered).Select(witness => witness.Name)];
            return names.Length > 0 ? string.Join(",", names) : null;
        }
    }

    public void Dispose()
    {
        _publicKey?.Dispose();
        Password.Dispose();
        foreach (Witness witness in _witnesses)
        {
            witness.Dispose();
        }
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

    // SSH.NET keeps the host's first list of methods to itself, but calls each method that is on that list. This one sends nothing.
    private sealed class Witness(string userName, string name) : AuthenticationMethod(userName)
    {
        public override string Name => name;

        public bool IsOffered { get; private set; }

        public override AuthenticationResult Authenticate(Session session)
        {
            IsOffered = true;
            return AuthenticationResult.Failure;
        }
    }

    private sealed class PublicKey(string userName, IPrivateKeySource[] keys) : PrivateKeyAuthenticationMethod(userName, keys)
    {
        public bool IsPartlyAccepted { get; private set; }

        public override AuthenticationResult Authenticate(Session session)
        {
            AuthenticationResult result = base.Authenticate(session);
            IsPartlyAccepted |= result == AuthenticationResult.PartialSuccess;
            return result;
        }
    }
}
