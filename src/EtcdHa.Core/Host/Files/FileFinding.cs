namespace EtcdHa.Core.Host.Files;

/// <summary>The ways in which a member's file can differ from its desired state.</summary>
internal enum FileFindingKind
{
    Absent,

    /// <summary>The path has the wrong file type; for example, it is a symbolic link instead of a regular file.</summary>
    Kind,
    Owner,
    Mode,

    /// <summary>The kubeadm configuration file on the host differs from the desired content.</summary>
    Content,

    /// <summary>The CA certificate on the host differs from the CA certificate in the staging folder.</summary>
    Ca,
    Certificate,

    /// <summary>A private key on the host does not match its certificate, or could not be compared with that certificate.</summary>
    Key,

    /// <summary>The host has a file that should not exist. EtcdHa does not replace or remove that file.</summary>
    Unexpected,
}

/// <summary>One problem with a member's file.</summary>
internal sealed record FileFinding(FileFindingKind Kind, string Expected, string Actual)
{
    public override string ToString() => Kind switch
    {
        FileFindingKind.Owner => $"owner {Actual}, expected {Expected}",
        FileFindingKind.Mode => $"mode {Actual}, expected {Expected}",
        _ => Actual,
    };
}

/// <summary>
/// The result of checking one file on a host: the output object that the operator sees, and the problems that were found.
/// </summary>
internal sealed record CheckedFile(EtcdFileCheck Row, IReadOnlyList<FileFinding> Findings);
