using System.Net.Sockets;
using System.Security;
using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Messages.Transport;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// The SSH methods "password" and "keyboard-interactive". A wrong password is sent by only one of them, because each would count as a
/// failure toward an account lockout. Without a password, they find out whether the host would take one.
/// </summary>
internal sealed partial class SshPasswordLogin : IDisposable
{
    private readonly string _host;
    private readonly SshPasswordOffer _offer;
    private readonly CancellationToken _cancellationToken;
    private readonly byte[] _bytes;
    private readonly string? _text;
    private readonly Password _password;
    private readonly Keyboard _keyboard;
    private string? _answered;

    public SshPasswordLogin(ResolvedSshTarget target, SshPasswordOffer offer, CancellationToken cancellationToken)
    {
        _host = target.ToString();
        _offer = offer;
        _offer.State = SshPasswordState.Unused;
        _cancellationToken = cancellationToken;
        _bytes = offer.Password is null ? [] : SecretText.Utf8(offer.Password);
        _text = offer.Password is null ? null : SecretText.Copy(offer.Password);
        _password = new Password(this, target.UserName, _bytes);
        _password.PasswordExpired += (_, _) => throw new EtcdSshAuthenticationException(EtcdError.SshPasswordExpired, _host);
        _keyboard = new Keyboard(this, target.UserName);
        _keyboard.AuthenticationPrompt += (_, e) => Answer([.. e.Prompts]);
    }

    public AuthenticationMethod[] Methods => [_password, _keyboard];

    public SshPasswordState State => _offer.State;

    /// <summary>Null unless the host has accepted the password.</summary>
    public SecureString? Accepted => State == SshPasswordState.Accepted ? _offer.Password : null;

    /// <summary>The method that sent the password, "password" or "keyboard-interactive"; null if it has not been sent.</summary>
    public string? Used { get; private set; }

    /// <summary>The host whose rejection has kept the password from being sent; null if there is none.</summary>
    public string? RejectedBy { get; private set; }

    /// <summary>The host's own text of a question that EtcdHa cannot answer; null if there was none.</summary>
    public string? UnsupportedPrompt { get; private set; }

    public void Dispose()
    {
        _password.Dispose();
        _keyboard.Dispose();
        Array.Clear(_bytes);
        SecretText.Zero(_text ?? "");
    }

    /// <summary>
    /// The password in reply to a prompt for another secret, such as a one-time code, would count as a failed login. English words are
    /// enough, because sshd's prompts are in English.
    /// </summary>
    internal static bool IsPasswordPrompt(string question)
    {
        string words = UserAtHost().Replace(question, "");
        return words.Contains("password", StringComparison.OrdinalIgnoreCase) && !OtherSecret().IsMatch(words);
    }

    [GeneratedRegex(@"\S+@\S+")]
    private static partial Regex UserAtHost();

    [GeneratedRegex(
        @"\b(one[- ]?time|[th]?otp|oath|s/key|yubikey|pin|(pass|token)?code|token|2fa|mfa|factor|new)\b", RegexOptions.IgnoreCase)]
    private static partial Regex OtherSecret();

    // Runs on the connection attempt's dedicated thread, so it may block.
    private AuthenticationResult Run(Func<AuthenticationResult> method)
    {
        if (State is SshPasswordState.Rejected or SshPasswordState.Withheld)
        {
            return AuthenticationResult.Failure;
        }

        using IDisposable? turn = _text is null ? null : _offer.Trial.TakeTurnAsync(_cancellationToken).GetAwaiter().GetResult();
        try
        {
            AuthenticationResult result = method();
            RecordAnswer(isAccepted: result != AuthenticationResult.Failure);
            return result;
        }
        catch (Exception e) when (!IsConnectionFault(e))
        {
            RecordAnswer(isAccepted: false);
            throw;
        }
    }

    private static bool IsConnectionFault(Exception error) => error is SshOperationTimeoutException or SocketException
        or SshConnectionException { DisconnectReason: DisconnectReason.ConnectionLost };

    private void RecordAnswer(bool isAccepted)
    {
        if (State != SshPasswordState.Sent)
        {
            return;
        }

        if (isAccepted)
        {
            _offer.State = SshPasswordState.Accepted;
            _offer.Trial.Accept();
        }
        else
        {
            _offer.State = SshPasswordState.Rejected;
            _offer.Trial.Reject(_host);
        }
    }

    private bool MaySend(string method)
    {
        if (_text is null)
        {
            _offer.State = SshPasswordState.Missing;
            return false;
        }

        RejectedBy = _offer.Trial.RejectionFor(_host);
        if (RejectedBy is not null)
        {
            _offer.State = SshPasswordState.Withheld;
            return false;
        }

        _offer.State = SshPasswordState.Sent;
        Used = method;
        return true;
    }

    // The password is sent only once, and only to a single prompt with hidden input. An exception ends the login without an answer,
    // because an empty answer would count as a failure.
    private void Answer(AuthenticationPrompt[] questions)
    {
        if (questions.Length == 0)
        {
            return;
        }

        // A PAM stack with several modules repeats its question after a wrong password.
        string text = string.Join(" ", questions.Select(question => question.Request));
        if (text == _answered)
        {
            throw Unanswered();
        }

        if (_answered is not null || questions.Length > 1 || questions[0].IsEchoed || !IsPasswordPrompt(text))
        {
            UnsupportedPrompt = text;
            throw Unanswered();
        }

        if (!MaySend(_keyboard.Name))
        {
            throw Unanswered();
        }

        _answered = text;
        questions[0].Response = _text;
    }

    private static SshAuthenticationException Unanswered() => new("Permission denied (keyboard-interactive).");

    private sealed class Password(SshPasswordLogin login, string userName, byte[] password)
        : PasswordAuthenticationMethod(userName, password)
    {
        public override AuthenticationResult Authenticate(Session session)
            => login.Run(() => login.MaySend(Name) ? base.Authenticate(session) : AuthenticationResult.Failure);
    }

    private sealed class Keyboard(SshPasswordLogin login, string userName) : KeyboardInteractiveAuthenticationMethod(userName)
    {
        public override AuthenticationResult Authenticate(Session session) => login.Run(() => base.Authenticate(session));
    }
}
