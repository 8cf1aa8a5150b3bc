namespace EtcdHa;

/// <summary>What can be said about SSH for one host (<see cref="EtcdSshTarget"/>) and for all of a topology
/// (<see cref="EtcdSshSettings"/>). What a host leaves null is the topology's; what that leaves null, too, is what <c>~/.ssh/config</c>
/// says, then OpenSSH's default.</summary>
public abstract record EtcdSshOptions
{
    /// <summary>The user to log in as; by default the current user.</summary>
    public string? UserName { get; init; }

    /// <summary>TCP port of sshd; by default 22.</summary>
    public int? Port { get; init; }

    /// <summary>Private key files, tried in order; by default <c>~/.ssh/id_ed25519</c>, <c>id_ecdsa</c>, <c>id_rsa</c>. A leading <c>~</c>
    /// is the home directory.</summary>
    public IReadOnlyList<string>? IdentityFile { get; init => field = IndexedList.Of(value); }

    /// <summary>OpenSSH user certificates, each for one of the keys; <c>&lt;identity file&gt;-cert.pub</c> is tried without being named, as
    /// ssh does.</summary>
    public IReadOnlyList<string>? CertificateFile { get; init => field = IndexedList.Of(value); }

    /// <summary>True: an agent's keys are tried only where an identity file or certificate names them.</summary>
    public bool? IdentitiesOnly { get; init; }

    /// <summary>The ssh-agent: path of its socket or pipe, <c>none</c>, or <c>SSH_AUTH_SOCK</c> for the one that variable names; by default
    /// that one, and on Windows OpenSSH's pipe.</summary>
    public string? IdentityAgent { get; init; }

    /// <summary>known_hosts files; by default <c>~/.ssh/known_hosts</c> and <c>/etc/ssh/ssh_known_hosts</c>.</summary>
    public IReadOnlyList<string>? KnownHostsFile { get; init => field = IndexedList.Of(value); }

    /// <summary>What is done with an unknown host key; by default <see cref="EtcdHostKeyPolicy.Strict"/>.</summary>
    public EtcdHostKeyPolicy? HostKeyPolicy { get; init; }

    /// <summary>Time allowed to connect and log in; by default 30 seconds.</summary>
    public TimeSpan? ConnectTimeout { get; init; }

    /// <summary>Time allowed for one command on a host; by default each step's own limit.</summary>
    public TimeSpan? CommandTimeout { get; init; }

    /// <summary>How commands become root on a host; by default <see cref="EtcdSudoMode.Auto"/>.</summary>
    public EtcdSudoMode? SudoMode { get; init; }

    /// <summary>Hosts that lead there, the first hop first; empty: none; by default ssh_config's ProxyJump. Keys, known_hosts and policy of
    /// a topology count for them too, user and port do not.</summary>
    public IReadOnlyList<EtcdSshTarget>? JumpHost { get; init => field = IndexedList.Of(value); }

    /// <summary>True: algorithms that are broken or weak (SHA-1, CBC, 3DES) are offered too, last.</summary>
    public bool? AllowWeakAlgorithms { get; init; }
}
