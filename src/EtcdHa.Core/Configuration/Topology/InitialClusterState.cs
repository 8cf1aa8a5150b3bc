using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Topology;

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

    /// <summary>Sets the flag to <c>existing</c> if the cluster has been bootstrapped. Otherwise the text is unchanged.</summary>
    public static string For(EtcdTopology topology, string text) => topology.ClusterId is null ? text : With(text, Existing);

    /// <summary>Changes the flag from <c>new</c> to <c>existing</c>, or the reverse.</summary>
    public static string Opposite(string text) => IsNew(text) ? With(text, Existing) : With(text, New);

    public static string AsNew(string text) => With(text, New);

    public static bool IsNew(string text) => Value().Match(text).Value == New;

    /// <summary>Checks whether two texts are equal apart from the flag's value.</summary>
    public static bool AreEquivalent(string one, string? other) => other is not null && With(one, New) == With(other, New);

    private static string With(string text, string value) => Value().Replace(text, value);

    // Matches the value in a manifest, or in extraArgs, which is a map up to v1beta3 and a list of names and values in v1beta4.
    [GeneratedRegex(@"(?<=initial-cluster-state\W+(?:value\W+)?)(?:new|existing)\b")]
    private static partial Regex Value();
}
