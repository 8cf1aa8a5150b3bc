using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>Distinguishes the ssh_config keywords that EtcdHa does not use from misspelled ones, which would change the login.</summary>
internal sealed class UnusedKeywords
{
    // From readconf.c of OpenSSH 10, including obsolete keywords, and those that Apple, Debian and Red Hat have added.
    private const string OfOpenSsh = """
        AddKeysToAgent AddressFamily AFSTokenPassing AppleMultipath BindAddress BindInterface CanonicalDomains CanonicalizeFallbackLocal
        CanonicalizeHostname CanonicalizeMaxDots CanonicalizePermittedCNAMEs CASignatureAlgorithms ChannelTimeout CheckHostIP Cipher
        Ciphers ClearAllForwardings Compression CompressionLevel ConnectionAttempts ControlMaster ControlPath ControlPersist
        DSAAuthentication DynamicForward EnableEscapeCommandline EnableSSHKeysign EscapeChar ExitOnForwardFailure FallBackToRsh
        FingerprintHash ForkAfterAuthentication ForwardAgent ForwardX11 ForwardX11Timeout ForwardX11Trusted GatewayPorts
        GlobalKnownHostsFile2 GSSAPI* HostbasedAcceptedAlgorithms HostbasedAuthentication HostbasedKeyTypes HostKeyAlgorithms
        IdentityFile2 IgnoreUnknown IPQoS KbdInteractiveDevices KeepAlive Kerberos* KexAlgorithms LocalCommand LocalForward LogLevel
        LogVerbose MACs NoHostAuthenticationForLocalhost NumberOfPasswordPrompts ObscureKeystrokeTiming PermitLocalCommand
        PermitRemoteOpen Protocol ProtocolKeepAlives PubkeyAcceptedAlgorithms PubkeyAcceptedKeyTypes RefuseConnection RekeyLimit
        RemoteCommand RemoteForward RequestTTY RequiredRSASize RhostsAuthentication RhostsRSAAuthentication RSAAuthentication RSAMinSize
        SecurityKeyProvider SendEnv ServerAliveCountMax SessionType SetEnv SetupTimeOut SkeyAuthentication SmartcardDevice StdinNull
        StreamLocalBindMask StreamLocalBindUnlink SyslogFacility TCPKeepAlive TISAuthentication Tunnel TunnelDevice UpdateHostKeys
        UseBlacklistedKeys UseKeychain UsePrivilegedPort UserKnownHostsFile2 UseRoaming UseRsh VerifyHostKeyDNS VersionAddendum
        VisualHostKey WarnWeakCrypto XAuthLocation
        """;

    private readonly List<string> _ignored = [];

    private static string[] Known { get; } = OfOpenSsh.ToLowerInvariant().Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Takes the lines whose keyword is not a <see cref="SshConfigKeyword"/>, in the order of the files.</summary>
    /// <param name="applies">Whether the line's block applies to the host.</param>
    /// <exception cref="FormatException">OpenSSH has no such keyword, and the mistake can affect the host.</exception>
    public void Check(SshConfigLine line, bool applies)
    {
        if (line.Keyword == "ignoreunknown")
        {
            _ignored.AddRange(line.Arguments.SelectMany(list => list.ToLowerInvariant().Split(',')));
        }

        if (SshPattern.MatchesAny(Known, line.Keyword) || SshPattern.MatchesAny(_ignored, line.Keyword))
        {
            return;
        }

        // A misspelled Host line leaves its settings in the block before it.
        string? nearest = FieldNames.Nearest(line.Keyword, ["Host", "Match", "Include", .. SshConfigKeyword.Names]);
        if (applies || nearest is "Host" or "Match")
        {
            string hint = nearest is null ? "" : $" (the nearest is {nearest})";
            throw new FormatException(
                $"OpenSSH has no keyword '{TerminalText.Line(line.Keyword)}'{hint}. If your ssh has it, list it after IgnoreUnknown "
                + "at the top of the file");
        }
    }
}
