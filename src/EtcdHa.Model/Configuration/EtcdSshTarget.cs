using System.Globalization;
using System.Security;

namespace EtcdHa;

/// <summary>
/// The address and settings for connecting to a host over SSH. The object is immutable. PowerShell converts a string of the form
/// <c>[user@]host[:port]</c> to this type. Write an IPv6 address with a port as <c>user@[fd00::6]:22</c>. A property that is null takes its
/// value from the topology's SSH settings, then from <c>~/.ssh/config</c>, then from OpenSSH's defaults.
/// </summary>
public sealed record EtcdSshTarget : EtcdSshOptions
{
    /// <summary>The SSH port that is used if no port is specified.</summary>
    public const int DefaultPort = 22;

    /// <summary>Creates an SSH target for a host.</summary>
    /// <param name="hostName">The host's IPv4 address, IPv6 address or DNS name.</param>
    /// <param name="port">The TCP port, 1 to 65535. If null, the port is taken from the topology or else from ssh_config. If neither sets a
    /// port, port 22 is used.</param>
    /// <param name="userName">The user to log in as. If null, the user is taken from the topology or else from ssh_config. If neither sets
    /// a user, the name of the current local user is used.</param>
    public EtcdSshTarget(string hostName, int? port, string? userName)
    {
        Host = hostName;
        Port = port;
        User = userName;
    }

    /// <summary>Parses <c>[user@]host[:port]</c>.</summary>
    /// <param name="target">The text.</param>
    /// <exception cref="EtcdTopologyException"><c>SshTargetInvalid</c>: the text is not of this form.</exception>
    public EtcdSshTarget(string target)
    {
        ArgumentNullException.ThrowIfNull(target);
        string rest = target.Trim();
        int at = rest.LastIndexOf('@');
        if (at >= 0)
        {
            User = rest[..at];
            rest = rest[(at + 1)..];
        }

        (string host, string? port) = SplitPort(rest);
        int number = DefaultPort;
        bool portValid = port is null
            || (int.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number is >= 1 and <= 65535);
        bool hostValid = host.Length > 0 && !host.Any(c => char.IsWhiteSpace(c) || c is '/' or '\'' or ',');
        if (!hostValid || !portValid || User?.Length == 0)
        {
            throw new EtcdTopologyException(EtcdError.SshTargetInvalid, target);
        }

        Host = host;
        Port = port is null ? null : number;
    }

    /// <summary>An IPv4 or IPv6 address (without brackets), a DNS name, or a host alias from <c>~/.ssh/config</c>.</summary>
    public string Host { get; init; }

    /// <summary>
    /// The host key fingerprint for <see cref="EtcdHostKeyPolicy.Pinned"/>: <c>SHA256:…</c>, as <c>ssh-keygen -lf</c> prints it.
    /// </summary>
    public string? HostKeyFingerprint { get; init; }

    /// <summary>
    /// The login password of <see cref="EtcdSshOptions.User"/>; null to skip password authentication. The password is kept in memory
    /// and never written to a topology file.
    /// </summary>
    public SecureString? Password { get; init; }

    /// <summary>The sudo password; null to use <see cref="Password"/>. Kept in memory only.</summary>
    public SecureString? SudoPassword { get; init; }

    /// <summary>The passphrase of encrypted identity files; null to prompt when needed. Kept in memory only.</summary>
    public SecureString? KeyPassphrase { get; init; }

    /// <summary>
    /// The OpenSSH configuration file for this host, or <c>none</c> to read no file. If null, <c>~/.ssh/config</c> is read, then the
    /// system-wide file.
    /// </summary>
    public string? ConfigFile { get; init; }

    /// <summary>Returns <c>[user@]host[:port]</c>. The port is included only if it was specified.</summary>
    public override string ToString()
    {
        string user = User is null ? "" : User + "@";
        string host = Host.Contains(':', StringComparison.Ordinal) && Port is not null ? $"[{Host}]" : Host;
        return Port is null ? user + host : string.Create(CultureInfo.InvariantCulture, $"{user}{host}:{Port}");
    }

    private static (string Host, string? Port) SplitPort(string text)
    {
        if (text.StartsWith('['))
        {
            int close = text.IndexOf(']', StringComparison.Ordinal);
            if (close < 0)
            {
                return ("", null);
            }

            string after = text[(close + 1)..];
            return after.Length == 0 ? (text[1..close], null)
                : after[0] == ':' ? (text[1..close], after[1..])
                : ("", null);
        }

        int colon = text.IndexOf(':', StringComparison.Ordinal);
        bool isIPv6 = colon >= 0 && text.IndexOf(':', colon + 1) >= 0;
        return colon < 0 || isIPv6 ? (text, null) : (text[..colon], text[(colon + 1)..]);
    }
}
