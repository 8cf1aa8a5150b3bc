using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Documents.Steps;

/// <summary>
/// One piece of desired state on a host. A step can be described, compared with the actual state (<see cref="StepComparer"/>) and applied
/// (<c>HostSession</c>). A path that starts with <c>~/</c> is in the SSH user's home directory. The owner <see cref="SshUserOwner"/> means
/// the SSH user and their group. Both are resolved after the host is inspected.
/// </summary>
internal abstract record HostStep
{
    /// <summary>The owner placeholder for files that belong to the SSH user.</summary>
    public const string SshUserOwner = "~";

    /// <summary>Owner of everything the kubelet and etcd use.</summary>
    public const string RootOwner = "root:root";

    public abstract string Action { get; }
    public abstract string Target { get; }

    /// <summary>The effect that changing this file, directory or unit has on an etcd member that is running on the host.</summary>
    public virtual StepEffect Effect { get; init; }
}

/// <summary>
/// The effect of a change on an etcd member that is running on the host. If several effects apply, the highest value wins.
/// </summary>
internal enum StepEffect
{
    /// <summary>The change does not restart etcd. At most, etcd loads a changed certificate at its next TLS handshake.</summary>
    None,

    /// <summary>The kubelet restarts. etcd keeps running as long as its pod is unchanged.</summary>
    RestartsKubelet,

    /// <summary>The kubelet stops etcd and starts it again.</summary>
    RestartsEtcd,

    /// <summary>
    /// The change replaces the CA on the host. After etcd's next restart, the member and its peers and clients no longer trust each other.
    /// </summary>
    ReplacesCa,
}

/// <summary>Ensures that a directory exists.</summary>
/// <param name="Enforce">Whether to also set the mode and the owner root:root on an existing directory. If false, an existing directory is
/// left unchanged, as in kubeadm.</param>
internal sealed record DirectoryStep(string Path, int Mode, bool Enforce) : HostStep
{
    public override string Action => "Create directory";
    public override string Target => Path;
}

/// <summary>Ensures that a file exists with this content, owner and mode.</summary>
/// <param name="Owner"><see cref="HostStep.RootOwner"/> or <see cref="HostStep.SshUserOwner"/>.</param>
/// <param name="StageIn">The parent of the temporary directory in which the file is written first. It must be on the same file system as
/// <paramref name="Path"/>, because the file is moved into place by a rename. It must not be the manifest folder, because the kubelet runs
/// every file in that folder.</param>
internal sealed record FileStep(string Path, ReadOnlyMemory<byte> Content, string Owner, int Mode, string StageIn) : HostStep
{
    public override string Action => "Place file";
    public override string Target => Path;

    /// <summary>Whether the file is in the SSH user's home directory. Root never writes files or follows links there.</summary>
    public bool IsInHome => Path.StartsWith("~/", StringComparison.Ordinal);

    /// <summary>SHA-256 of the content in lower-case hex.</summary>
    public string Sha256 => Sha256Sum.Of(Content.Span);

    /// <summary>
    /// The SHA-256 of an alternative file content that is also acceptable; null if there is none. A file on the host with this hash is not
    /// replaced.
    /// </summary>
    public string? EquivalentSha256 { get; init; }

    /// <summary>Checks whether a SHA-256 hash matches this file's desired content, or content that is equivalent to it.</summary>
    public bool Matches(string? sha256) => sha256 is not null && (sha256 == Sha256 || sha256 == EquivalentSha256);
}

/// <summary>
/// A planned file whose content the cmdlet has not generated yet. This step is only compared with the host, never applied.
/// </summary>
/// <param name="Owner"><see cref="HostStep.RootOwner"/> or <see cref="HostStep.SshUserOwner"/>.</param>
internal sealed record PendingFileStep(string Path, string Owner, int Mode) : HostStep
{
    public override string Action => "Place file";
    public override string Target => Path;
}

/// <summary>
/// Moves a member's data aside by renaming its directory with a timestamp. <see cref="StepComparer"/> always reports this step as
/// unchanged, because the need for the move depends on which cluster and member own the data.
/// </summary>
/// <param name="DataDirectory">The data directory. Its <c>member</c> subdirectory is moved.</param>
/// <param name="LogDirectory">The write-ahead log directory. It is also moved if it is outside the data directory.</param>
internal sealed record MoveAsideStep(string DataDirectory, string LogDirectory) : HostStep
{
    public override string Action => "Move aside";
    public override string Target => UnixPath.Join(DataDirectory, "member");
}

/// <summary>Ensures that a systemd unit is running with its current configuration files.</summary>
/// <param name="ConfiguredBy">The files that require a restart of the unit when they change.</param>
/// <param name="Argument">An argument that the main process must have. It shows that the drop-in is in effect.</param>
internal sealed record UnitStep(string Unit, IReadOnlyList<string> ConfiguredBy, string Argument) : HostStep
{
    public override string Action => "Restart unit";
    public override StepEffect Effect { get; init; } = StepEffect.RestartsKubelet;
    public override string Target => Unit;
}
