using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Documents.Steps;

/// <summary>One wanted state on a host: it can be described, compared with what is there (<see cref="StepComparer"/>) and applied
/// (<c>HostSession</c>). A path that starts with <c>~/</c> lies in the SSH user's home, and <see cref="SshUserOwner"/> as owner is that
/// user with their group; both are known once the host was looked at.</summary>
internal abstract record HostStep
{
    /// <summary>Owner of files that belong to the user who logs in.</summary>
    public const string SshUserOwner = "~";

    /// <summary>Owner of everything the kubelet and etcd use.</summary>
    public const string RootOwner = "root:root";

    public abstract string Action { get; }
    public abstract string Target { get; }

    /// <summary>What applying it does to an etcd that runs on the host.</summary>
    public virtual StepEffect Effect { get; init; }
}

/// <summary>What a change does to an etcd that runs beside it; the greater one counts.</summary>
internal enum StepEffect
{
    /// <summary>Nothing, or nothing before its next handshake.</summary>
    None,

    /// <summary>The kubelet restarts; etcd goes on, as long as the kubelet finds its pod as it was.</summary>
    RestartsKubelet,

    /// <summary>The kubelet ends it and starts another one.</summary>
    RestartsEtcd,

    /// <summary>Its peers and clients are no longer trusted once it restarts, nor it by them.</summary>
    ReplacesCa,
}

/// <summary>A directory is there.</summary>
/// <param name="Enforce">True: an existing one gets this mode and root:root too. False: it stays as it is, as kubeadm leaves it.</param>
internal sealed record DirectoryStep(string Path, int Mode, bool Enforce) : HostStep
{
    public override string Action => "Create directory";
    public override string Target => Path;
}

/// <summary>A file is there with this content, owner and mode.</summary>
/// <param name="Owner"><see cref="HostStep.RootOwner"/> or <see cref="HostStep.SshUserOwner"/>.</param>
/// <param name="StageIn">Directory in which the private staging directory is made. It must be on the same file system as
/// <paramref name="Path"/> (the file is renamed in), and not be the manifest folder: the kubelet runs every file it finds there.</param>
internal sealed record FileStep(string Path, ReadOnlyMemory<byte> Content, string Owner, int Mode, string StageIn) : HostStep
{
    public override string Action => "Place file";
    public override string Target => Path;

    /// <summary>True where it lies in the SSH user's home: root neither writes nor follows anything there.</summary>
    public bool IsInHome => Path.StartsWith("~/", StringComparison.Ordinal);

    /// <summary>SHA-256 of the content in lower-case hex.</summary>
    public string Sha256 => Sha256Sum.Of(Content.Span);

    /// <summary>SHA-256 of another content that is as good as this one and is left in place; null if there is none.</summary>
    public string? EquivalentSha256 { get; init; }

    /// <summary>Whether a file with this SHA-256 needs no change of its content.</summary>
    public bool Matches(string? sha256) => sha256 is not null && (sha256 == Sha256 || sha256 == EquivalentSha256);
}

/// <summary>A file whose content is made in the same run: a plan knows all about it but its bytes. It is compared, never applied.</summary>
/// <param name="Owner"><see cref="HostStep.RootOwner"/> or <see cref="HostStep.SshUserOwner"/>.</param>
internal sealed record PendingFileStep(string Path, string Owner, int Mode) : HostStep
{
    public override string Action => "Place file";
    public override string Target => Path;
}

/// <summary>A member's data lies aside, with a time stamp. It is decided on by whose the data is; compared, it is as wanted.</summary>
/// <param name="DataDirectory">The data directory; its <c>member</c> is what is moved.</param>
/// <param name="LogDirectory">The directory of the write-ahead log; moved, too, where it is not below the data directory.</param>
internal sealed record MoveAsideStep(string DataDirectory, string LogDirectory) : HostStep
{
    public override string Action => "Move aside";
    public override string Target => UnixPath.Join(DataDirectory, "member");
}

/// <summary>A systemd unit runs with the configuration placed for it.</summary>
/// <param name="ConfiguredBy">Files whose change needs a restart.</param>
/// <param name="Argument">An argument the main process must have been started with: proof that the drop-in is in force.</param>
internal sealed record UnitStep(string Unit, IReadOnlyList<string> ConfiguredBy, string Argument) : HostStep
{
    public override string Action => "Restart unit";
    public override StepEffect Effect { get; init; } = StepEffect.RestartsKubelet;
    public override string Target => Unit;
}
