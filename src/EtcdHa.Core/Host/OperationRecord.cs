using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>An operation that takes several steps and leaves the cluster in an intermediate state until it is finished.</summary>
internal enum OperationKind
{
    Upgrade,
    CaRotation,
    MemberChange,
    Migration,
    Installation,
}

/// <summary>
/// Writes a marker file on each host while a multi-step operation is unfinished, so that every workstation can detect an interrupted
/// operation. The marker file contains the command that finishes the operation. Restores use <see cref="RestoreRecord"/> instead.
/// </summary>
/// <remarks>
/// A marker file can be out of date, because it stays on a host that is unreachable when the operation finishes. EtcdHa therefore trusts a
/// marker file only if the cluster's state also shows that the operation is unfinished.
/// </remarks>
internal static class OperationRecord
{
    public const string Folder = "/var/lib/etcdha/unfinished";

    /// <summary>
    /// A query that lists the operations that are marked as unfinished on a host. For each operation, the result has the command that the
    /// user must run to finish it.
    /// </summary>
    public static HostQuery<IReadOnlyDictionary<OperationKind, string>> Query { get; } = new(
        $$"""
        for kind in {{string.Join(' ', Enum.GetNames<OperationKind>())}}; do
            if [ -f "{{Folder}}/$kind" ]; then printf 'unfinished|%s|%s\n' "$kind" "$(head -c 2000 "{{Folder}}/$kind" | head -n 1)"; fi
        done
        """.ReplaceLineEndings("\n"),
        answer => answer.Rows("unfinished", 2)
            .ToDictionary(row => Enum.Parse<OperationKind>(row[0]), row => TerminalText.Sanitize(row[1])));

    /// <summary>
    /// Returns the command lines that the user must run to finish an interrupted operation, such as an upgrade. The operation saved these
    /// command lines in marker files on the members' hosts. Unreachable hosts are skipped.
    /// </summary>
    public static async Task<IReadOnlyList<string>> FindAsync(
        ClusterHosts hosts, IEnumerable<EtcdMember> members, OperationKind kind, CancellationToken cancellationToken)
    {
        IReadOnlyDictionary<OperationKind, string>?[] found =
            await Task.WhenAll(members.Select(member => hosts.TryQueryAsync(member, Query, TimeSpan.FromSeconds(10), cancellationToken)));
        return [.. found.Select(records => records?.GetValueOrDefault(kind)).OfType<string>()];
    }

    /// <summary>
    /// Writes a file that marks an operation as unfinished on every connected host. The caller must hold the hosts' locks.
    /// </summary>
    public static Task BeginAsync(ClusterHosts hosts, OperationKind kind, string finishCommand, CancellationToken cancellationToken)
        => hosts.ChangeConnectedAsync(
            "record the start of the operation",
            $"""
            mkdir -p {Folder}
            printf '%s\n' {PosixShell.Quote(finishCommand)} > {Folder}/.new
            sync {Folder}/.new
            mv -f {Folder}/.new {Folder}/{kind}

            """.ReplaceLineEndings("\n"),
            cancellationToken);

    /// <summary>
    /// Removes the file that marks an operation as unfinished from every connected host. The caller must hold the hosts' locks.
    /// </summary>
    public static Task EndAsync(ClusterHosts hosts, OperationKind kind, CancellationToken cancellationToken)
        => hosts.ChangeConnectedAsync("record the end of the operation", $"rm -f {Folder}/{kind}\n", cancellationToken);
}
