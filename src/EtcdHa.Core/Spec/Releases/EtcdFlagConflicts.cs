namespace EtcdHa.Core.Spec.Releases;

/// <summary>
/// Finds etcd flags that are set twice: under their old <c>experimental-</c> name and under their new name. etcd 3.6 accepts either name,
/// but exits if it gets both. Such a conflict can arise when the user's extra arguments still use the old name, because kubeadm adds the
/// new name by default. See experimentalFlagMigrationMap and SetFeatureGatesFromExperimentalFlags in server/embed/config.go of etcd v3.6.8.
/// </summary>
internal static class EtcdFlagConflicts
{
    public const string OldPrefix = "experimental-";

    /// <summary>
    /// Maps each experimental etcd flag that became a feature gate to the name of that gate (server/features/etcd_features.go).
    /// Experimental flags that are not listed here were only renamed: they lost the prefix <c>experimental-</c>.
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

    /// <summary>
    /// Returns the first etcd flag that is set under both its old <c>experimental-</c> name and its new name; null if there is no such
    /// flag.
    /// </summary>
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
