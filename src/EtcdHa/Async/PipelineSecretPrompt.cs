using System.Security;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Async;

/// <summary>Prompts the PowerShell user for SSH passwords and key passphrases. Only one prompt is shown at a time.</summary>
internal sealed class PipelineSecretPrompt(IPipeline pipeline) : ISshSecretPrompt
{
    public Task<SecureString?> PromptForPassphraseAsync(string keyPath, bool isRepeated, CancellationToken cancellationToken) =>
        pipeline.PromptForSecretAsync(isRepeated ? $"Wrong passphrase. Passphrase of {keyPath}" : $"Passphrase of {keyPath}")
            .WaitAsync(cancellationToken);

    public Task<SecureString?> PromptForPasswordAsync(string question, CancellationToken cancellationToken) =>
        pipeline.PromptForSecretAsync(question).WaitAsync(cancellationToken);
}
