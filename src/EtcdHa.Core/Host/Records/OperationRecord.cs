using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Records;

/// <summary>An operation that takes several steps and leaves the cluster in an intermediate state until it is finished.</summary>
internal enum OperationKind
{
    Upgrade,
    CaRotation,
    MemberChange,
    Migration,
    Installation,
    ObjectRestore,
    ControllerHold,

    /// <summary>An operation of a newer version. See <see cref="UnknownRecord"/>.</summary>
    Other,
}

/// <summary>
/// An unfinished operation, as each host records it, so that every workstation can detect an interruption. The file holds the operation's
/// parameters as JSON. <see cref="ToString"/> builds the command that started it. Restores use <c>RestoreRecord</c> instead.
/// </summary>
/// <remarks>A record stays on a host that is unreachable when the operation finishes. It therefore counts only if the cluster's state also
/// shows that the operation is unfinished.</remarks>
internal partial record OperationRecord([property: JsonIgnore] OperationKind Kind)
{
    public const string Folder = "/var/lib/etcdha/unfinished";

    /// <summary>The name of the step in a host's journal. <see cref="HostRuns.HasInstallation"/> reads it from stored journals.</summary>
    public const string BeginStep = "record the start of the operation";

    // No version names a kind with other characters than these, so a file such as Upgrade.tmp or Upgrade~ is a temporary one.
    public static HostQuery<IReadOnlyList<OperationRecord>> Query { get; } = new(
        $$"""
        for file in {{Folder}}/*; do
            case ${file##*/} in *[!A-Za-z0-9_-]*) continue ;; esac
            if [ -f "$file" ]; then printf 'unfinished|%s|%s\n' "${file##*/}" "$(head -c 2000 "$file" | head -n 1)"; fi
        done
        """.ReplaceLineEndings("\n"),
        answer => [.. answer.Rows("unfinished", 2).Select(row => ParseFile(row[0], row[1])).OrderBy(record => record.Kind)]);

    /// <summary>Whether the values may be put into a command for the operator. Text from a host must never become code.</summary>
    protected virtual bool IsValid => true;

    /// <summary>Parses the text of <see cref="ToJson"/>. An invalid record still counts as unfinished, but has no parameters.</summary>
    public static OperationRecord Parse(OperationKind kind, string json)
    {
        try
        {
            OperationRecord? record = kind switch
            {
                OperationKind.Upgrade => JsonSerializer.Deserialize<UpgradeRecord>(json),
                OperationKind.CaRotation => JsonSerializer.Deserialize<RotationRecord>(json),
                OperationKind.MemberChange => JsonSerializer.Deserialize<MemberChangeRecord>(json),
                OperationKind.Migration => JsonSerializer.Deserialize<MigrationRecord>(json),
                OperationKind.ObjectRestore => JsonSerializer.Deserialize<ObjectRestoreRecord>(json),
                _ => null,
            };
            return record is { IsValid: true } ? record : new(kind);
        }
        catch (JsonException)
        {
            return new(kind);
        }
    }

    /// <summary>Returns the records on the members' hosts. Unreachable hosts are skipped.</summary>
    public static async Task<IReadOnlyList<OperationRecord>> FindAsync(
        ClusterHosts hosts, IEnumerable<EtcdMember> members, OperationKind kind, CancellationToken cancellationToken)
    {
        IReadOnlyList<OperationRecord>?[] found =
            await Task.WhenAll(members.Select(member => hosts.QueryIfReachableAsync(member, Query, cancellationToken)));
        return [.. found.SelectMany(records => records ?? []).Where(record => record.Kind == kind)];
    }

    public static string EndScript(OperationKind kind) => $"rm -f {Folder}/{kind}";

    /// <summary>Removes a record from every connected host. The caller must hold the hosts' locks.</summary>
    public static Task EndAsync(ClusterHosts hosts, OperationKind kind, CancellationToken cancellationToken)
        => hosts.ChangeConnectedAsync("record the end of the operation", EndScript(kind) + "\n", cancellationToken);

    /// <summary>Writes the record on every connected host. The caller must hold the hosts' locks.</summary>
    public Task BeginAsync(ClusterHosts hosts, CancellationToken cancellationToken)
        => hosts.ChangeConnectedAsync(BeginStep, BeginScript(), cancellationToken);

    public string BeginScript() => $"""
        mkdir -p {Folder}
        printf '%s\n' {string.Join(' ', MoreLines().Prepend(ToJson()).Select(PosixShell.Quote))} > {Folder}/.new
        sync {Folder}/.new
        mv -f {Folder}/.new {Folder}/{Kind}

        """.ReplaceLineEndings("\n");

    /// <summary>Returns one line. It has no '|', which separates the fields of a host's answer.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, GetType()).Replace("|", @"\u007c", StringComparison.Ordinal);

    public override string ToString() => "an unreadable record";

    /// <summary>Returns the lines after the JSON, which <see cref="Query"/> does not read.</summary>
    protected virtual IEnumerable<string> MoreLines() => [];

    protected static bool IsName(string? text) => NameText().IsMatch(text ?? "");

    protected static bool IsAddress(string text) => AddressText().IsMatch(text);

    private static OperationRecord ParseFile(string name, string json)
    {
        bool isKnown = name != nameof(OperationKind.Other) && Enum.GetNames<OperationKind>().Contains(name);
        return isKnown ? Parse(Enum.Parse<OperationKind>(name), json) : new UnknownRecord(TerminalText.Line(name));
    }

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9_.-]*\z")]
    private static partial Regex NameText();

    [GeneratedRegex(@"\A[0-9a-fA-F.:]+\z")]
    private static partial Regex AddressText();
}
