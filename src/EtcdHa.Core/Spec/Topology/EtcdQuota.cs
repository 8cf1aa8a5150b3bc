using System.Globalization;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>How large a member's database may become before the alarm NOSPACE stops all writes.</summary>
internal static class EtcdQuota
{
    public const string Flag = "quota-backend-bytes";

    /// <summary>etcd's own: server/storage/quota.go, DefaultQuotaBytes.</summary>
    public const long Default = 2L << 30;

    /// <summary>In bytes.</summary>
    public static long Of(EtcdTopology topology, EtcdMember member)
        => long.TryParse(member.ExtraValue(topology, Flag), NumberStyles.None, CultureInfo.InvariantCulture, out long quota) && quota > 0
            ? quota : Default;
}
