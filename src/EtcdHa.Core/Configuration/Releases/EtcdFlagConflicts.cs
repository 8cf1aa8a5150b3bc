namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// Finds flags that are set under both their old <c>experimental-</c> name and their new name, which makes etcd 3.6 exit. This happens if
/// an extra argument has the old name, and kubeadm adds the new one. See experimentalFlagMigrationMap and
/// SetFeatureGatesFromExperimentalFlags in server/embed/config.go of etcd v3.6.8.
/// </summary>
internal static class EtcdFlagConflicts
{
    public const string OldPrefix = "experimental-";

    /// <summary>
    /// The feature gate that replaced each experimental flag (server/features/etcd_features.go). The other flags only lost their prefix.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Features { get; } = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["experimental-stop-grpc-service-on-defrag"] = "StopGRPCServiceOnDefrag",
        ["experimental-initial-corrupt-check"] = "InitialCorruptCheck",
        ["experimental-compact-hash-check-enabled"] = "CompactHashCheck",
        ["experimental-txn-mode-write-with-shared-buffer"] = "TxnModeWriteWithSharedBuffer",
        ["experimental-enable-lease-checkpoint"] = "LeaseCheckpoint",
        ["experimental-enable-lease-checkpoint-persist"] = "LeaseCheckpointPersist",
    };

    /// <summary>Returns the first conflict, or null if there is none.</summary>
    public static (string Old, string New)? Find(IReadOnlyCollection<EtcdNameValue> arguments)
    {
        foreach (string old in arguments.Select(a => a.Name).Where(n => n.StartsWith(OldPrefix, StringComparison.Ordinal)))
        {
            string renamed = old[OldPrefix.Length..];
            EtcdNameValue? other = Features.TryGetValue(old, out string? feature)
                ? arguments.FirstOrDefault(a => a.Name == EtcdFlags.FeatureGates && a.Value.Contains(feature, StringComparison.Ordinal))
                : arguments.FirstOrDefault(a => a.Name == renamed);
            if (other is not null)
            {
                return (old, feature is null ? renamed : $"{EtcdFlags.FeatureGates}={feature}");
            }
        }

        return null;
    }
}
