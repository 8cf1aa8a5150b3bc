using System.Collections.Concurrent;
using System.Security;
using System.Security.Cryptography;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// The passwords of one pipeline. It decides which password a host gets, and prompts for one if a login needs it. The first typed password
/// that a host accepts is also used for the other hosts with that user, except for jump hosts and the hosts of <see cref="KeepApart"/>.
/// </summary>
internal sealed class SshPasswords
{
    // One less than the failures after which pam_faillock locks an account by default.
    private const int MaximumPrompts = 2;

    private readonly byte[] _hashKey = RandomNumberGenerator.GetBytes(32);
    private readonly ConcurrentDictionary<(string UserName, string Hash), PasswordTrial> _trials = new();
    private readonly ConcurrentDictionary<(string UserName, string? OnlyHost), Account> _accounts = new();
    private readonly ConcurrentDictionary<string, bool> _apart = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentDictionary<string, SecureString> _typed = new();
    private readonly ConcurrentDictionary<ResolvedSshTarget, EtcdSshException> _failures = new(SshTargetComparer.Instance);

    public delegate Task<ISshTransport> Connect(SshPasswordOffer offer);

    /// <summary>Whether the operator has typed a password that further hosts would get.</summary>
    public bool HasSharedPassword => _accounts.Any(account => account.Key.OnlyHost is null && account.Value.Password is not null);

    /// <summary>From now on, this host gets only a password that the operator types for it.</summary>
    /// <param name="name">The <see cref="EtcdSshTarget.Host"/> of a host that the operator has not chosen.</param>
    public void KeepApart(string name) => _apart[IpLiteral.Canonical(name)] = true;

    /// <summary>Equal passwords have the same trial, also if they are different objects.</summary>
    public PasswordTrial TrialOf(string userName, SecureString password)
    {
        byte[] bytes = SecretText.Utf8(password);
        string hash = Convert.ToHexString(HMACSHA256.HashData(_hashKey, bytes));
        Array.Clear(bytes);
        return _trials.GetOrAdd((userName, hash), _ => new PasswordTrial());
    }

    /// <summary>Logs in with the keys and any known password. Prompts only if the host would then still take a password.</summary>
    /// <param name="prompt">Null if the operator cannot be prompted.</param>
    /// <exception cref="EtcdSshException">The error of the last attempt. After a wrong password, later calls throw it without
    /// connecting.</exception>
    public async Task<ISshTransport> LogInAsync(
        ResolvedSshTarget target, Connect connect, ISshSecretPrompt? prompt, CancellationToken cancellationToken)
    {
        if (_failures.TryGetValue(target, out EtcdSshException? earlier))
        {
            throw earlier;
        }

        if (target.Password is not null || !target.Methods.AllowsPrompt)
        {
            PasswordTrial trial = target.Password is null ? new() : TrialOf(target.UserName, target.Password);
            Attempt only = await TryAsync(connect, new(target.Password, trial));
            return only.Transport ?? throw Failure(target, only);
        }

        bool isApart = target.IsJumpHost || IsKeptApart(target);
        Account account = _accounts.GetOrAdd((target.UserName, isApart ? KeyOf(target) : null), _ => new Account());
        SecureString? known = _typed.GetValueOrDefault(KeyOf(target)) ?? account.Password;
        Attempt attempt = await TryTypedAsync(target, connect, account, known);
        while (attempt.Transport is null)
        {
            // The turn lasts until the host that the prompt names has tried the answer.
            await account.Turn.WaitAsync(cancellationToken);
            try
            {
                if (account.Password is null || ReferenceEquals(account.Password, attempt.Offer.Password))
                {
                    return await PromptAsync(target, connect, account, attempt, prompt, cancellationToken);
                }
            }
            finally
            {
                account.Turn.Release();
            }

            attempt = await TryTypedAsync(target, connect, account, account.Password);
        }

        return attempt.Transport;
    }

    private async Task<ISshTransport> PromptAsync(
        ResolvedSshTarget target, Connect connect, Account account, Attempt attempt, ISshSecretPrompt? prompt,
        CancellationToken cancellationToken)
    {
        for (int prompts = 0; prompts < MaximumPrompts && attempt.NeedsPassword && account.MayPrompt; prompts++)
        {
            SecureString? typed = prompt is null
                ? null
                : await prompt.PromptForPasswordAsync(Question(target, account, attempt), cancellationToken);
            if (typed is null)
            {
                break;
            }

            if (typed.Length == 0)
            {
                // After a rejection, an empty answer skips only this host, which may be the one that is broken.
                account.IsDeclined = attempt.Offer.Password is null && account.Password is null;
                _failures[target] = attempt.Error!;
                break;
            }

            _typed[KeyOf(target)] = typed;
            attempt = await TryTypedAsync(target, connect, account, typed);
            if (attempt.Transport is not null)
            {
                return attempt.Transport;
            }

            _typed.TryRemove(KeyOf(target), out _);
            account.Rejections++;
            account.RejectedBy = target.ToString();
            account.IsDeclined = !attempt.NeedsPassword && account.Password is null;
        }

        if (attempt.Offer.Password is null && !account.MayPrompt && account.RejectedBy is { } other)
        {
            var withheld = new EtcdSshAuthenticationException(attempt.Error, EtcdError.SshPasswordWithheld, target.ToString(), other);
            _failures[target] = withheld;
            throw withheld;
        }

        throw Failure(target, attempt);
    }

    private string Question(ResolvedSshTarget target, Account account, Attempt last)
    {
        string start = last.Offer.Password is null ? "SSH password" : "The password was rejected. SSH password";
        if (target.IsJumpHost)
        {
            return $"{start} of the jump host {target}";
        }

        if (IsKeptApart(target))
        {
            return $"{start} of {target}, which another host has named (leave empty unless the host is yours)";
        }

        return account.Password is null ? $"{start} of {target} (also for the other hosts with this user)" : $"{start} of {target}";
    }

    private static string KeyOf(ResolvedSshTarget target) => $"{target.Name} {target.ToPath()}";

    private bool IsKeptApart(ResolvedSshTarget target) => _apart.ContainsKey(IpLiteral.Canonical(target.Name));

    // A typed password needs no trial: it was typed for this host, or another host has accepted it.
    private async Task<Attempt> TryTypedAsync(ResolvedSshTarget target, Connect connect, Account account, SecureString? password)
    {
        SshPasswordOffer offer = new(password, new PasswordTrial());
        try
        {
            return await TryAsync(connect, offer);
        }
        finally
        {
            if (password is not null && offer.State == SshPasswordState.Accepted)
            {
                account.Password ??= password;
                TrialOf(target.UserName, password).Accept();
            }
        }
    }

    private static async Task<Attempt> TryAsync(Connect connect, SshPasswordOffer offer)
    {
        try
        {
            return new Attempt(offer, await connect(offer), null);
        }
        catch (EtcdSshAuthenticationException e) when (offer.State is not (SshPasswordState.Unused or SshPasswordState.Accepted))
        {
            return new Attempt(offer, null, e);
        }
    }

    // Another attempt with the same password could lock the account.
    private EtcdSshException Failure(ResolvedSshTarget target, Attempt attempt)
    {
        if (attempt.Offer.Password is not null)
        {
            _failures[target] = attempt.Error!;
        }

        return attempt.Error!;
    }

    /// <summary>A login that has succeeded, or has failed for lack of the correct password.</summary>
    private sealed record Attempt(SshPasswordOffer Offer, ISshTransport? Transport, EtcdSshException? Error)
    {
        /// <summary>Whether another password could help. It could not if the host also wants a one-time code, for example.</summary>
        public bool NeedsPassword => Offer.State == SshPasswordState.Missing || Error?.Id == EtcdError.SshPasswordRejected;
    }

    /// <summary>A user on the hosts that share typed passwords.</summary>
    private sealed class Account
    {
        // Needs no disposal, because its AvailableWaitHandle is never used.
        public SemaphoreSlim Turn { get; } = new(1);

        /// <summary>The first typed password that a host has accepted.</summary>
        public SecureString? Password { get; set; }

        public int Rejections { get; set; }

        public string? RejectedBy { get; set; }

        public bool IsDeclined { get; set; }

        public bool MayPrompt => !IsDeclined && (Password is not null || Rejections < MaximumPrompts);
    }
}
