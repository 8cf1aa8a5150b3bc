using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// The tool that builds a data directory from a snapshot. It runs from the member's etcd image, so that the data format matches the
/// member's etcd version.
/// </summary>
/// <param name="Functions">Shell code that defines the shell function <c>run</c>. That function runs a program from the etcd image, with
/// the host directory <c>$folder</c> mounted at <c>/restore</c>.</param>
/// <param name="Program">The program name: etcdutl if the image has it (etcd 3.5 and later), otherwise etcdctl.</param>
/// <param name="CanBumpRevision">Whether the tool supports --bump-revision. False for etcd before 3.4.27 and 3.5.10.</param>
internal sealed record RestoreTool(string Functions, string Program, bool CanBumpRevision)
{
    private static readonly TimeSpan PullTime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Checks what is known about the restore tool without running it.</summary>
    /// <exception cref="EtcdHostException"><c>RestoreToolUnavailable</c>, <c>RevisionBumpUnsupported</c>.</exception>
    public static void Require(KubeletFacts facts, EtcdTopology topology, EtcdMember member, string hostName, bool mayKeepRevision)
    {
        RunnerOf(facts, topology, member, hostName);
        if (!mayKeepRevision && EtcdImage.VersionIn(EtcdImage.For(topology)) is { Major: 3 } version
            && version is { Minor: < 4 } or { Minor: 4, Build: < 27 } or { Minor: 5, Build: < 10 })
        {
            string tool = version.Minor < 5 ? "etcdctl" : "etcdutl";
            throw new EtcdHostException(EtcdError.RevisionBumpUnsupported, hostName, tool) { Subject = member };
        }
    }

    /// <summary>
    /// Finds out whether the member's etcd image restores snapshots with etcdutl or with etcdctl. The image is pulled first if the host
    /// lacks it. The member itself is not changed.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>RestoreToolUnavailable</c>, or any error from
    /// <see cref="ImagePuller.PullAsync"/>.</exception>
    public static async Task<RestoreTool> FindAsync(
        HostSession session, MemberTarget target, OperationLog log, CancellationToken cancellationToken)
    {
        await ImagePuller.PullAsync(session, target, PullTime, log, cancellationToken);
        KubeletFacts facts = await session.QueryAsync(KubeletFacts.Query, cancellationToken);
        string functions = RunnerOf(facts, target.Topology, target.Member, session.HostName);

        // The restore's own folder does not exist yet, so the container gets an empty one.
        string findScript = functions + $$"""
            folder=$(mktemp -d /run/etcdha-restore.XXXXXX)
            {{PosixShell.AtExit("rmdir -- \"$folder\"")}}
            for program in etcdutl etcdctl; do
                if help=$(run "$program" snapshot restore --help 2>&1); then
                    printf 'program|%s\n' "$program"
                    case $help in *--bump-revision*) echo 'bump|' ;; esac
                    exit 0
                fi
            done
            printf '%s\n' "$help" >&2

            """.ReplaceLineEndings("\n");
        RemoteOutput answer = await session.RunAsync(
            "find etcd's restore tool", findScript, QueryTimeout, cancellationToken, repeatable: true);
        return answer.ThrowIfFailed().Answer.Value("program") is { } program
            ? new(functions, program, answer.Answer.Value("bump") is not null)
            : throw Missing(target.Topology, target.Member, session.HostName, RemoteText.LastLines(answer.ErrorOutput.Span));
    }

    private static string RunnerOf(KubeletFacts facts, EtcdTopology topology, EtcdMember member, string hostName)
        => ImagePuller.RunnerOf(facts, EtcdImage.For(topology), RestoreRecord.Folder(topology)) ?? throw Missing(
            topology, member, hostName, $"the host has none of these tools: {string.Join(", ", ImageTool.Names.Except(["crictl"]))}");

    private static EtcdHostException Missing(EtcdTopology topology, EtcdMember member, string hostName, string why)
        => new(EtcdError.RestoreToolUnavailable, hostName, EtcdImage.For(topology), why) { Subject = member };
}
