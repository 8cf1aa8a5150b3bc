using System.Text.RegularExpressions;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>The flag <c>initial-cluster-state</c> in the text of a manifest or a kubeadm configuration. etcd reads it only when it starts
/// without data: <c>new</c> then bootstraps a cluster, and <c>existing</c> joins one. A member with data ignores the flag, so a
/// difference between the two values is never drift.</summary>
internal static partial class InitialClusterState
{
    public const string Flag = "initial-cluster-state";
    public const string New = "new";
    public const string Existing = "existing";

    /// <summary>The text as it must be written for a topology: with <c>existing</c> once the cluster has been bootstrapped.</summary>
    public static string For(EtcdTopology topology, string text) => topology.ClusterId is null ? text : With(text, Existing);

    /// <summary>The text with the other value.</summary>
    public static string Opposite(string text) => IsNew(text) ? With(text, Existing) : With(text, New);

    public static bool IsNew(string text) => Value().Match(text).Value == New;

    /// <summary>Whether two texts differ in nothing but this flag's value.</summary>
    public static bool AreEquivalent(string one, string? other) => other is not null && With(one, New) == With(other, New);

    private static string With(string text, string value) => Value().Replace(text, value);

    // A flag of a manifest, an entry of a map (up to v1beta3), or a name followed by its value (v1beta4).
    [GeneratedRegex(@"(?<=initial-cluster-state\W+(?:value\W+)?)(?:new|existing)\b")]
    private static partial Regex Value();
}
