using System.Security;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>Asks the user for secrets. Implemented where there is a user to ask.</summary>
internal interface ISshSecretPrompt
{
    /// <param name="isRepeated">True: the passphrase given before was wrong.</param>
    /// <returns>The passphrase, which the caller disposes; empty or null when there is none, or nobody to ask.</returns>
    Task<SecureString?> AskPassphraseAsync(string keyPath, bool isRepeated, CancellationToken cancellationToken);
}
