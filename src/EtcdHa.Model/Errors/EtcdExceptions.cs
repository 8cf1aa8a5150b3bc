namespace EtcdHa;

/// <summary>A topology, a member or one of their values is invalid. Thrown before any change is made.</summary>
public sealed class EtcdTopologyException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdTopologyException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }

    /// <summary>
    /// The member with the invalid setting, whose name starts the message; null if the setting applies to all members or the text already
    /// names the member.
    /// </summary>
    public string? Member { get; set; }

    /// <inheritdoc/>
    public override string Message => Member is null ? base.Message : $"{Member}: {base.Message}";

    /// <summary>The line in the topology file, starting at 1; null if the value did not come from a file.</summary>
    public int? Line { get; init; }

    /// <summary>The column in the topology file, starting at 1; null if the value did not come from a file.</summary>
    public int? Column { get; init; }
}

/// <summary>A certificate, key or CA is missing, is malformed, or does not meet the requirements.</summary>
public sealed class EtcdCertificateException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdCertificateException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>The staging folder or another file on the workstation is missing, inaccessible or unusable.</summary>
public sealed class EtcdStagingException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdStagingException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>A plan cannot be created, read or run.</summary>
public sealed class EtcdPlanException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdPlanException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>A host could not be reached over SSH, or the connection was lost.</summary>
public class EtcdSshException(Exception? cause, EtcdError errorId, params object?[] arguments) : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdSshException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }

    /// <summary>Whether sshd had answered, and only the login took too long.</summary>
    internal bool IsLoginSlow { get; init; }

    /// <summary>Whether nothing came through a ProxyCommand in time. The proxy may be slow, or may be waiting for the user.</summary>
    internal bool IsProxySilent { get; init; }

    /// <summary>What is known about the connection's ProxyCommand. It ends the message.</summary>
    internal string? Remark { get; init; }

    /// <inheritdoc/>
    public override string Message => Remark is null ? base.Message : $"{base.Message} {Remark}";
}

/// <summary>An ssh_config file cannot be read or uses an unsupported option, or one of its commands has failed.</summary>
public sealed class EtcdSshConfigException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdSshException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdSshConfigException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>The host's key is unknown, changed or revoked; nothing was sent to the host.</summary>
public sealed class EtcdSshHostKeyException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdSshException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdSshHostKeyException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }

    /// <summary>The line that would add an unknown key to known_hosts. Null for all other errors, such as a changed key.</summary>
    public string? KnownHostsLine { get; init; }
}

/// <summary>The host rejected every authentication method that was tried.</summary>
public sealed class EtcdSshAuthenticationException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdSshException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdSshAuthenticationException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>A command needs root privileges on the host, and sudo failed.</summary>
public sealed class EtcdSudoException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdSudoException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>A host is reachable, but an operation on it failed or would be unsafe.</summary>
public sealed class EtcdHostException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdHostException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>Another EtcdHa command holds the lock on the host or staging folder, or has taken over this command's lock.</summary>
public sealed class EtcdLockException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdLockException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }

    /// <summary>The journal entry of the command that holds the lock; null if it has released the lock in the meantime.</summary>
    public EtcdRunJournal? Holder { get; init; }
}

/// <summary>The etcd cluster is not in the required state.</summary>
public sealed class EtcdClusterException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdClusterException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>An operation timed out.</summary>
public sealed class EtcdTimeoutException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>Creates an error without an inner exception.</summary>
    public EtcdTimeoutException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}
