using System.Security;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>
/// The secrets that were passed to a command, for targets without their own secrets. Jump hosts get the passphrase, but never a password.
/// </summary>
/// <param name="UserName">The user whom the password belongs to. This is the login name wherever the password is used.</param>
/// <param name="SudoPassword">The sudo password; null to use the login password.</param>
internal sealed record SshSecrets(string? UserName, SecureString? Password, SecureString? SudoPassword, SecureString? KeyPassphrase)
{
    public static SshSecrets None { get; } = new(null, null, null, null);
}
