using System.Security;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>Prompts the user for secrets. Implemented by callers that can interact with a user.</summary>
internal interface ISshSecretPrompt
{
    /// <summary>Asks the user for the passphrase of an SSH private key.</summary>
    /// <param name="isRepeated">Whether the user is being asked again because the previous passphrase was wrong.</param>
    /// <returns>The passphrase, which the caller disposes of; empty or null if none was entered or prompting is not possible.</returns>
    Task<SecureString?> PromptForPassphraseAsync(string keyPath, bool isRepeated, CancellationToken cancellationToken);
}
