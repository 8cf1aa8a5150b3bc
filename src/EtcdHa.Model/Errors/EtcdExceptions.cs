namespace EtcdHa;

/// <summary>A topology, a member or a value of them is invalid. Raised before anything is touched.</summary>
public sealed class EtcdTopologyException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdTopologyException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }

    /// <summary>The member whose own setting is refused; it stands before the text. Null: all members have the setting, or the text says
    /// whose it is.</summary>
    public string? Member { get; set; }

    /// <inheritdoc/>
    public override string Message => Member is null ? base.Message : $"{Member}: {base.Message}";

    /// <summary>Line in the topology file, from 1; null when the value came from elsewhere.</summary>
    public int? Line { get; init; }

    /// <summary>Column in the topology file, from 1; null when the value came from elsewhere.</summary>
    public int? Column { get; init; }
}

/// <summary>A certificate, key or certificate authority is missing, malformed, or not the one that is needed.</summary>
public sealed class EtcdCertificateException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdCertificateException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>The staging folder on the workstation is not what a step needs.</summary>
public sealed class EtcdStagingException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdStagingException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>A plan cannot be made, read or run as it is.</summary>
public sealed class EtcdPlanException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdPlanException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>A host could not be reached over SSH, or the connection was lost.</summary>
public class EtcdSshException(Exception? cause, EtcdError errorId, params object?[] arguments) : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdSshException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>An ssh_config file cannot be read, or asks for what this module does not do; nothing was connected to.</summary>
public sealed class EtcdSshConfigException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdSshException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdSshConfigException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>The host's key is unknown, changed or revoked; nothing was sent to the host.</summary>
public sealed class EtcdSshHostKeyException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdSshException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdSshHostKeyException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>The host refused every way of logging in that was tried.</summary>
public sealed class EtcdSshAuthenticationException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdSshException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdSshAuthenticationException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>A command needs root on the host and sudo did not give it.</summary>
public sealed class EtcdSudoException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdSudoException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>A host answered, but what it was asked to do failed or would do harm.</summary>
public sealed class EtcdHostException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdHostException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>Another run works on the host or in the staging folder, or has taken over from this one.</summary>
public sealed class EtcdLockException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdLockException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }

    /// <summary>The run that holds the lock; null when nobody does any more.</summary>
    public EtcdRunJournal? Holder { get; init; }
}

/// <summary>The etcd cluster as a whole is not in the state that was asked for.</summary>
public sealed class EtcdClusterException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdClusterException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}

/// <summary>Something did not happen within the time allowed.</summary>
public sealed class EtcdTimeoutException(Exception? cause, EtcdError errorId, params object?[] arguments)
    : EtcdHaException(cause, errorId, arguments)
{
    /// <summary>An error without a cause.</summary>
    public EtcdTimeoutException(EtcdError errorId, params object?[] arguments) : this(null, errorId, arguments) { }
}
