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

    /// <summary>The method that sent the password, "password" or "keyboard-interactive"; null if it has not been sent.</summary>
    public string? Used { get; private set; }

    public void Dispose()
    {
        _password.Dispose();
        _keyboard.Dispose();
        Array.Clear(_bytes);
        SecretText.Zero(_text);
    }

    // Keyboard-interactive sends the password only once, and only to a single prompt with hidden input.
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
            throw Error(EtcdError.SshPromptUnsupported, _host, SshErrors.Clause(string.Join(" ", questions.Select(q => q.Request))));
        }

        _isAnswered = true;
        question.Response = _text;
    }

    /// <summary>
    /// The password in reply to a prompt for another secret, such as a one-time code, would count as a failed login. English words are
    /// enough, because sshd's prompts are in English.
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
