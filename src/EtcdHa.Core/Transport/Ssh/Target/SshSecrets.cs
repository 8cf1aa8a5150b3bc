using System.Security;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>
/// The secrets that were passed to a cmdlet. They apply to every host whose SSH target has none of its own. Jump hosts get only the key
/// passphrase.
/// </summary>
/// <param name="UserName">The user that came with the login password. It is the login name wherever that password is used.</param>
/// <param name="SudoPassword">Null to use the login password.</param>
internal sealed record SshSecrets(string? UserName, SecureString? Password, SecureString? SudoPassword, SecureString? KeyPassphrase)
{
    public static SshSecrets None { get; } = new(null, null, null, null);
}
