using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>Everything that concerns a member on its host, seen in one round trip that changes nothing.</summary>
/// <param name="Texts">Texts of files, by the path they were asked for; of those that are there and short.</param>
internal sealed record MemberFacts(MemberTarget Target, HostAnswer Answer, HostEtcd Etcd, IReadOnlyDictionary<string, string> Texts)
{
    // Larger files are none of those that are written here. A link has no text: what it leads to may be a private key, and a text is shown
    // and saved. What the SSH user may exchange meanwhile is read as that user.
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

    /// <summary>Asks for the texts of files, by path; of those that are there and short.</summary>
    public static HostQuery<IReadOnlyDictionary<string, string>> TextsOf(IReadOnlyList<string> paths)
        => new(TextFunction + string.Concat(paths.Select(path => $"text {PosixShell.Quote(path)}\n")), answer =>
        {
            string[] found = answer.Values("text");
            return found.Length != paths.Count ? throw answer.Unreadable()
                : paths.Zip(found).Where(p => p.Second.Length > 0)
                    .ToDictionary(p => p.First, p => RemoteText.Decode(Convert.FromBase64String(p.Second)));
        });
}
