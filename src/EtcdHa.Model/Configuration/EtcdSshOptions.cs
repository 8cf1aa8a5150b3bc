namespace EtcdHa;

/// <summary>
/// The SSH options for one host (<see cref="EtcdSshTarget"/>) or for all hosts of a topology (<see cref="EtcdSshSettings"/>). If an option
/// is null for a host, the topology's value is used. If the topology does not set the option either, the value comes from
/// <c>~/.ssh/config</c>, or finally from OpenSSH's default.
/// </summary>
public abstract record EtcdSshOptions : ICompactJson
{
    /// <summary>The user to log in as; by default the current user.</summary>
    public string? User { get; init; }

    /// <summary>TCP port of sshd; by default 22.</summary>
    public int? Port { get; init; }

    /// <summary>Private key files, tried in order; by default <c>~/.ssh/id_ed25519</c>, <c>id_ecdsa</c>, <c>id_rsa</c>. A leading <c>~</c>
    /// is the home directory.</summary>
    public IReadOnlyList<string>? IdentityFile { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// OpenSSH user certificates for the private keys. As with ssh, <c>&lt;identity file&gt;-cert.pub</c> is tried automatically.
    /// </summary>
    public IReadOnlyList<string>? CertificateFile { get; init => field = IndexedList.Of(value); }

    /// <summary>Whether to use only those ssh-agent keys that match an identity file or certificate.</summary>
    public bool? IdentitiesOnly { get; init; }

    /// <summary>
    /// Which ssh-agent to use. Specify the path of the agent's socket or pipe, or <c>none</c> to use no agent. The default value is
    /// <c>SSH_AUTH_SOCK</c>, which means that the path is read from the SSH_AUTH_SOCK environment variable. On Windows, if that variable is
    /// not set, the default is the named pipe of the OpenSSH agent.
    /// </summary>
    public string? IdentityAgent { get; init; }

    /// <summary>known_hosts files; by default <c>~/.ssh/known_hosts</c> and <c>/etc/ssh/ssh_known_hosts</c>.</summary>
    public IReadOnlyList<string>? KnownHostsFile { get; init => field = IndexedList.Of(value); }

    /// <summary>How to handle an unknown host key; by default <see cref="EtcdHostKeyPolicy.Strict"/>.</summary>
    public EtcdHostKeyPolicy? HostKeyPolicy { get; init; }

    /// <summary>Time allowed to connect and log in; by default 30 seconds.</summary>
    public TimeSpan? ConnectTimeout { get; init; }

    /// <summary>Time allowed for one command on a host; by default, each remote command has its own built-in timeout.</summary>
    public TimeSpan? CommandTimeout { get; init; }

    /// <summary>How commands get root privileges on a host; by default <see cref="EtcdSudoMode.Auto"/>.</summary>
    public EtcdSudoMode? SudoMode { get; init; }

    /// <summary>
    /// The SSH jump hosts, in the order in which the connection passes through them; empty for a direct connection. The default is
    /// ProxyJump from ssh_config. Jump hosts use the topology's SSH keys, known_hosts files and host key policy. They do not use the
    /// topology's SSH user or port.
    /// </summary>
    public IReadOnlyList<EtcdSshTarget>? JumpHost { get; init => field = IndexedList.Of(value); }

    /// <summary>Whether to also offer weak or broken algorithms (SHA-1, CBC, 3DES), with the lowest priority.</summary>
    public bool? AllowWeakAlgorithms { get; init; }
}
