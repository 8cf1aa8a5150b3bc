namespace EtcdHa.Core.Host.Files;

/// <summary>The ways in which a member's file can differ from its desired state.</summary>
internal enum FileFindingKind
{
    Absent,

    /// <summary>The path has the wrong type, such as a symbolic link.</summary>
    Kind,
    Owner,
    Mode,

    /// <summary>The kubeadm configuration has different content.</summary>
    Content,

    /// <summary>The CA differs from the CA in the staging folder.</summary>
    Ca,
    Certificate,

    /// <summary>The key does not match its certificate, or could not be compared with it.</summary>
    Key,

    /// <summary>The file should not exist. No step replaces or removes it.</summary>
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

/// <summary>The result of a file check, together with its typed findings.</summary>
internal sealed record CheckedFile(EtcdFileCheck Row, IReadOnlyList<FileFinding> Findings);
