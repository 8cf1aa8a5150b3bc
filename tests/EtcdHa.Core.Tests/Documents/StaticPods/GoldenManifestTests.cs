using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using YamlDotNet.RepresentationModel;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

/// <summary>
/// Compares every manifest in the golden folder with the generated one. New cases are found automatically. Manifests from before kubeadm
/// 1.13 (public/01, from 1.11) are out of range.
/// </summary>
public sealed class GoldenManifestTests
{
    private const int FirstExactMinor = 22;
    private const int FirstMinor = 13;

    public static TheoryData<string> Cases => [.. GoldenCase.WithManifest];

    public static TheoryData<string> Public => [.. PublicManifests.Where(f => Minors(f).Last() >= FirstMinor)];

    public static TheoryData<string> OutOfRange => [.. PublicManifests.Where(f => Minors(f).Last() < FirstMinor)];

    private static IEnumerable<string> PublicManifests =>
        Directory.EnumerateFiles(Golden.PathOf("public"), "*-etcd-k8s*.yaml")
            .Select(f => Path.GetFileName(f)!)
            .Order(StringComparer.Ordinal);

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_manifest_of_each_golden_case_matches_kubeadm(string folder)
    {
        var golden = new GoldenCase(folder);

        AssertEqual(golden.Manifest, EtcdPodWriter.Write(EtcdPodSpec.Of(golden.Config(), golden.Kubeadm)), golden.Kubeadm.Minor);
    }

    [Theory]
    [MemberData(nameof(Public))]
    public void The_manifest_of_a_real_cluster_matches_the_one_generated_for_its_version(string file)
    {
        string expected = Golden.Text("public/" + file);
        KubernetesVersion[] versions = [.. Versions(file, expected)];

        Assert.NotEmpty(versions);
        Assert.All(
            versions, version => AssertEqual(expected, EtcdPodWriter.Write(EtcdPodSpec.Of(ConfigOf(expected, version))), version.Minor));
    }

    [Theory]
    [MemberData(nameof(OutOfRange))]
    public void A_version_before_1_13_is_refused(string file)
    {
        KubeadmEtcdConfig config = ConfigOf(Golden.Text("public/" + file), new(1, Minors(file)[0], 0));

        var refusal = Assert.Throws<EtcdTopologyException>(() => EtcdPodSpec.Of(config));

        Assert.Equal("KubernetesVersionUnsupported", refusal.ErrorId);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_images_of_each_golden_case_match_kubeadm(string folder)
    {
        var golden = new GoldenCase(folder);

        Assert.Equal(golden.Images, ImagesOf(golden));
    }

    internal static IEnumerable<string> ImagesOf(GoldenCase golden)
    {
        KubeadmEtcdConfig config = golden.Config();
        var topology = new EtcdTopology
        {
            Members = [],
            KubernetesVersion = config.KubernetesVersion!,
            ImageRepository = config.ImageRepository,
            ImageTag = config.ImageTag,
        };
        return KubeadmImages.All(topology, config.ClusterImageRepository, golden.Kubeadm).Select(i => i.Image);
    }

    /// <summary>The manifests of real clusters, each with the generated manifests of the versions that may have written it.</summary>
    internal static IEnumerable<(string File, int Minor, string Expected, IReadOnlyList<string> Written)> PublicOnes() =>
        from file in PublicManifests
        where Minors(file)[^1] >= FirstMinor
        let expected = Golden.Text("public/" + file)
        select (file,
            Minors(file)[0],
            expected,
            (IReadOnlyList<string>)[.. Versions(file, expected).Select(v => EtcdPodWriter.Write(EtcdPodSpec.Of(ConfigOf(expected, v))))]);

    /// <summary>Compares bytes from 1.22 on, and parsed documents for older versions.</summary>
    internal static bool AreEqual(string expected, string actual, int minor) =>
        expected == actual || (minor < FirstExactMinor && Parse(expected).Equals(Parse(actual)));

    private static void AssertEqual(string expected, string actual, int minor)
    {
        if (minor >= FirstExactMinor)
        {
            Assert.Equal(expected, actual);
        }
        else if (!AreEqual(expected, actual, minor))
        {
            Assert.Fail($"Expected:\n{expected}\nActual:\n{actual}");
        }
    }

    private static YamlNode Parse(string manifest)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(manifest));
        return Assert.Single(yaml.Documents).RootNode;
    }

    // The file name has a version such as 1.29.0, 1.17 or 1.22-1.24. Without a patch number, every patch release with the manifest's image
    // matches.
    private static IEnumerable<KubernetesVersion> Versions(string file, string manifest)
    {
        Match name = Name().Match(file);
        if (name.Groups["patch"].Success)
        {
            return [KubernetesVersion.Parse($"1.{name.Groups["minor"].Value}.{name.Groups["patch"].Value}")];
        }

        string image = Regex.Match(manifest, "image: (.*)").Groups[1].Value;
        return from release in KubernetesReleases.All
               where release.Minor >= Minors(file)[0] && release.Minor <= Minors(file)[^1]
               from patch in Enumerable.Range(0, release.CheckedPatch + 1)
               where $"{release.ImageRepository(patch)}/etcd:{release.EtcdTag(patch)}" == image
               select new KubernetesVersion(1, release.Minor, patch);
    }

    private static int[] Minors(string file)
    {
        Match match = Name().Match(file);
        Group[] minors = [match.Groups["minor"], match.Groups["last"]];
        return [.. minors.Where(minor => minor.Success).Select(minor => int.Parse(minor.Value, CultureInfo.InvariantCulture))];
    }

    private static Regex Name() => new(@"k8s1\.(?<minor>[0-9]+)(\.(?<patch>[0-9]+))?(-1\.(?<last>[0-9]+))?-", RegexOptions.ExplicitCapture);

    // The kubeadm defaults, with the name and address from the manifest.
    private static KubeadmEtcdConfig ConfigOf(string manifest, KubernetesVersion version) => new()
    {
        ApiVersion = "v1beta4",
        NodeName = Regex.Match(manifest, "- --name=(.*)").Groups[1].Value,
        AdvertiseAddress = Regex.Match(manifest, "- --advertise-client-urls=https://(.*):2379").Groups[1].Value,
        KubernetesVersion = version.ToString(),
    };
}
