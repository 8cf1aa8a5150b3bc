using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks the free space and inodes for the installed files, etcd's data directory and the kubelet's directory.</summary>
internal sealed class DiskSpaceCheck : IHostCheck
{
    private const string KubeletDirectory = "/var/lib/kubelet";
    private const long MiB = 1024 * 1024;
    private const long InodeWarningThreshold = 1000;
    private const long InodeErrorThreshold = 50;

    public bool RunsInCauseSearch(HostKind kind, bool isSuspect) => isSuspect;

    // Existing data is measured too, because a member that has data needs less additional space.
    public HostQuery Query(CheckSubject subject) => new($$"""
        member={{PosixShell.Quote(UnixPath.Join(subject.Topology.DataDir, "member"))}}
        if [ -d "$member" ]; then printf 'member-kib|%s\n' "$(du -sk -- "$member" | cut -f1)"; fi
        """.ReplaceLineEndings("\n"))
    {
        Needs = [.. Paths(subject).Select(DiskSpace.Query)],
    };

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        long held = 1024 * Number(answer.Value("member-kib")) ?? 0;
        foreach (string path in Paths(subject))
        {
            long own = path == subject.Topology.DataDir ? held : 0;
            CheckResult result = answer.Of(DiskSpace.Query(path)) is { } space
                ? CheckPath(subject, path, space.FreeBytes, own, space.FreeInodes) with { Value = space.FreeBytes }
                : Unknown(EtcdHostCheckKind.DiskSpace, "the free space for " + path);
            yield return result with { Target = path };
        }
    }

    private static CheckResult CheckPath(CheckSubject subject, string path, long free, long held, long? inodes)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.DiskSpace;
        bool isData = path == subject.Topology.DataDir;
        (long needed, long recommended) = path switch
        {
            _ when isData => (128 * MiB, 3 * EtcdQuota.Of(subject.Topology, subject.Member)),
            KubeletDirectory => (16 * MiB, 512 * MiB),
            _ => (4 * MiB, 16 * MiB),
        };
        string finding = $"{path} has {Size(free)}"
            + (inodes is null ? " free" : FormattableString.Invariant($" and {inodes} inodes free"));
        string freeSpaceRemedy = $"Free up space on the file system of {path}";
        if (free + held < needed || inodes < InodeErrorThreshold)
        {
            return Error(
                Kind,
                $"{finding}; at least {Size(needed)} of free space and {InodeErrorThreshold} inodes are required",
                $"{freeSpaceRemedy}.");
        }

        if (inodes < InodeWarningThreshold)
        {
            return Warn(
                Kind, $"{finding}: low on inodes", $"Remove files from the file system of {path}, or re-create it with more inodes.");
        }

        if (free + held >= recommended)
        {
            return Pass(Kind, finding);
        }

        if (isData)
        {
            return Warn(
                Kind,
                $"{finding}; {Size(recommended)} of free space is recommended "
                    + "(three times etcd's storage quota, to leave room for the database, snapshots and defragmentation)",
                $"{freeSpaceRemedy}, or lower {EtcdQuota.Flag}.");
        }

        return Warn(Kind, $"{finding}; {Size(recommended)} is recommended", $"{freeSpaceRemedy}.");
    }

    private static string[] Paths(CheckSubject subject)
        => [UnixPath.Parent(EtcdTopology.DefaultManifestDirectory), subject.Topology.DataDir, KubeletDirectory];

    private static string Size(long bytes) => bytes >= 1024 * MiB
        ? string.Create(CultureInfo.InvariantCulture, $"{bytes / (1024.0 * MiB):0.#} GiB")
        : string.Create(CultureInfo.InvariantCulture, $"{bytes / (double)MiB:0.#} MiB");

    private static long? Number(string? text)
        => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;
}
