using System.Collections.Concurrent;
using System.Security;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// Caches the identity files of one command, so that each file is read and unlocked only once. Passphrases are not stored.
/// </summary>
internal sealed class SshKeyRing(ISshSecretPrompt? prompt)
{
    // The default of NumberOfPasswordPrompts in ssh_config(5).
    private const int MaximumPrompts = 3;

    private readonly ConcurrentDictionary<(string Path, SecureString? Passphrase), Entry> _entries = new();

    /// <summary>Also decrypts an encrypted key if a passphrase was given.</summary>
    public Task<SshIdentityFile> ReadAsync(string path, SecureString? passphrase, CancellationToken cancellationToken) =>
        UseAsync(path, passphrase, file =>
        {
            file ??= SshKeyFiles.Read(path);
            bool isLocked = file.IsEncrypted && file.Problem is null && !file.CanSign;
            if (!isLocked)
            {
                return Task.FromResult(file);
            }

            if (passphrase is not null)
            {
                return Task.FromResult(SshKeyFiles.Decrypt(path, passphrase));
            }

            return Task.FromResult(prompt is null ? Refused(file) : file);
        }, cancellationToken);

    /// <summary>Prompts for the passphrase and decrypts the key. Later calls for the same file do not prompt again.</summary>
    /// <returns>The key file. If it could not be decrypted, its Problem is <c>SshPassphraseIncorrect</c> or
    /// <c>SshIdentityFileEncrypted</c>.</returns>
    public Task<SshIdentityFile> UnlockAsync(string path, SecureString? passphrase, CancellationToken cancellationToken) =>
        UseAsync(path, passphrase, file => file is { CanSign: false, Problem: null }
            ? PromptAsync(file, cancellationToken)
            : Task.FromResult(file!), cancellationToken);

    private async Task<SshIdentityFile> PromptAsync(SshIdentityFile file, CancellationToken cancellationToken)
    {
        SshIdentityFile last = file;
        for (int question = 0; question < MaximumPrompts; question++)
        {
            using SecureString? answer = prompt is null
                ? null
                : await prompt.PromptForPassphraseAsync(file.Path, isRepeated: question > 0, cancellationToken);
            if (answer is null or { Length: 0 })
            {
                return Refused(last);
            }

            last = SshKeyFiles.Decrypt(file.Path, answer);
            if (last.CanSign)
            {
                return last;
            }
        }

        return last;
    }

    private async Task<SshIdentityFile> UseAsync(
        string path, SecureString? passphrase, Func<SshIdentityFile?, Task<SshIdentityFile>> change, CancellationToken cancellationToken)
    {
        Entry entry = _entries.GetOrAdd((path, passphrase), _ => new Entry());
        await entry.Turn.WaitAsync(cancellationToken);
        try
        {
            SshIdentityFile file = await change(entry.File);
            entry.File = file;
            return file;
        }
        finally
        {
            entry.Turn.Release();
        }
    }

    private static SshIdentityFile Refused(SshIdentityFile file) => new(file.Path, file.PublicKey)
    {
        IsEncrypted = true,
        Problem = file.Problem ?? new EtcdSshAuthenticationException(EtcdError.SshIdentityFileEncrypted, file.Path) { Subject = file.Path },
    };

    private sealed class Entry
    {
        // Needs no disposal, because its AvailableWaitHandle is never used.
        public SemaphoreSlim Turn { get; } = new(1);

        public SshIdentityFile? File { get; set; }
    }
}
