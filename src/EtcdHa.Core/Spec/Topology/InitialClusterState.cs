using System.Text.RegularExpressions;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Reads and edits the flag <c>initial-cluster-state</c> in the text of a manifest or a kubeadm configuration. etcd uses this flag only
/// when it starts without data: <c>new</c> creates a cluster, and <c>existing</c> joins one. A member that has data ignores the flag, so
/// EtcdHa never reports the flag's value as a difference from the topology.
/// </summary>
internal static partial class InitialClusterState
{
    public const string Flag = "initial-cluster-state";
    public const string New = "new";
    public const string Existing = "existing";

    /// <summary>
    /// Sets <c>initial-cluster-state</c> to <c>existing</c> in the text of a manifest or kubeadm configuration, and returns the result. If
    /// the topology's cluster has not been bootstrapped yet, returns the text unchanged.
    /// </summary>
    public static string For(EtcdTopology topology, string text) => topology.ClusterId is null ? text : With(text, Existing);

    /// <summary>
    /// Returns a manifest or kubeadm configuration with <c>initial-cluster-state</c> changed from <c>new</c> to <c>existing</c>, or the
    /// reverse.
    /// </summary>
    public static string Opposite(string text) => IsNew(text) ? With(text, Existing) : With(text, New);

    public static bool IsNew(string text) => Value().Match(text).Value == New;

    /// <summary>
    /// Checks whether two manifests, or two kubeadm configurations, are equal apart from the value of <c>initial-cluster-state</c>.
    /// </summary>
    public static bool AreEquivalent(string one, string? other) => other is not null && With(one, New) == With(other, New);

    private static string With(string text, string value) => Value().Replace(text, value);

    // Matches the value of initial-cluster-state ("new" or "existing") in a manifest, or in the extraArgs of a kubeadm configuration.
    // extraArgs is a map up to v1beta3, and a list of name and value pairs in v1beta4.
    [GeneratedRegex(@"(?<=initial-cluster-state\W+(?:value\W+)?)(?:new|existing)\b")]
    private static partial Regex Value();
}
