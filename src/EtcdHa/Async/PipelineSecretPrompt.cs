using System.Security;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Async;

/// <summary>Asks for passphrases through the pipeline, one question at a time.</summary>
internal sealed class PipelineSecretPrompt(IPipeline pipeline) : ISshSecretPrompt
{
    /// <inheritdoc/>
    public Task<SecureString?> PromptForPassphraseAsync(string keyPath, bool isRepeated, CancellationToken cancellationToken) =>
        pipeline.PromptForSecretAsync(isRepeated ? $"Wrong passphrase. Passphrase of {keyPath}" : $"Passphrase of {keyPath}")
            .WaitAsync(cancellationToken);
}
