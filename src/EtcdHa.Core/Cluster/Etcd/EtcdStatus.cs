using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;
using Etcdserverpb;
using Google.Protobuf;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>A member's status. What its server does not tell is null, never zero: 3.3 has no applied index, only 3.6 a quota.</summary>
internal static class EtcdStatus
{
    // Numbers of etcd's rpc.proto, StatusResponse; the generated message is older than these fields.
    private const int StorageVersionField = 11;
    private const int DbSizeQuotaField = 12;
    private const int DowngradeField = 13;

    // And of its DowngradeInfo.
    private const int EnabledField = 1;
    private const int TargetVersionField = 2;

    public static EtcdEndpointHealth AddTo(EtcdEndpointHealth row, StatusResponse? status)
    {
        if (status is null)
        {
            return row;
        }

        return Newer(row, status) with
        {
            Version = RemoteText.Clean(status.Version),
            MemberId = status.Header is { } header ? EtcdIds.Hex(header.MemberId) : null,
            ClusterId = status.Header is { } same ? EtcdIds.Hex(same.ClusterId) : null,
            IsLeader = status.Leader != 0 && status.Leader == status.Header?.MemberId,
            IsLearner = status.IsLearner,
            LeaderId = status.Leader == 0 ? null : EtcdIds.Hex(status.Leader),
            RaftTerm = status.RaftTerm,
            RaftIndex = status.RaftIndex,
            RaftAppliedIndex = status.RaftAppliedIndex == 0 ? null : status.RaftAppliedIndex,
            DbSize = status.DbSize < 0 ? null : status.DbSize,
            DbSizeInUse = status.DbSizeInUse <= 0 ? null : status.DbSizeInUse,
        };
    }

    /// <summary>The rows of one check, each with how far its cluster is.</summary>
    public static IEnumerable<EtcdEndpointHealth> Compare(IReadOnlyCollection<EtcdEndpointHealth> rows) => rows.Select(
        row => row with { ClusterRaftIndex = rows.Where(other => other.ClusterId == row.ClusterId).Max(other => other.RaftIndex) });

    private static EtcdEndpointHealth Newer(EtcdEndpointHealth row, StatusResponse status)
    {
        using var input = new CodedInputStream(status.ToByteArray());
        while (input.ReadTag() is var tag and not 0)
        {
            if (tag == WireFormat.MakeTag(StorageVersionField, WireFormat.WireType.LengthDelimited))
            {
                row = row with { StorageVersion = input.ReadString() is { Length: > 0 } version ? RemoteText.Clean(version) : null };
            }
            else if (tag == WireFormat.MakeTag(DbSizeQuotaField, WireFormat.WireType.Varint))
            {
                row = row with { DbSizeQuota = input.ReadInt64() is > 0 and var quota ? quota : null };
            }
            else if (tag == WireFormat.MakeTag(DowngradeField, WireFormat.WireType.LengthDelimited))
            {
                row = row with { DowngradeTarget = DowngradeTarget(input.ReadBytes()) };
            }
            else
            {
                input.SkipLastField();
            }
        }

        return row;
    }

    // One that was cancelled or is over may keep its version.
    private static string? DowngradeTarget(ByteString downgrade)
    {
        (bool isEnabled, string? version) = (false, null);
        using CodedInputStream input = downgrade.CreateCodedInput();
        while (input.ReadTag() is var tag and not 0)
        {
            if (tag == WireFormat.MakeTag(EnabledField, WireFormat.WireType.Varint))
            {
                isEnabled = input.ReadBool();
            }
            else if (tag == WireFormat.MakeTag(TargetVersionField, WireFormat.WireType.LengthDelimited))
            {
                version = RemoteText.Clean(input.ReadString());
            }
            else
            {
                input.SkipLastField();
            }
        }

        return isEnabled ? version : null;
    }
}
