using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Host.Files;

/// <summary>All facts about a member on its host, gathered in one read-only round trip.</summary>
/// <param name="Texts">The contents of the requested files, by path. Missing files and files over 64 KiB are omitted.</param>
internal sealed record InstallFacts(MemberTarget Target, HostAnswer Answer, HostEtcd Etcd, IReadOnlyDictionary<string, string> Texts)
{
    // Enough for every text file that EtcdHa writes.
    private const int MaximumTextLength = 64 << 10;

    public EtcdMember Member => Target.Member;
    public HostState State => Answer.State;

    public static async Task<InstallFacts> AtAsync(
        HostSession session, MemberTarget target, IEnumerable<HostQuery> queries, IReadOnlyList<string> texts,
        CancellationToken cancellationToken, HostAnswer? known = null)
    {
        HostQuery<HostEtcd> etcd = HostEtcd.Query(target.Topology, target.Member);
        HostQuery<IReadOnlyDictionary<string, string>> text = TextsOf(texts);
        HostAnswer answer = await session.QueryAsync([.. queries, etcd, text], cancellationToken, known: known);
        return new InstallFacts(target, answer, answer.Of(etcd), answer.Of(text));
    }

    /// <summary>Maps each path to its file's content. Missing or empty files, symbolic links and files over 64 KiB are omitted.</summary>
    public static HostQuery<IReadOnlyDictionary<string, string>> TextsOf(IReadOnlyList<string> paths)
    {
        FileRead[] files = [.. paths.Distinct().Select(path => new FileRead(FileReadKind.Text, path))];
        return new("", Read) { Files = files };

        Dictionary<string, string> Read(HostAnswer answer) => files
            .Where(file => answer.Files[file] is { Length: > 0 and <= MaximumTextLength })
            .ToDictionary(file => file.Path, file => TerminalText.Sanitize(answer.Files[file]!));
    }
}
