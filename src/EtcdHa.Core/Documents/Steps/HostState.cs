namespace EtcdHa.Core.Documents.Steps;

internal enum PathKind
{
    Absent,
    File,

    /// <summary>A directory, or a link to one.</summary>
    Directory,

    /// <summary>A link to a file, a socket, a device …</summary>
    Other,
}

/// <summary>A path on a host as it was found.</summary>
/// <param name="Owner"><c>user:group</c>; empty when absent.</param>
/// <param name="Sha256">SHA-256 of a file's content in lower-case hex; empty for anything else.</param>
/// <param name="ModifiedAt">Time of last change of the content, seconds since 1970 by the host's clock.</param>
internal sealed record PathState(PathKind Kind, string Owner, int Mode, string Sha256, long ModifiedAt)
{
    public static PathState Absent { get; } = new(PathKind.Absent, "", 0, "", 0);
}

/// <param name="LoadState"><c>loaded</c>, <c>not-found</c> …</param>
/// <param name="ActiveState"><c>active</c>, <c>activating</c>, <c>failed</c> …</param>
/// <param name="SubState"><c>running</c>, <c>auto-restart</c> …</param>
/// <param name="UnitFileState"><c>enabled</c>, <c>disabled</c> …</param>
/// <param name="StartedAt">When the main process started, seconds since 1970 by the host's clock, rounded up by less than 2; 0 when none
/// runs.</param>
internal sealed record UnitState(
    string LoadState, string ActiveState, string SubState, string UnitFileState, long StartedAt, IReadOnlyList<string> Arguments)
{
    public bool IsRunning => ActiveState == "active" && SubState == "running";
}

/// <summary>Everything one look at a host told.</summary>
internal sealed record HostState(
    string Host,
    string User,
    string Group,
    string Home,
    IReadOnlyDictionary<string, PathState> Paths,
    IReadOnlyDictionary<string, UnitState> Units)
{
    /// <summary>The absolute path: <c>~/</c> becomes the home directory.</summary>
    public string Resolve(string path)
        => path == "~" ? Home
            : path.StartsWith("~/", StringComparison.Ordinal) ? Home.TrimEnd('/') + path[1..]
            : path;

    /// <summary><c>user:group</c> of a step's owner.</summary>
    public string ResolveOwner(string owner) => owner == HostStep.SshUserOwner ? $"{User}:{Group}" : owner;
}
