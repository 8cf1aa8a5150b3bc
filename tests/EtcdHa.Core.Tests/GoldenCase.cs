using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests;

/// <summary>
/// The input and output of a real kubeadm: a folder <c>kubeadm-version/case</c>, or a dump <c>public/NN-certs-k8sversion.txt</c> that has
/// only certificates. A new folder is a new case.
/// </summary>
internal sealed partial record GoldenCase(string Name)
{
    private const int MaxUnknownFields = 20;

    /// <summary>Every folder with a configuration.</summary>
    public static IEnumerable<string> Folders => Directory
        .EnumerateFiles(Golden.PathOf(""), "config.yaml", SearchOption.AllDirectories)
        .Select(f => Path.GetRelativePath(Golden.PathOf(""), Path.GetDirectoryName(f)!).Replace('\\', '/'))
        .Order(StringComparer.Ordinal);

    /// <summary>The folders, except those with a field that kubeadm does not know.</summary>
    public static TheoryData<string> Readable => [.. Folders.Where(n => !n.EndsWith("/unknown-field", StringComparison.Ordinal))];

    public static IEnumerable<string> WithManifest => Folders.Where(n => File.Exists(Golden.PathOf(n + "/etcd.yaml")));

    public static IEnumerable<string> Dumps =>
        Directory.EnumerateFiles(Golden.PathOf("public"), "*-certs-k8s*.txt")
            .Select(f => "public/" + Path.GetFileName(f))
            .Order(StringComparer.Ordinal);

    public static IEnumerable<string> WithCertificates
        => [.. Folders.Where(n => File.Exists(Golden.PathOf(n + "/pki/etcd/ca.crt"))), .. Dumps];

    /// <summary>The version of the kubeadm that was run.</summary>
    public KubernetesVersion Kubeadm => KubernetesVersion.Parse(VersionInName().Match(Name).Groups[1].Value);

    public string ConfigText => Golden.Text($"{Name}/config.yaml");

    public string Manifest => Golden.Text($"{Name}/etcd.yaml");

    /// <summary>The images that <c>kubeadm config images list</c> printed.</summary>
    public IReadOnlyList<string> Images => Golden.Text($"{Name}/images-list.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public bool HasImages => File.Exists(Golden.PathOf($"{Name}/images-list.txt"));

    /// <summary>The configuration, with missing values taken from the machine where kubeadm ran or from kubeadm's version.</summary>
    public KubeadmEtcdConfig Config()
    {
        KubeadmEtcdConfig config = ExplicitConfig();
        return config with
        {
            NodeName = config.NodeName ?? Written("- --name=(.*)"),
            AdvertiseAddress = config.AdvertiseAddress ?? Written(@"etcd\.advertise-client-urls: https://(.*):2379"),
            KubernetesVersion = config.KubernetesVersion ?? Kubeadm.ToString(),
        };
    }

    /// <summary>The configuration without any defaults.</summary>
    public KubeadmEtcdConfig ExplicitConfig()
    {
        // kubeadm drops unknown fields with a warning; the reader refuses them, which its own tests show.
        string text = ConfigText;
        for (int i = 0; i < MaxUnknownFields; i++)
        {
            try
            {
                return KubeadmConfigReader.Read(text, Name).Config;
            }
            catch (EtcdTopologyException e) when (e.ErrorId == "TopologyFileFieldUnknown")
            {
                List<string> lines = [.. text.Split('\n')];
                lines.RemoveAt(e.Line!.Value - 1);
                text = string.Join('\n', lines);
            }
        }

        throw new InvalidOperationException($"{Name} has too many unknown fields.");
    }

    public string Certificate(string baseName) => IsDump ? FromDump(baseName) : Golden.Text($"{Name}/pki/{baseName}.crt");

    /// <summary>The single-member topology for which the certificates were issued. It has kubeadm's Kubernetes version.</summary>
    public EtcdTopology CertificateTopology()
    {
        EtcdTopology machine = Machine();
        if (IsDump)
        {
            return machine;
        }

        KubeadmEtcdConfig config = ExplicitConfig();
        return machine with
        {
            Members =
            [
                new(config.NodeName ?? machine.Members[0].Name, config.AdvertiseAddress ?? machine.Members[0].Address)
                {
                    ServerCertSans = config.ServerCertSans,
                    PeerCertSans = config.PeerCertSans,
                },
            ],
            EncryptionAlgorithm = config.EncryptionAlgorithm is null
                ? machine.EncryptionAlgorithm
                : KeyAlgorithmNames.Find(config.EncryptionAlgorithm)!.Value,
            CertificateValidityPeriod = config.CertificateValidityPeriod ?? machine.CertificateValidityPeriod,
            CaCertificateValidityPeriod = config.CaCertificateValidityPeriod ?? machine.CaCertificateValidityPeriod,
        };
    }

    /// <summary>
    /// The profiles of the leaves. Like the kubeadm guide, EtcdHa configures each member's address as a SAN. If this case's configuration
    /// does not, the address appears only once, even with a kubeadm that keeps duplicates.
    /// </summary>
    public IEnumerable<CertificateProfile> Leaves()
    {
        EtcdTopology topology = CertificateTopology();
        EtcdMember member = topology.Members[0];
        bool hasGuideSan = member.ServerCertSans.Contains(member.Address, StringComparer.Ordinal);
        return KubeadmCertificates.LeavesOf(topology, member).Select(
            p => hasGuideSan || p.IPAddresses.Count == 0 || KubeadmCertificateRules.Of(topology).SansAreCanonical
                ? p
                : p with { IPAddresses = [.. p.IPAddresses.Take(3), .. p.IPAddresses.Skip(4)] });
    }

    public override string ToString() => Name;

    private bool IsDump => Name.EndsWith(".txt", StringComparison.Ordinal);

    private string FromDump(string baseName)
    {
        string section = Golden.Text(Name).Split("### ")
            .Single(s => s.Split('\n')[0].TrimEnd().EndsWith($"pki/{baseName}.crt", StringComparison.Ordinal));
        return section[section.IndexOf("-----BEGIN", StringComparison.Ordinal)..].TrimEnd() + "\n";
    }

    // Without a configuration, kubeadm used the name and address of its machine. Only the certificates record them.
    private EtcdTopology Machine()
    {
        using X509Certificate2 server =
            X509CertificateLoader.LoadCertificate(Pem.Certificates(Certificate(KubeadmCertificates.ServerName)).Single());
        IPAddress address = server.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single().EnumerateIPAddresses().First();
        return new EtcdTopology
        {
            KubernetesVersion = Kubeadm.ToString(),
            Members = [new EtcdMember(server.GetNameInfo(X509NameType.SimpleName, forIssuer: false), address.ToString())],
        };
    }

    private string Written(string pattern) => Regex.Match(Manifest, pattern).Groups[1].Value;

    [GeneratedRegex(@"(?:kubeadm-|k8s)([0-9]+\.[0-9]+\.[0-9]+)")]
    private static partial Regex VersionInName();
}
