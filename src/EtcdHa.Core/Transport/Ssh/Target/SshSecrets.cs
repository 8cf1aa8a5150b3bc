using System.Security;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>
/// The SSH login password, the sudo password and the SSH key passphrase that were passed to a cmdlet. These secrets apply to every host
/// whose SSH target has no secrets of its own. For jump hosts, only the key passphrase is used.
/// </summary>
/// <param name="UserName">The user name that was passed with the login password. On every host that uses this password, EtcdHa logs in as
/// this user.</param>
/// <param name="SudoPassword">The sudo password; null to use the login password.</param>
internal sealed record SshSecrets(string? UserName, SecureString? Password, SecureString? SudoPassword, SecureString? KeyPassphrase)
{
    public static SshSecrets None { get; } = new(null, null, null, null);
}
