using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>Checks that the members' kubeadm files agree on every cluster-wide setting. An omitted value is equal to its default.</summary>
internal static class KubeadmConfigConsistency
{
    /// <summary>Throws at the first setting that differs, and names the two files.</summary>
    public static void Check(IReadOnlyList<KubeadmConfigFile> files, IReadOnlyList<KubeadmMember> members)
    {
        var defaults = new EtcdTopology { Members = [], KubernetesVersion = "" };
        IReadOnlyList<(string Name, MemberUrl Url)> all = LongestMemberList(members);
        (string What, Func<int, string?> Value)[] common =
        [
            ("apiVersion", i => files[i].Config.ApiVersion),
            ("kubernetesVersion", i => Version(files[i].Config.KubernetesVersion)),
            ("initial-cluster",
                i => string.Join(',', (members[i].Cluster.All(all.Contains) ? all : members[i].Cluster)
                    .OrderBy(m => m.Name, StringComparer.Ordinal).Select(m => $"{m.Name}={m.Url}"))),
            (MemberArguments.InitialClusterToken, i => members[i].Token),
            ("imageRepository", i => files[i].Config.ImageRepository ?? files[i].Config.ClusterImageRepository),
            ("imageTag", i => files[i].Config.ImageTag),
            ("dataDir", i => files[i].Config.DataDirectory ?? defaults.DataDir),
            ("certificatesDir", i => files[i].Config.CertificatesDirectory ?? defaults.CertificatesDir),
            ("encryptionAlgorithm", i => files[i].Config.EncryptionAlgorithm ?? defaults.EncryptionAlgorithm.KubeadmName()),
            ("certificateValidityPeriod",
                i => GoDuration.Format(files[i].Config.CertificateValidityPeriod ?? defaults.CertificateValidityPeriod)),
            ("caCertificateValidityPeriod",
                i => GoDuration.Format(files[i].Config.CaCertificateValidityPeriod ?? defaults.CaCertificateValidityPeriod)),
            ("the health check timeout", i => GoDuration.Format(files[i].Config.HealthCheckTimeout ?? defaults.HealthCheckTimeout)),
        ];
        foreach ((string what, Func<int, string?> value) in common)
        {
            int other = Enumerable.Range(1, files.Count - 1).FirstOrDefault(i => value(i) != value(0));
            if (other > 0)
            {
                throw new EtcdTopologyException(
                    EtcdError.KubeadmConfigConflict, files[0].Source, files[other].Source, what, Display(value(0)), Display(value(other)))
                {
                    Subject = files[other].Source,
                };
            }
        }
    }

    /// <summary>If members were added one at a time, only the last member's <c>initial-cluster</c> lists all members.</summary>
    public static IReadOnlyList<(string Name, MemberUrl Url)> LongestMemberList(IEnumerable<KubeadmMember> members)
        => members.Select(m => m.Cluster).MaxBy(cluster => cluster.Count)!;

    private static string? Version(string? text)
        => KubernetesVersion.TryParse(text, out KubernetesVersion version) ? version.ToString() : text;

    private static string Display(string? value) => string.IsNullOrEmpty(value) ? "nothing" : $"'{value}'";
}
