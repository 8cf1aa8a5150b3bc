namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>The authentication methods that a login may use.</summary>
internal sealed record SshLoginMethods(bool PublicKey, bool Password, bool KeyboardInteractive)
{
    public const string PublicKeyName = "publickey";
    public const string PasswordName = "password";
    public const string KeyboardInteractiveName = "keyboard-interactive";

    public static SshLoginMethods All { get; } = new(true, true, true);

    /// <summary>Whether there is a method that could send a typed password.</summary>
    public bool AllowsPrompt => Password || KeyboardInteractive;

    /// <param name="name">The name of a method in the SSH protocol.</param>
    public bool Allows(string name) => name switch
    {
        PublicKeyName => PublicKey,
        PasswordName => Password,
        KeyboardInteractiveName => KeyboardInteractive,
        _ => false,
    };

    /// <summary>A key or password that the operator has passed takes precedence over ssh_config, like every other setting.</summary>
    public SshLoginMethods With(bool hasKey, bool hasPassword)
        => new(PublicKey || hasKey, Password || hasPassword, KeyboardInteractive || hasPassword);
}
