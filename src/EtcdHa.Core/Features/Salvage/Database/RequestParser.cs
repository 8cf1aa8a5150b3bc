using System.Text;
using EtcdHa.Core.Documents.Snapshots;
using Etcdserverpb;
using Google.Protobuf;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>Reads the request in one entry of the write-ahead log. Source: etcdserverpb.InternalRaftRequest.</summary>
internal readonly ref struct RequestParser
{
    private const int PutField = 4;
    private const int DeleteField = 5;
    private const int TransactionField = 6;
    private const int GrantField = 8;
    private const int RevokeField = 9;
    private const int AlarmField = 10;
    private const int HeaderField = 100;
    private const int EnableAuthField = 1000;

    private readonly ReadOnlySpan<byte> _request;
    private readonly FilePart _place;
    private readonly long _index;
    private readonly HashSet<string> _keys;

    /// <param name="place">Where <paramref name="request"/> is in its file.</param>
    /// <param name="keys">The keys so far. All requests for a key share one string.</param>
    public RequestParser(ReadOnlySpan<byte> request, FilePart place, long index, HashSet<string> keys)
    {
        // Only a request of the v3 API has this header.
        _request = ProtobufReader.Find(request, HeaderField).Field == 0 ? [] : request;
        _place = place;
        _index = index;
        _keys = keys;
    }

    public bool EnablesAuthentication => ProtobufReader.Find(_request, EnableAuthField).Field != 0;

    /// <summary>Get for any request that changes no alarm.</summary>
    public AlarmRequest.Types.AlarmAction AlarmAction => (AlarmRequest.Types.AlarmAction)ReadAlarmField(AlarmRequest.ActionFieldNumber);

    public bool RaisesNoSpaceAlarm => AlarmAction == AlarmRequest.Types.AlarmAction.Activate
        && ReadAlarmField(AlarmRequest.AlarmFieldNumber) == (long)AlarmType.Nospace;

    /// <summary>Returns null for a request that changes neither keys nor leases.</summary>
    /// <exception cref="InvalidProtocolBufferException">The request is malformed.</exception>
    /// <exception cref="InvalidDataException">etcd cannot have logged the request.</exception>
    public LoggedRequest? Parse(long term)
    {
        for (ProtobufReader field = new(_request); field.Next();)
        {
            if (ParseOperation(field.Field, field.Bytes) is { } operation)
            {
                ReadOnlySpan<byte> user = ProtobufReader.Find(ProtobufReader.Find(_request, HeaderField).Bytes, 2).Bytes;
                return new(_index, term, operation) { NeedsPermission = !user.SequenceEqual("root"u8) };
            }
        }

        return null;
    }

    private long ReadAlarmField(int field) => ProtobufReader.Find(ProtobufReader.Find(_request, AlarmField).Bytes, field).Number;

    private LoggedOperation? ParseOperation(int field, ReadOnlySpan<byte> message) => field switch
    {
        PutField => ToPut(PutRequest.Parser.ParseFrom(message), []),
        DeleteField => ToDeletion(DeleteRangeRequest.Parser.ParseFrom(message), []),
        TransactionField => ToTransaction(TxnRequest.Parser.ParseFrom(message)),
        GrantField => ToGrant(LeaseGrantRequest.Parser.ParseFrom(message)),
        RevokeField => ToRevocation(LeaseRevokeRequest.Parser.ParseFrom(message)),
        _ => null,
    };

    private static LoggedGrant ToGrant(LeaseGrantRequest grant) => new(grant.ID, grant.TTL);

    // Keys without a lease have the lease 0, which cannot be revoked.
    private static LoggedRevocation? ToRevocation(LeaseRevokeRequest revocation) => revocation.ID == 0 ? null : new(revocation.ID);

    private static long? FindExpected(KeyRange keys, LoggedCondition[] conditions)
        => Array.Find(conditions, condition => condition.ExpectsRevision && condition.Keys == keys)?.Number;

    private LoggedTransaction ToTransaction(TxnRequest transaction)
    {
        var conditions = new LoggedCondition[transaction.Compare.Count];
        for (int i = 0; i < conditions.Length; i++)
        {
            // The targets are alternatives, so all numbers but one are 0.
            Compare compare = transaction.Compare[i];
            long number = compare.ModRevision | compare.CreateRevision | compare.Version | compare.Lease;
            byte[] value = compare.Value.IsEmpty ? [] : compare.Value.ToByteArray();
            conditions[i] = new(ToRange(compare.Key, compare.RangeEnd), compare.Target, compare.Result, number, value);
        }

        return new(conditions, ToBranch(transaction.Success, conditions), ToBranch(transaction.Failure, []));
    }

    private LoggedOperation[] ToBranch(IEnumerable<RequestOp> operations, LoggedCondition[] conditions)
    {
        List<LoggedOperation> branch = [];
        foreach (RequestOp operation in operations)
        {
            switch (operation.RequestCase)
            {
                case RequestOp.RequestOneofCase.RequestPut:
                    branch.Add(ToPut(operation.RequestPut, conditions));
                    break;
                case RequestOp.RequestOneofCase.RequestDeleteRange:
                    branch.Add(ToDeletion(operation.RequestDeleteRange, conditions));
                    break;
                case RequestOp.RequestOneofCase.RequestTxn:
                    branch.Add(ToTransaction(operation.RequestTxn));
                    break;
                case RequestOp.RequestOneofCase.RequestRange when operation.RequestRange.Revision != 0:
                    branch.Add(new LoggedRead());
                    break;
            }
        }

        return [.. branch];
    }

    private LoggedPut ToPut(PutRequest put, LoggedCondition[] conditions)
    {
        if (put.Key.IsEmpty)
        {
            throw new InvalidDataException("etcd logs no put without a key.");
        }

        KeyRange key = ToRange(put.Key, ByteString.Empty);

        // The parser does not say where the value is. Any place with the same bytes will do.
        FilePart value = new(_place.File, _place.Offset + _request.IndexOf(put.Value.Span), put.Value.Length);
        return new()
        {
            Index = _index,
            Keys = key,
            Expected = FindExpected(key, conditions),
            Value = put.IgnoreValue ? null : value,
            Checksum = Crc32C.Of(put.Value.Span),
            Lease = put.IgnoreLease ? null : put.Lease,
        };
    }

    private LoggedDeletion ToDeletion(DeleteRangeRequest deletion, LoggedCondition[] conditions)
    {
        KeyRange keys = ToRange(deletion.Key, deletion.RangeEnd);
        return new() { Index = _index, Keys = keys, Expected = FindExpected(keys, conditions) };
    }

    private KeyRange ToRange(ByteString first, ByteString end)
    {
        string key = Encoding.Latin1.GetString(first.Span);
        if (!_keys.TryGetValue(key, out string? shared))
        {
            shared = key;
            _keys.Add(key);
        }

        return new(shared, Encoding.Latin1.GetString(end.Span));
    }
}
