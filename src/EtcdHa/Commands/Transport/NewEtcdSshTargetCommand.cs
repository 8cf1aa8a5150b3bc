using System.Security;
using EtcdHa.Completion;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Creates an SSH target, which holds the settings for connecting to a host.</summary>
/// <remarks>
/// <para>Every cmdlet that takes an SSH target also accepts the string [user@]host[:port]. Use this cmdlet if you need more settings: keys,
/// certificates, an agent, known_hosts files, the host key policy, jump hosts, timeouts, sudo or passwords.</para>
/// <para>The cmdlet does not connect to the host. Omitted settings come from the topology, then ~/.ssh/config, and then the OpenSSH
/// defaults.</para>
/// <para>Authentication tries certificates first, then identity files, and then the keys in the SSH agent. A password from -Credential is
/// tried last, and only once. Passwords and passphrases stay in memory and are never written to a topology file.</para>
/// <para>Host keys are always checked. The policy Strict accepts only keys in known_hosts. AcceptNew adds unknown keys and refuses changed
/// keys. Pinned accepts only the key with the specified fingerprint.</para>
/// </remarks>
/// <example>
/// <summary>Specify a host by address and user</summary>
/// <code>New-EtcdSshTarget -HostName 10.0.0.6 -UserName ubuntu</code>
/// <para>Describes sshd on port 22 of 10.0.0.6. Keys and known_hosts are OpenSSH's defaults.</para>
/// </example>
/// <example>
/// <summary>Pin a host key by its fingerprint</summary>
/// <code>$target = New-EtcdSshTarget infra0.example.com -Port 2222 -IdentityFile ~/.ssh/etcd -HostKeyFingerprint
/// 'SHA256:uNiVztksCsDhcc0u9e8BrwQXVUpKZIDTMczCvj3tD2s'</code>
/// <para>Pins the host's key: known_hosts is not read, and any other key is refused.</para>
/// </example>
/// <example>
/// <summary>Use another SSH configuration file</summary>
/// <code>New-EtcdSshTarget etcd0 -ConfigFile ./lab_ssh_config</code>
/// <para>The host name, port, user and keys of etcd0 come from that file. ~/.ssh/config is not read.</para>
/// </example>
/// <example>
/// <summary>Connect through two jump hosts</summary>
/// <code>New-EtcdSshTarget etcd0.internal -UserName ubuntu -JumpHost admin@bastion.example.com, inner:2222</code>
/// <para>Connects to bastion, through it to inner, and through that to etcd0.internal. Each host's key is checked under its own
/// name.</para>
/// </example>
/// <example>
/// <summary>Use a password for login and sudo</summary>
/// <code>New-EtcdSshTarget 10.0.0.6 -Credential (Get-Credential operator)</code>
/// <para>Logs in as operator with a key, or with the password if no key is accepted. The same password is used for sudo.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdSshTarget")]
[OutputType(typeof(EtcdSshTarget))]
public sealed class NewEtcdSshTargetCommand : PSCmdlet
{
    /// <summary>
    /// The IP address or DNS name of the host, or a Host alias from ~/.ssh/config. The form user@host:port is also accepted; -UserName and
    /// -Port take precedence over it.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("ComputerName")]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    public string[] HostName { get; set; } = [];

    /// <summary>
    /// The SSH port, from 1 to 65535. The default comes from the topology, then the SSH configuration, and is otherwise 22.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), ValidateRange(1, 65535), PSDefaultValue(Help = "22")]
    public int? Port { get; set; }

    /// <summary>
    /// The user to log in as: root, or a user who can use sudo. The default comes from the topology, then the SSH configuration, and is
    /// otherwise the current user.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), ValidateNotNullOrEmpty]
    public string? UserName { get; set; }

    /// <summary>Private key files, tried in order.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(IdentityFileCompleter))]
    public string[]? IdentityFile { get; set; }

    /// <summary>
    /// The OpenSSH user certificate files. A certificate named after its key, with the suffix -cert.pub, is tried automatically.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[]? CertificateFile { get; set; }

    /// <summary>
    /// Tries only the keys of the identity files and certificates, not every key in the SSH agent. Use this for hosts that disconnect after
    /// a few failed keys.
    /// </summary>
    [Parameter]
    public SwitchParameter IdentitiesOnly { get; set; }

    /// <summary>
    /// The SSH agent to use: the path of its socket, none for no agent, or SSH_AUTH_SOCK for the socket in that environment variable.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "SSH_AUTH_SOCK; on Windows, the OpenSSH agent")]
    public string? IdentityAgent { get; set; }

    /// <summary>The known_hosts files, in OpenSSH format. AcceptNew adds keys to the first file, which does not need to exist.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[]? KnownHostsFile { get; set; }

    /// <summary>
    /// Specifies how to handle a host key that is not in known_hosts. Strict refuses it. AcceptNew adds it. Pinned accepts only the key
    /// that matches -HostKeyFingerprint.
    /// </summary>
    [Parameter, PSDefaultValue(Help = "Strict")]
    public EtcdHostKeyPolicy? HostKeyPolicy { get; set; }

    /// <summary>The host key's fingerprint, SHA256:…, as ssh-keygen -lf prints it. Implies the policy Pinned.</summary>
    [Parameter, ValidatePattern("^SHA256:[A-Za-z0-9+/]{43}=?$")]
    public string? HostKeyFingerprint { get; set; }

    /// <summary>
    /// The time limit to connect and log in. The default comes from the topology, then the SSH configuration, and is otherwise 30 seconds.
    /// Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration, PSDefaultValue(Help = "30s")]
    public TimeSpan? ConnectTimeout { get; set; }

    /// <summary>
    /// The time limit for one command on a host. By default, the limit depends on the command. Specify a duration such as 90s or 5m, or a
    /// number of seconds.
    /// </summary>
    [Parameter, Duration]
    public TimeSpan? CommandTimeout { get; set; }

    /// <summary>
    /// Specifies how commands get root privileges. Auto uses no sudo for root; for other users it uses sudo -n, or the sudo password if one
    /// is given and sudo requires it. NonInteractive uses only sudo -n. Password sends the password to sudo. None does not use sudo.
    /// </summary>
    [Parameter, PSDefaultValue(Help = "Auto")]
    public EtcdSudoMode? SudoMode { get; set; }

    /// <summary>
    /// The jump hosts to connect through, in order, as [user@]host[:port] or objects from this cmdlet. Specify none or an empty list for a
    /// direct connection. The default comes from the topology, then ProxyJump in the SSH configuration.
    /// </summary>
    [Parameter, AllowEmptyCollection]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[]? JumpHost { get; set; }

    /// <summary>
    /// Allows the weak SSH algorithms SHA-1, CBC and 3DES, for hosts that support nothing stronger. These algorithms are offered with the
    /// lowest priority. A warning appears if a connection uses one of them.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowWeakAlgorithms { get; set; }

    /// <summary>
    /// The user name and password to log in with. The password is tried once, after the keys. It is also used for sudo, unless you specify
    /// -SudoPassword.
    /// </summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <summary>
    /// The OpenSSH configuration file to read for this host, or none to read no file. Only the connection and login keywords are used. An
    /// unsupported keyword that applies to the host, such as ProxyCommand, causes an error.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "~/.ssh/config")]
    public string? ConfigFile { get; set; }

    /// <summary>Rejects combinations of SSH parameters that contradict each other.</summary>
    protected override void BeginProcessing()
    {
        bool contradiction = HostKeyFingerprint is null
            ? HostKeyPolicy is EtcdHostKeyPolicy.Pinned
            : HostKeyPolicy is not (null or EtcdHostKeyPolicy.Pinned);
        if (contradiction)
        {
            this.Terminate(
                ErrorRecords.From(new EtcdTopologyException(EtcdError.HostKeyPolicyConflict, HostKeyPolicy), HostKeyPolicy));
        }
    }

    private string? Config() =>
        ConfigFile is null ? null
        : ConfigFile.Equals("none", StringComparison.OrdinalIgnoreCase) ? "none"
        : FilePaths.New(this, ConfigFile);

    /// <summary>Writes one SSH target object to the pipeline for each host name.</summary>
    protected override void ProcessRecord()
    {
        foreach (string hostName in HostName)
        {
            this.Attempt(hostName, () =>
            {
                var named = new EtcdSshTarget(hostName);
                string? userName = SshParameters.UserName(UserName ?? named.UserName, Credential);
                WriteObject(new EtcdSshTarget(named.HostName, Port ?? named.Port, userName)
                {
                    IdentityFile = SshParameters.Files(this, IdentityFile),
                    CertificateFile = SshParameters.Files(this, CertificateFile),
                    IdentitiesOnly = SshParameters.Given(this, IdentitiesOnly, nameof(IdentitiesOnly)),
                    IdentityAgent = SshParameters.Agent(this, IdentityAgent),
                    KnownHostsFile = SshParameters.Files(this, KnownHostsFile),
                    HostKeyPolicy = HostKeyFingerprint is null ? HostKeyPolicy : EtcdHostKeyPolicy.Pinned,
                    HostKeyFingerprint = HostKeyFingerprint,
                    ConnectTimeout = ConnectTimeout,
                    CommandTimeout = CommandTimeout,
                    SudoMode = SudoMode,
                    JumpHost = SshParameters.JumpHosts(JumpHost),
                    AllowWeakAlgorithms = SshParameters.Given(this, AllowWeakAlgorithms, nameof(AllowWeakAlgorithms)),
                    Password = Credential?.Password,
                    SudoPassword = SudoPassword,
                    KeyPassphrase = KeyPassphrase,
                    ConfigFile = Config(),
                });
            });
        }
    }
}
