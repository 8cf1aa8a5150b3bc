using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Creates cluster UIDs. etcd's cluster ID cannot identify a cluster's data: a restore changes the ID although the data is the same, and an
/// empty bootstrap keeps the ID although the data is gone.
/// </summary>
internal static class ClusterUid
{
    /// <summary>The etcd key that holds the UID, so that every snapshot has it. Kubernetes ignores keys outside /registry.</summary>
    public const string Key = "/etcdha/cluster-uid";

    public static string New() => Guid.NewGuid().ToString();

    /// <summary>Returns the UID of a cluster that has none recorded yet. Every operator computes the same value.</summary>
    /// <param name="caSha256">The fingerprint of the CA certificate; null if the cluster ID is unique by itself.</param>
    public static string Derive(string clusterId, string? caSha256)
        => new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{clusterId} {caSha256}")).AsSpan(0, 16)).ToString();

    /// <summary>Returns the text if it is a valid UID; otherwise null.</summary>
    public static string? Parse(string? text) => Guid.TryParseExact(text, "D", out Guid uid) && uid.ToString() == text ? text : null;
}
