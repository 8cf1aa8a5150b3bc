using System.Security;

namespace EtcdHa.Core.Transport.Ssh.Connections;

internal interface ISshSecretPrompt
{
    /// <param name="isRepeated">Whether the previous passphrase was wrong.</param>
    /// <returns>The passphrase, which the caller disposes of; empty or null if none was entered or prompting is not possible.</returns>
    Task<SecureString?> PromptForPassphraseAsync(string keyPath, bool isRepeated, CancellationToken cancellationToken);

    /// <param name="question">The prompt, without a trailing colon. It has no text from the host.</param>
    /// <returns>The password; empty if none was entered; null if prompting is not possible.</returns>
    Task<SecureString?> PromptForPasswordAsync(string question, CancellationToken cancellationToken);
}
