using Etcdserverpb;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>An entry of the write-ahead log that can change keys. The log records neither its revision, nor whether it succeeded.</summary>
/// <param name="Index">The Raft index.</param>
internal sealed record LoggedRequest(long Index, long Term, LoggedOperation Operation)
{
    /// <summary>Whether a user other than root has sent it, whom etcd's authentication may have refused.</summary>
    public bool NeedsPermission { get; init; }

    /// <summary>Whether it changes one key if that key still has a revision, as each write of an object by an API server does.</summary>
    public bool IsOptimisticWrite => Operation is LoggedTransaction { Conditions.Count: 1, Success: [LoggedWrite { Expected: not null }] };

    /// <summary>Whether etcd refuses it during a NOSPACE alarm. Source: applierV3Capped and costTxn.</summary>
    public bool NeedsSpace => Operation is LoggedTransaction transaction
        ? transaction.Success.Concat(transaction.Failure).OfType<LoggedPut>().Any()
        : Operation is LoggedPut or LoggedGrant;

    /// <summary>The writes in all branches.</summary>
    public IEnumerable<LoggedWrite> Writes => Operation.Writes;
}

internal abstract class LoggedOperation
{
    public virtual IEnumerable<LoggedWrite> Writes => [];
}

/// <param name="End">Empty for a single key, and <c>\0</c> for all keys from <paramref name="Key"/> on.</param>
internal readonly record struct KeyRange(string Key, string End)
{
    public bool IsSingleKey => End.Length == 0;

    public bool Contains(string key)
    {
        if (IsSingleKey)
        {
            return key == Key;
        }

        return string.CompareOrdinal(key, Key) >= 0 && (End == "\0" || string.CompareOrdinal(key, End) < 0);
    }
}

internal abstract class LoggedWrite : LoggedOperation
{
    /// <summary>The Raft index of its request.</summary>
    public required long Index { get; init; }

    public required KeyRange Keys { get; init; }

    /// <summary>
    /// The mod_revision that the key had to have, which is 0 for a creation. Null if the write had no such condition. Every write of
    /// an object by an API server has one.
    /// </summary>
    public required long? Expected { get; init; }

    public override IEnumerable<LoggedWrite> Writes => [this];
}

internal sealed class LoggedPut : LoggedWrite
{
    /// <summary>Null if the key keeps its value.</summary>
    public required FilePart? Value { get; init; }

    /// <summary>The CRC-32C of the value.</summary>
    public required uint Checksum { get; init; }

    /// <summary>0 for none; null if the key keeps its lease.</summary>
    public required long? Lease { get; init; }
}

internal sealed class LoggedDeletion : LoggedWrite;

/// <param name="Number">The revision, version or lease to compare with.</param>
/// <param name="Value">The value to compare with; empty for the other targets.</param>
internal sealed record LoggedCondition(
    KeyRange Keys, Compare.Types.CompareTarget Target, Compare.Types.CompareResult Result, long Number, byte[] Value)
{
    public bool ExpectsRevision => Target == Compare.Types.CompareTarget.Mod && Result == Compare.Types.CompareResult.Equal;
}

internal sealed class LoggedTransaction(LoggedCondition[] conditions, LoggedOperation[] success, LoggedOperation[] failure)
    : LoggedOperation
{
    public IReadOnlyList<LoggedCondition> Conditions => conditions;

    public IReadOnlyList<LoggedOperation> Success => success;

    public IReadOnlyList<LoggedOperation> Failure => failure;

    public override IEnumerable<LoggedWrite> Writes => success.Concat(failure).SelectMany(operation => operation.Writes);
}

/// <summary>A read of an earlier revision. If that has been compacted, the whole transaction fails.</summary>
internal sealed class LoggedRead : LoggedOperation;

internal sealed class LoggedGrant(long lease, long seconds) : LoggedOperation
{
    public long Lease => lease;

    public long Seconds => seconds;
}

/// <summary>The end of a lease, also by expiry. The log does not name the keys that etcd deletes with it.</summary>
internal sealed class LoggedRevocation(long lease) : LoggedOperation
{
    public long Lease => lease;
}
