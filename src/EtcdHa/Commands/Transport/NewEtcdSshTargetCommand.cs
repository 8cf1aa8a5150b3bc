using System.Security;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Creates an SSH target, which holds the settings for connecting to a host.</summary>
/// <remarks>
/// <para>Every cmdlet that takes an SSH target also accepts the string [user@]host[:port]. Use this cmdlet if you need more settings: keys,
/// certificates, an agent, known_hosts files, the host key policy, jump hosts, timeouts, sudo or passwords.</para>
/// <para>The cmdlet does not connect to the host. A setting that you omit is taken from the topology. If the topology does not have the
/// setting, it is taken from ~/.ssh/config, and otherwise from OpenSSH's defaults.</para>
/// <para>To log in, EtcdHa tries SSH certificates first, then identity files, and then the keys in the SSH agent. A password from
/// -Credential is tried last, and only once. Passwords and passphrases stay in memory and are never written to a topology file.</para>
/// <para>Host keys are always checked, according to one of three host key policies. The Strict policy accepts only keys that are in
/// known_hosts. The AcceptNew policy adds unknown keys to known_hosts and refuses changed keys. The Pinned policy accepts only the key with
/// the fingerprint that you specify.</para>
/// </remarks>
/// <example>
/// <summary>Specify a host by address and user</summary>
/// <code>New-EtcdSshTarget -HostName 10.0.0.6 -UserName ubuntu</code>
/// <para>Creates a target that logs in to 10.0.0.6 on port 22 as the user ubuntu. OpenSSH's default private keys and known_hosts files are
/// used.</para>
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
/// <para>The connection goes through bastion.example.com and then through the host "inner" to reach etcd0.internal. The host key of each of
/// the three hosts is looked up in known_hosts under that host's name.</para>
/// </example>
/// <example>
/// <summary>Use a password for login and sudo</summary>
/// <code>New-EtcdSshTarget 10.0.0.6 -Credential (Get-Credential operator)</code>
/// <para>Logs in as the user "operator". SSH keys are tried first, and the password is used if the host accepts none of them. The same
/// password is used for sudo.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdSshTarget")]
[OutputType(typeof(EtcdSshTarget))]
public sealed class NewEtcdSshTargetCommand : PSCmdlet
{
    /// <summary>
    /// The IP address or DNS name of the host, or a Host alias from ~/.ssh/config. You can also specify user@host:port. In that case,
    /// -UserName and -Port override the user and the port in that string.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("Host", "ComputerName")]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    public string[] HostName { get; set; } = [];

    /// <summary>
    /// The SSH port, from 1 to 65535. If you omit this parameter, the port is taken from the topology or else from the OpenSSH
    /// configuration file. If neither sets a port, port 22 is used.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), ValidateRange(1, 65535), PSDefaultValue(Help = "22")]
    public int? Port { get; set; }

    /// <summary>
    /// The user to log in as: root, or a user who can use sudo. If you omit this parameter, the user is taken from the topology or else
    /// from the OpenSSH configuration file. If neither sets a user, the name of the current local user is used.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), ValidateNotNullOrEmpty]
    [Alias("User")]
    public string? UserName { get; set; }

    /// <summary>Private key files, tried in order.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(IdentityFileCompleter))]
    public string[]? IdentityFile { get; set; }

    /// <summary>
    /// The OpenSSH user certificate files. You do not need to list a certificate that is stored next to its private key as
    /// KEYFILE-cert.pub, because such a certificate is tried automatically.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[]? CertificateFile { get; set; }

    /// <summary>
    /// Logs in only with the configured identity files and SSH certificates, instead of trying every key in the SSH agent. Use this switch
    /// for hosts that disconnect after a few rejected keys.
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

    /// <summary>
    /// The fingerprint that the host key must have, in the format that ssh-keygen -lf prints (SHA256:…). This parameter sets the host key
    /// policy to Pinned.
    /// </summary>
    [Parameter, ValidatePattern("^SHA256:[A-Za-z0-9+/]{43}=?$")]
    public string? HostKeyFingerprint { get; set; }

    /// <summary>
    /// The time limit to connect and log in. Specify a duration such as 90s or 5m, or a number of seconds. If you omit this parameter, the
    /// limit is taken from the topology or else from the OpenSSH configuration file. If neither sets a limit, the limit is 30 seconds.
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
    /// Specifies how commands on the host get root privileges. With NonInteractive, commands use sudo -n. With Password, the sudo password
    /// is sent to sudo. With None, sudo is not used. With Auto, sudo is not used if the SSH user is root. For any other user, Auto uses
    /// sudo -n, but sends the sudo password if sudo requires a password and you specified one.
    /// </summary>
    [Parameter, PSDefaultValue(Help = "Auto")]
    public EtcdSudoMode? SudoMode { get; set; }

    /// <summary>
    /// The jump hosts to connect through, in order. Specify each jump host as [user@]host[:port] or as an object from New-EtcdSshTarget.
    /// For a direct connection, specify the word "none" or an empty list. If you omit this parameter, the jump hosts are taken from the
    /// topology or else from ProxyJump in the OpenSSH configuration file.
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
    /// The user name and password for the SSH login. The SSH keys are tried first, and the password is then tried once. The password is
    /// also used for sudo, unless you specify -SudoPassword.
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
    /// The OpenSSH configuration file to read for this host. Specify the word "none" to read no file. EtcdHa uses only the keywords in the
    /// file that control connecting and logging in. It runs no command from this file. ProxyCommand, Match exec and KnownHostsCommand work
    /// only in ~/.ssh/config, the system's ssh_config, and the files that they include.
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

    private string? Config()
        => "none".Equals(ConfigFile, StringComparison.OrdinalIgnoreCase) ? "none" : FilePaths.NewOrNull(this, ConfigFile);

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        foreach (string hostName in HostName)
        {
            this.Attempt(hostName, () =>
            {
                var named = new EtcdSshTarget(hostName);
                string? userName = SshParameters.UserName(UserName ?? named.User, Credential);
                SshNames.CheckHost(named.Host);
                SshNames.CheckUser(userName);
                WriteObject(new EtcdSshTarget(named.Host, Port ?? named.Port, userName)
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
