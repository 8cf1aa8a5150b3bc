namespace EtcdHa.Core.Host.Files;

/// <summary>In what a member's file is not as wanted.</summary>
internal enum FileFindingKind
{
    Absent,

    /// <summary>Something of another kind is there, such as a link.</summary>
    Kind,
    Owner,
    Mode,

    /// <summary>It is another kubeadm configuration.</summary>
    Content,

    /// <summary>The CA is another one than the staging folder's.</summary>
    Ca,
    Certificate,

    /// <summary>The key is not its certificate's, or that cannot be told.</summary>
    Key,

    /// <summary>It should not be there. No step replaces it or takes it away.</summary>
    Unexpected,
}

/// <summary>One thing that is wrong with a member's file.</summary>
internal sealed record FileFinding(FileFindingKind Kind, string Expected, string Actual)
{
    public override string ToString() => Kind switch
    {
        FileFindingKind.Owner => $"owner {Actual}, expected {Expected}",
        FileFindingKind.Mode => $"mode {Actual}, expected {Expected}",
        _ => Actual,
    };
}

/// <summary>A checked file with its findings as types.</summary>
internal sealed record CheckedFile(EtcdFileCheck Row, IReadOnlyList<FileFinding> Findings);
