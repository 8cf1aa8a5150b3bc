using System.Security;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>What a command was given for targets that have none of their own. Jump hosts get the passphrase, never a password.</summary>
/// <param name="UserName">Whose password it is: the user to log in as wherever the password counts.</param>
/// <param name="SudoPassword">What sudo asks for; null: the login password.</param>
internal sealed record SshSecrets(string? UserName, SecureString? Password, SecureString? SudoPassword, SecureString? KeyPassphrase)
{
    public static SshSecrets None { get; } = new(null, null, null, null);
}
