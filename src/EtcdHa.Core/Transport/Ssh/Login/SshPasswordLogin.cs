using System.Security;
using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;
using Renci.SshNet.Common;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// Logs in with a password. Uses either the SSH method "password" or "keyboard-interactive", whichever the host accepts, but never both.
/// Trying both would count as two failures toward an account lockout.
/// </summary>
internal sealed partial class SshPasswordLogin : IDisposable
{
    private readonly string _host;
    private readonly byte[] _bytes;
    private readonly string _text;
    private readonly Password _password;
    private readonly Keyboard _keyboard;

    public SshPasswordLogin(ResolvedSshTarget target, SecureString password)
    {
        _host = target.ToString();
        _bytes = SecretText.Utf8(password);
        _text = SecretText.Copy(password);
        _password = new Password(this, target.UserName, _bytes);
        _password.PasswordExpired += (_, _) => throw Error(EtcdError.SshPasswordExpired, _host);
        _keyboard = new Keyboard(this, target.UserName);
        _keyboard.AuthenticationPrompt += (_, e) => Answer(e);
    }

    public AuthenticationMethod[] Methods => [_password, _keyboard];

    /// <summary>
    /// The SSH authentication method ("password" or "keyboard-interactive") that the password was sent with; null if it has not been sent
    /// yet.
    /// </summary>
    public string? Used { get; private set; }

    public void Dispose()
    {
        _password.Dispose();
        _keyboard.Dispose();
        Array.Clear(_bytes);
        SecretText.Zero(_text);
    }

    // Whether the SSH password has already been sent in response to a keyboard-interactive prompt. The password is sent only once, and only
    // if the server shows a single prompt with hidden input.
    private bool _isAnswered;

    private void Answer(AuthenticationPromptEventArgs e)
    {
        AuthenticationPrompt[] questions = [.. e.Prompts];
        if (questions.Length == 0)
        {
            return;
        }

        if (_isAnswered || questions is not [{ IsEchoed: false } question] || !IsPasswordPrompt(question.Request))
        {
            throw Error(EtcdError.SshPromptUnsupported, _host, SshErrors.Sanitize(string.Join(" ", questions.Select(q => q.Request))));
        }

        _isAnswered = true;
        question.Response = _text;
    }

    /// <summary>
    /// Checks whether an SSH login prompt asks for the account password rather than another secret, such as a one-time code. If EtcdHa sent
    /// the password in reply to a prompt for another secret, the host would count a failed login. The check looks only for English words,
    /// because sshd's prompts are in English.
    /// </summary>
    internal static bool IsPasswordPrompt(string question)
        => question.Contains("password", StringComparison.OrdinalIgnoreCase) && !OtherSecret().IsMatch(question);

    [GeneratedRegex(@"\b(one[- ]?time|otp|code|token|new)\b", RegexOptions.IgnoreCase)]
    private static partial Regex OtherSecret();

    private bool Claim(string method)
    {
        bool isFirst = Used is null || Used == method;
        Used ??= method;
        return isFirst;
    }

    private static EtcdSshAuthenticationException Error(EtcdError id, params object?[] arguments)
        => new(id, arguments) { Subject = arguments[0] };

    private sealed class Password(SshPasswordLogin login, string userName, byte[] password)
        : PasswordAuthenticationMethod(userName, password)
    {
        public override AuthenticationResult Authenticate(Session session)
            => login.Claim(Name) ? base.Authenticate(session) : AuthenticationResult.Failure;
    }

    private sealed class Keyboard(SshPasswordLogin login, string userName) : KeyboardInteractiveAuthenticationMethod(userName)
    {
        public override AuthenticationResult Authenticate(Session session)
            => login.Claim(Name) ? base.Authenticate(session) : AuthenticationResult.Failure;
    }
}
