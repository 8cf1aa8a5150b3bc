using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>An operation that takes several steps and leaves the cluster in an intermediate state until it is finished.</summary>
internal enum OperationKind
{
    Upgrade,
    CaRotation,
    MemberChange,
}

/// <summary>Records on the hosts that an operation has started, so that every workstation knows about it. A record is a file that holds
/// the command which finishes the operation. A restore has its own record, <see cref="RestoreRecord"/>.</summary>
/// <remarks>
/// A host that is unreachable when the operation finishes keeps its record. Readers therefore trust a record only while the cluster is in
/// the intermediate state.
/// </remarks>
internal static class OperationRecord
{
    public const string Folder = "/var/lib/etcdha/unfinished";

    /// <summary>The query for a host's unfinished operations, each with the command that finishes it.</summary>
    public static HostQuery<IReadOnlyDictionary<OperationKind, string>> Query { get; } = new(
        $$"""
        for kind in {{string.Join(' ', Enum.GetNames<OperationKind>())}}; do
            if [ -f "{{Folder}}/$kind" ]; then printf 'unfinished|%s|%s\n' "$kind" "$(head -c 400 "{{Folder}}/$kind" | head -n 1)"; fi
        done
        """.ReplaceLineEndings("\n"),
        answer => answer.Rows("unfinished", 2).ToDictionary(row => Enum.Parse<OperationKind>(row[0]), row => RemoteText.Sanitize(row[1])));

    /// <summary>
    /// Returns the finishing commands that the members' hosts have recorded for one kind of operation. Skips unreachable hosts.
    /// </summary>
    public static async Task<IReadOnlyList<string>> FindAsync(
        ClusterHosts hosts, IEnumerable<EtcdMember> members, OperationKind kind, CancellationToken cancellationToken)
    {
        IReadOnlyDictionary<OperationKind, string>?[] found =
            await Task.WhenAll(members.Select(member => hosts.TryQueryAsync(member, Query, TimeSpan.FromSeconds(10), cancellationToken)));
        return [.. found.Select(records => records?.GetValueOrDefault(kind)).OfType<string>()];
    }

    /// <summary>Writes the record on every connected host. The caller holds their locks.</summary>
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

    /// <summary>Removes the record from every connected host. The caller holds their locks.</summary>
    public static Task EndAsync(ClusterHosts hosts, OperationKind kind, CancellationToken cancellationToken)
        => hosts.ChangeConnectedAsync("record the end of the operation", $"rm -f {Folder}/{kind}\n", cancellationToken);
}
