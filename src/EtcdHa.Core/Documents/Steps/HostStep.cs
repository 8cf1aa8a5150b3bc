using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Documents.Steps;

/// <summary>
/// A step describes one piece of desired state on a host, such as a file or a running systemd unit. <see cref="StepComparer"/> compares the
/// step with the host's actual state, and <c>HostSession</c> applies the step. A step can contain two placeholders, which are replaced with
/// real values after the host is inspected. The path prefix <c>~/</c> stands for the SSH user's home directory. The file owner
/// <see cref="SshUserOwner"/> stands for the SSH user and that user's group.
/// </summary>
internal abstract record HostStep
{
    /// <summary>A placeholder that stands for the SSH login user as the owner of a file.</summary>
    public const string SshUserOwner = "~";

    /// <summary>The owner of all files and directories that the kubelet and etcd use.</summary>
    public const string RootOwner = "root:root";

    public abstract string Action { get; }
    public abstract string Target { get; }

    /// <summary>The effect that changing this file, directory or unit has on an etcd member that is running on the host.</summary>
    public virtual StepEffect Effect { get; init; }

    /// <summary>Decides which other owners and modes are acceptable for a file or directory; null if only the step's own are.</summary>
    public AccessPolicy? Access { get; init; }
}

/// <summary>
/// How a change to a host affects the etcd member that is running there. The values are ordered by severity. If a change has several
/// effects, the most severe one is used.
/// </summary>
internal enum StepEffect
{
    /// <summary>
    /// The change does not restart etcd. If the change replaces a certificate, etcd loads the new certificate at its next TLS handshake.
    /// </summary>
    None,

    /// <summary>The kubelet restarts. etcd keeps running as long as its pod is unchanged.</summary>
    RestartsKubelet,

    /// <summary>The kubelet stops etcd and starts it again.</summary>
    RestartsEtcd,

    /// <summary>
    /// The change replaces the CA certificate on the host. After etcd's next restart, this member no longer trusts its peers and clients,
    /// and they no longer trust this member.
    /// </summary>
    ReplacesCa,
}

/// <summary>Ensures that a directory exists.</summary>
/// <param name="Enforce">Whether to also set the mode and the owner on an existing directory. If false, an existing directory is
/// left unchanged, as in kubeadm.</param>
internal sealed record DirectoryStep(string Path, int Mode, bool Enforce) : HostStep
{
    public override string Action => "Create directory";

    /// <summary>The default owner, as <c>user:group</c>.</summary>
    public string Owner { get; init; } = RootOwner;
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

    /// <summary>
    /// Whether the file is in the SSH user's home directory. In that directory, EtcdHa never writes files or follows symbolic links as
    /// root.
    /// </summary>
    public bool IsInHome => Path.StartsWith("~/", StringComparison.Ordinal);

    /// <summary>SHA-256 of the content in lower-case hex.</summary>
    public string Sha256 => Sha256Sum.Of(Content.Span);

    /// <summary>
    /// The SHA-256 hash of an alternative file content that is also acceptable; null if only the desired content is acceptable. If the file
    /// on the host has this hash, EtcdHa does not replace the file.
    /// </summary>
    public string? EquivalentSha256 { get; init; }

    /// <summary>
    /// Checks whether a file on the host already has acceptable content, given the file's SHA-256 hash. Two hashes are accepted: the hash
    /// of the desired content, and the hash of an equivalent content (<see cref="EquivalentSha256"/>).
    /// </summary>
    public bool Matches(string? sha256) => sha256 is not null && (sha256 == Sha256 || sha256 == EquivalentSha256);
}

/// <summary>
/// A placeholder in a plan for a file that will be generated later, so its content is not known yet. EtcdHa uses the placeholder to inspect
/// the file's path on the host and to plan the change. The placeholder never writes the file.
/// </summary>
/// <param name="Owner"><see cref="HostStep.RootOwner"/> or <see cref="HostStep.SshUserOwner"/>.</param>
internal sealed record PendingFileStep(string Path, string Owner, int Mode) : HostStep
{
    public override string Action => "Place file";
    public override string Target => Path;
}

/// <summary>
/// An installation step that renames the directory with a member's etcd data by adding a timestamp to its name. Unlike other steps, this
/// step is never reported as needed by <see cref="StepComparer"/>. Whether the data must be renamed depends on which cluster and member it
/// belongs to, and <see cref="StepComparer"/> does not have that information.
/// </summary>
/// <param name="DataDirectory">etcd's data directory. Only its <c>member</c> subdirectory is moved.</param>
/// <param name="LogDirectory">etcd's write-ahead log directory. If this directory is outside the data directory, it is moved too.</param>
internal sealed record MoveAsideStep(string DataDirectory, string LogDirectory) : HostStep
{
    public override string Action => "Move aside";
    public override string Target => UnixPath.Join(DataDirectory, "member");
}

/// <summary>Ensures that a systemd unit is running with its current configuration files.</summary>
/// <param name="ConfiguredBy">The unit's configuration files. If one of them changes, the unit must be restarted.</param>
/// <param name="Argument">A command-line argument that the unit's main process must have. Its presence shows that the unit was started with
/// EtcdHa's systemd drop-in.</param>
internal sealed record UnitStep(string Unit, IReadOnlyList<string> ConfiguredBy, string Argument) : HostStep
{
    public override string Action => "Restart unit";
    public override StepEffect Effect { get; init; } = StepEffect.RestartsKubelet;
    public override string Target => Unit;
}
