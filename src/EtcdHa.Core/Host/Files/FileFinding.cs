namespace EtcdHa.Core.Host.Files;

/// <summary>The ways in which a member's file can differ from its desired state.</summary>
internal enum FileFindingKind
{
    Absent,

    /// <summary>The path has the wrong file type; for example, it is a symbolic link instead of a regular file.</summary>
    Kind,
    Owner,
    Mode,

    /// <summary>The kubeadm configuration differs from the desired content.</summary>
    Content,

    /// <summary>The CA certificate differs from the staged one.</summary>
    Ca,
    Certificate,

    /// <summary>A private key does not match its certificate, or could not be compared with it.</summary>
    Key,

    /// <summary>The file should not exist. EtcdHa does not replace or remove it.</summary>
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

/// <summary>The result of checking one file: the row that the operator sees, and its problems.</summary>
internal sealed record CheckedFile(EtcdFileCheck Row, IReadOnlyList<FileFinding> Findings);
