namespace EtcdHa;

/// <summary>How SSH host keys are verified.</summary>
public enum EtcdHostKeyPolicy
{
    /// <summary>Only keys that known_hosts lists are accepted (OpenSSH: <c>StrictHostKeyChecking yes</c>).</summary>
    Strict,

    /// <summary>An unknown host's key is added to known_hosts, and a changed key is rejected (OpenSSH: <c>accept-new</c>).</summary>
    AcceptNew,

    /// <summary>Only the host key with the configured fingerprint is accepted. known_hosts is not read.</summary>
    Pinned,
}
