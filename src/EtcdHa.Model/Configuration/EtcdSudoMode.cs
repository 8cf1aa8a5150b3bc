namespace EtcdHa;

/// <summary>How commands get root privileges on a host.</summary>
public enum EtcdSudoMode
{
    /// <summary>
    /// The root user runs commands directly. Other users use <c>sudo -n</c>, or the sudo password if sudo requires it and it was given.
    /// </summary>
    Auto,

    /// <summary>Only <c>sudo -n</c> is used. If sudo requires a password, the command fails, even if a password was given.</summary>
    NonInteractive,

    /// <summary>The sudo password is given on sudo's standard input.</summary>
    Password,

    /// <summary>sudo is not used. The login user must already have the required privileges.</summary>
    None,
}
