using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>Chooses the error and the advice for a refused login, from the methods that the host offers and from what was tried.</summary>
/// <param name="offered">The methods with which the login could have continued, as the host named them.</param>
internal sealed class SshLoginRefusal(Exception cause, ResolvedSshTarget target, SshLogin login, string offered)
{
    private readonly string[] _offered = offered.Split(',', StringSplitOptions.TrimEntries);

    private string Host => target.ToString();

    private string Tried => SshErrors.List(login.Tried);

    private string Skipped => SshErrors.Skipped(login);

    private bool LacksPassword => login.Password.State == SshPasswordState.Missing;

    public EtcdSshAuthenticationException ToError()
    {
        SshPasswordLogin password = login.Password;
        if (password.RejectedBy is { } other)
        {
            return new(cause, EtcdError.SshPasswordWithheld, Host, other);
        }

        if (password.UnsupportedPrompt is { } prompt && !LacksPassword)
        {
            return new(cause, EtcdError.SshPromptUnsupported, Host, SshErrors.Clause(prompt), Tried, Skipped);
        }

        if (password.State == SshPasswordState.Rejected)
        {
            return new(cause, EtcdError.SshPasswordRejected, Host, Tried, offered, Skipped);
        }

        if (!_offered.Any(SshLoginMethods.All.Allows))
        {
            return new(cause, EtcdError.SshLoginMethodUnsupported, Host, offered);
        }

        if (!_offered.Any(target.Methods.Allows))
        {
            return new(cause, EtcdError.SshLoginMethodDisabled, Host, offered);
        }

        bool takesKey = target.Methods.PublicKey && _offered.Contains(SshLoginMethods.PublicKeyName) && !login.IsKeyAccepted;
        if (takesKey)
        {
            return KeyError();
        }

        return LacksPassword ? PasswordError() : new(cause, EtcdError.SshLoginIncomplete, Host, Tried, offered, Skipped);
    }

    private EtcdSshAuthenticationException PasswordError()
    {
        string when = login.IsKeyAccepted ? "has accepted the key, but also requires" : "requires";
        return target.IsJumpHost
            ? new(cause, EtcdError.SshJumpPasswordRequired, Host, when, target.Name)
            : new(cause, EtcdError.SshPasswordRequired, Host, when);
    }

    private EtcdSshAuthenticationException KeyError()
    {
        if (!login.HasKeys && target.Pkcs11Provider is null && login.Skipped.Count > 0)
        {
            return login.Skipped[0];
        }

        EtcdSshAuthenticationException error = login.HasKeys
            ? new(cause, EtcdError.SshAuthenticationFailed, Host, Tried, offered, Skipped)
            : new(cause, EtcdError.SshIdentityNotFound, Host, offered);
        if (target.Pkcs11Provider is { } provider)
        {
            EtcdSshAuthenticationException smartCard = new(cause, EtcdError.SshPkcs11Unsupported, Host, provider, Skipped);
            if (login.HasKeys)
            {
                error.Advice = Message.Join(smartCard.Advice, error.Advice);
            }
            else
            {
                error = smartCard;
            }
        }

        if (LacksPassword)
        {
            error.Advice = Message.Join(error.Advice, "The host also takes a password. " + PasswordError().Advice);
        }

        if (_offered.Any(method => method.StartsWith("gssapi", StringComparison.Ordinal)))
        {
            error.Advice = Message.Join(error.Advice, "The host also offers Kerberos (GSSAPI), which EtcdHa does not support.");
        }

        return error;
    }
}
