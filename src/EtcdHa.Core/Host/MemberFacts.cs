using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>All facts about a member on its host, gathered in one read-only round trip.</summary>
/// <param name="Texts">The contents of the requested files, by path. Missing files and files over 64 KiB are omitted.</param>
internal sealed record MemberFacts(MemberTarget Target, HostAnswer Answer, HostEtcd Etcd, IReadOnlyDictionary<string, string> Texts)
{
    // Defines a shell function that prints a text file of up to 64 KiB, which is enough for every text file that EtcdHa writes. The
    // function skips symbolic links, because a link to a private key would make EtcdHa display and save that key. The SSH user could still
    // replace a file in their home directory with a link just after this check. Files in that directory are therefore read as the SSH user,
    // not as root.
    private const string TextFunction = """
        text() {
            case $1 in '~/'*) p=$home/${1#'~/'} as=as_user ;; *) p=$1 as= ;; esac
            if [ -f "$p" ] && [ ! -L "$p" ] && [ "$(stat -c %s -- "$p")" -le 65536 ]; then
                printf 'text|%s\n' "$($as base64 -w0 -- "$p")"
            else echo 'text|'; fi
        }

        """;

    public EtcdMember Member => Target.Member;
    public HostState State => Answer.State;

    public static async Task<MemberFacts> AtAsync(
        HostSession session, MemberTarget target, IEnumerable<HostQuery> queries, IReadOnlyList<string> texts,
        CancellationToken cancellationToken)
    {
        HostQuery<HostEtcd> etcd = HostEtcd.Query(target.Topology, target.Member);
        HostQuery<IReadOnlyDictionary<string, string>> text = TextsOf(texts);
        HostAnswer answer = await session.QueryAsync([.. queries, etcd, text], cancellationToken);
        return new MemberFacts(target, answer, answer.Of(etcd), answer.Of(text));
    }

    /// <summary>
    /// Returns a query that reads the given text files from a host. The query's result maps each path to the file's content. Missing files
    /// and files over 64 KiB are omitted.
    /// </summary>
    public static HostQuery<IReadOnlyDictionary<string, string>> TextsOf(IReadOnlyList<string> paths)
        => new(TextFunction + string.Concat(paths.Select(path => $"text {PosixShell.Quote(path)}\n")), answer =>
        {
            string[] found = answer.Values("text");
            return found.Length != paths.Count ? throw answer.Unreadable()
                : paths.Zip(found).Where(p => p.Second.Length > 0)
                    .ToDictionary(p => p.First, p => RemoteText.Decode(Convert.FromBase64String(p.Second)));
        });
}
