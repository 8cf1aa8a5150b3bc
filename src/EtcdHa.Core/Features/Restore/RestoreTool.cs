using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Restore;

/// <summary>What makes a data directory of a snapshot: etcd's own program of the member's image, so that it writes what that etcd
/// reads.</summary>
/// <param name="Functions">Shell text with <c>run</c>, which runs a program of the image with <c>$folder</c> as <c>/restore</c>.</param>
/// <param name="Program">Its first word: etcdutl from etcd 3.5 on, where the image has it, else etcdctl.</param>
/// <param name="CanRaiseRevision">False for etcd before 3.4.27 and 3.5.10.</param>
internal sealed record RestoreTool(string Functions, string Program, bool CanRaiseRevision)
{
    private static readonly TimeSpan PullTime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Has the image pulled, unless it is there, and looks what is in it. Nothing of the member is touched.</summary>
    /// <exception cref="EtcdHostException"><c>RestoreToolMissing</c>, and those of <see cref="ImagePuller.PullAsync"/>.</exception>
    public static async Task<RestoreTool> FindAsync(
        HostSession session, MemberTarget target, OperationLog log, CancellationToken cancellationToken)
    {
        await ImagePuller.PullAsync(session, target, PullTime, log, cancellationToken);
        KubeletFacts facts = await session.QueryAsync(KubeletFacts.Query, cancellationToken);
        if (ImagePuller.RunnerOf(facts, EtcdImage.For(target.Topology), RestoreMark.Folder(target.Topology)) is not { } functions)
        {
            throw Missing($"neither {string.Join(", ", ImageTool.Names.Where(name => name != "crictl"))} is there to run it");
        }

        string look = functions + """
            for program in etcdutl etcdctl; do
                if help=$(run "$program" snapshot restore --help 2>&1); then
                    printf 'program|%s\n' "$program"
                    case $help in *--bump-revision*) echo 'bump|' ;; esac
                    exit 0
                fi
            done
            printf '%s\n' "$help" >&2

            """.ReplaceLineEndings("\n");
        RemoteOutput answer = await session.RunAsync("look for etcd's restore", look, QueryTimeout, cancellationToken, repeatable: true);
        return answer.ThrowIfFailed().Answer.Value("program") is { } program
            ? new(functions, program, answer.Answer.Value("bump") is not null)
            : throw Missing(RemoteText.LastLines(answer.ErrorOutput.Span));

        EtcdHostException Missing(string why)
            => new(EtcdError.RestoreToolMissing, session.HostName, EtcdImage.For(target.Topology), why) { Subject = target.Member };
    }
}
