using System.Globalization;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>The maximum size of a member's database. Above this size, the NOSPACE alarm blocks all writes.</summary>
internal static class EtcdQuota
{
    public const string Flag = "quota-backend-bytes";

    /// <summary>In bytes (DefaultQuotaBytes in etcd's server/storage/quota.go).</summary>
    public const long Default = 2L << 30;

    /// <summary>Returns a member's quota in bytes.</summary>
    public static long Of(EtcdTopology topology, EtcdMember member) => Parse(member.ExtraValue(topology, Flag));

    /// <summary>Returns the quota, in bytes, for a value of the flag. etcd uses its default if the flag is missing or 0.</summary>
    public static long Parse(string? value)
        => long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out long quota) && quota > 0 ? quota : Default;
}
