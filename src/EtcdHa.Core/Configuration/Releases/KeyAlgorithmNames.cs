namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// Converts between key algorithms and the names that kubeadm uses for them in <c>ClusterConfiguration.encryptionAlgorithm</c>, such as
/// <c>RSA-2048</c>.
/// </summary>
internal static class KeyAlgorithmNames
{
    private static readonly (EtcdKeyAlgorithm Algorithm, string Name)[] Names =
    [
        (EtcdKeyAlgorithm.Rsa2048, "RSA-2048"),
        (EtcdKeyAlgorithm.Rsa3072, "RSA-3072"),
        (EtcdKeyAlgorithm.Rsa4096, "RSA-4096"),
        (EtcdKeyAlgorithm.EcdsaP256, "ECDSA-P256"),
        (EtcdKeyAlgorithm.EcdsaP384, "ECDSA-P384"),
    ];

    public static IReadOnlyList<string> All { get; } = [.. Names.Select(n => n.Name)];

    public static string KubeadmName(this EtcdKeyAlgorithm algorithm) => Names.Single(n => n.Algorithm == algorithm).Name;

    /// <summary>Returns the algorithm with this kubeadm name, or null if the name is unknown.</summary>
    public static EtcdKeyAlgorithm? Find(string name) =>
        Names.Where(n => n.Name == name).Select(n => (EtcdKeyAlgorithm?)n.Algorithm).FirstOrDefault();
}
