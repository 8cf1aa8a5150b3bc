using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Validates SSH host and user names. They are written to known_hosts, and ssh_config expands them in paths and in ProxyJump (%h, %r).
/// </summary>
internal static partial class SshNames
{
    /// <summary>Validates the names of a target and of its jump hosts.</summary>
    /// <exception cref="EtcdTopologyException"><c>SshHostNameInvalid</c>, <c>SshUserNameInvalid</c>.</exception>
    public static void Check(EtcdSshOptions ssh)
    {
        if (ssh is EtcdSshTarget target)
        {
            CheckHost(target.Host);
        }

        CheckUser(ssh.User);
        foreach (EtcdSshTarget hop in ssh.JumpHost ?? [])
        {
            Check(hop);
        }
    }

    /// <exception cref="EtcdTopologyException"><c>SshHostNameInvalid</c>.</exception>
    public static void CheckHost(string host)
    {
        bool isAddress = IpLiteral.TryParse(Zone().Replace(host, ""), out _);
        if (!isAddress && !HostName().IsMatch(host))
        {
            throw new EtcdTopologyException(EtcdError.SshHostNameInvalid, host);
        }
    }

    /// <summary>Null is valid, because a user name is optional.</summary>
    /// <exception cref="EtcdTopologyException"><c>SshUserNameInvalid</c>.</exception>
    public static void CheckUser(string? user)
    {
        if (user is null)
        {
            return;
        }

        bool hasOptionOrParentFolder = user.Contains(" -", StringComparison.Ordinal) || user.Contains("..", StringComparison.Ordinal);
        if (hasOptionOrParentFolder || !UserName().IsMatch(user))
        {
            throw new EtcdTopologyException(EtcdError.SshUserNameInvalid, user);
        }
    }

    // Unlike a DNS name, an alias in ssh_config may have underscores.
    [GeneratedRegex(@"\A[A-Za-z0-9_][A-Za-z0-9_.-]{0,253}\z", RegexOptions.CultureInvariant)]
    private static partial Regex HostName();

    // The interface of a link-local address, as in fe80::1%eth0.
    [GeneratedRegex(@"%[A-Za-z0-9_.-]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex Zone();

    // Active Directory has names such as CORP\jdoe, John O'Neil and HOST01$. SSH gateways use the signs @#%:+= as separators.
    [GeneratedRegex(@"\A[\p{L}\p{N}_][\p{L}\p{M}\p{N}_.\\' @#%:+=-]{0,254}\$?\z", RegexOptions.CultureInvariant)]
    private static partial Regex UserName();
}
