using System.Runtime.InteropServices;
using System.Security;
using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>The sudo settings of one host, and whether sudo has worked on that host so far.</summary>
/// <param name="password">Null if there is none. The plain text is copied only into the buffer for sudo, which is cleared
/// afterwards.</param>
internal sealed class RemoteSudo(EtcdSudoMode mode = EtcdSudoMode.Auto, SecureString? password = null)
{
    // sudo's limit for a password (SUDO_CONV_REPL_MAX), including the terminator.
    private const int MaximumBytes = 1023;

    private volatile bool _isVerified;
    private SecureString? _password = password;

    public EtcdSudoMode Mode => mode;

    /// <summary>Whether the password is sent to sudo. It is sent on sudo's standard input, at most once per command.</summary>
    public bool SendsPassword => WantsPassword && WithheldFor is null;

    /// <summary>Whether the latest sudo call succeeded. The password is then correct, and safe to use for stopping a script.</summary>
    internal bool IsVerified
    {
        get => _isVerified;
        set => _isVerified = value;
    }

    /// <summary>The error with which sudo rejected the password; null if it has not. More attempts could lock the account.</summary>
    internal EtcdSudoException? Rejection { get; set; }

    /// <summary>What the other hosts have said about the password; null if no password is sent, or if nothing is known.</summary>
    internal PasswordTrial? Trial { get; private set; }

    /// <summary>Who else has rejected the password. sudo then runs without it, which is enough on some hosts.</summary>
    internal string? WithheldFor { get; set; }

    private bool WantsPassword => mode == EtcdSudoMode.Password || (mode == EtcdSudoMode.Auto && _password is not null);

    /// <summary>Call this after the login of a user other than root. A password that was typed for it also serves for sudo.</summary>
    public void UseLogin(ISshTransport transport)
    {
        _password ??= transport.LoginPassword;
        Trial = WantsPassword && _password is not null ? transport.TrialOf(_password) : null;
    }

    /// <summary>Validates the sudo settings before any connection is opened.</summary>
    /// <exception cref="EtcdSudoException"><c>SudoPasswordMissing</c>: the mode is Password, but no password was given;
    /// <c>SudoPasswordInvalid</c>: the password is empty, exceeds 1022 bytes, or contains a line break or NUL, so sudo cannot read it as
    /// one line.</exception>
    public void Check(string host)
    {
        if (!SendsPassword)
        {
            return;
        }

        byte[] line = PasswordLine(host);
        try
        {
            ReadOnlySpan<byte> text = line.AsSpan(..^1);
            if (text.IsEmpty || line.Length > MaximumBytes || text.IndexOfAny("\n\r\0"u8) >= 0)
            {
                throw new EtcdSudoException(EtcdError.SudoPasswordInvalid, host) { Subject = host };
            }
        }
        finally
        {
            Array.Clear(line);
        }
    }

    /// <summary>Returns the password as UTF-8 with a trailing newline. The caller must clear the buffer after use.</summary>
    /// <exception cref="EtcdSudoException"><c>SudoPasswordMissing</c>.</exception>
    internal byte[] PasswordLine(string host)
    {
        if (_password is null)
        {
            throw new EtcdSudoException(EtcdError.SudoPasswordMissing, host) { Subject = host };
        }

        char[] text = new char[_password.Length + 1];
        nint copy = Marshal.SecureStringToGlobalAllocUnicode(_password);
        try
        {
            Marshal.Copy(copy, text, 0, _password.Length);
            text[^1] = '\n';
            byte[] line = new byte[Encoding.UTF8.GetByteCount(text)];
            Encoding.UTF8.GetBytes(text, line);
            return line;
        }
        finally
        {
            Marshal.ZeroFreeGlobalAllocUnicode(copy);
            Array.Clear(text);
        }
    }
}
