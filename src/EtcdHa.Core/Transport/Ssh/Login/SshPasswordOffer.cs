using System.Security;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Transport.Ssh.Login;

internal enum SshPasswordState
{
    /// <summary>The login did not get to a password.</summary>
    Unused,

    /// <summary>The host would take a password, but there is none.</summary>
    Missing,

    /// <summary>The host would take a password, but another host has rejected this one.</summary>
    Withheld,

    /// <summary>The password was sent, and the host has not answered.</summary>
    Sent,

    /// <summary>The host may still require another method.</summary>
    Accepted,

    /// <summary>Also if the host went on to ask for something that EtcdHa cannot give, because that may count as a failure too.</summary>
    Rejected,
}

/// <summary>The password that a login may use, and what became of it.</summary>
/// <param name="password">Null if there is none.</param>
internal sealed class SshPasswordOffer(SecureString? password, PasswordTrial trial)
{
    public SecureString? Password => password;

    public PasswordTrial Trial => trial;

    public SshPasswordState State { get; set; }
}
