using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Login;
using static EtcdHa.Core.Tests.Documents.Pki.CompanyCa;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>The size and the encoding of the files that the operator names.</summary>
public sealed class NamedFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Every_reader_refuses_a_large_file_by_name()
    {
        string path = _folder["big.db"];
        using (FileStream file = File.Create(path))
        {
            file.SetLength(5 << 20);
        }

        Action[] readers =
        [
            () => TopologyFiles.LoadKubeadmConfig(path),
            () => ClientCertificateFiles.Read(path, path, path),
            () => OperatorFiles.ReadRecipient(path),
            () => throw SshKeyFiles.Read(path).Problem!,
        ];

        Assert.All(readers, read => Wording.Mentions(Assert.ThrowsAny<EtcdHaException>(read).Message, path, "MiB"));
    }

    [Fact]
    public void A_file_that_never_ends_is_refused()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no /dev/zero.");

        Assert.Equal("FileTooLarge", Assert.ThrowsAny<EtcdHaException>(() => TopologyFiles.Load("/dev/zero")).ErrorId);
    }

    [Fact]
    public void A_kubeadm_configuration_in_ANSI_is_refused()
    {
        string path = _folder["kubeadm.yaml"];
        File.WriteAllText(path, "clusterName: München\n", Encoding.Latin1);

        Assert.Equal("FileEncodingInvalid", Assert.ThrowsAny<EtcdHaException>(() => TopologyFiles.LoadKubeadmConfig(path)).ErrorId);
    }

    [Fact]
    public void A_staged_topology_is_decoded_like_any_other()
    {
        const string Text = "apiVersion: etcdha/v1\nkind: EtcdTopology\nkubernetesVersion: v1.33.13\nname: München\nmembers: []\n";
        File.WriteAllText(_folder["topology.yaml"], Text, Encoding.Unicode);
        Assert.Equal("München", StagedTopology.Read(_folder.Path).Name);

        File.WriteAllText(_folder["topology.yaml"], Text, Encoding.Latin1);
        Assert.Equal("FileEncodingInvalid", Assert.ThrowsAny<EtcdHaException>(() => StagedTopology.Read(_folder.Path)).ErrorId);
    }

    [Fact]
    public void A_report_replaces_a_file_in_any_encoding()
    {
        File.WriteAllText(_folder["status.html"], "München", Encoding.Latin1);

        WorkstationFile.WriteAtomically(_folder["status.html"], "München");

        Assert.Equal("München", File.ReadAllText(_folder["status.html"]));
    }

    [Theory]
    [InlineData("utf-8", "\uFEFF")]
    [InlineData("utf-16", "\uFEFF")]
    [InlineData("latin1", "friendlyName: München\n")]
    public void Concatenated_PEM_files_give_the_certificate_and_the_key(string encoding, string start)
    {
        byte[] content = Encoding.GetEncoding(encoding).GetBytes(start + Own.Pem + start + Own.Key);

        using PkiFile file = new OperatorFiles().Parse(content, "ca.pem");

        Assert.Equal((Own.Pem, Own.Key + "\n"), (Assert.Single(file.Certificates), Encoding.ASCII.GetString(Assert.Single(file.Keys))));
    }

    [Theory]
    [InlineData("utf-8", "", "utf-16")]
    [InlineData("utf-16", "\uFEFF", "utf-8")]
    [InlineData("utf-16", "", "utf-16")]
    [InlineData("utf-16BE", "", "utf-16BE")]
    public void PEM_text_in_another_encoding_than_the_file_announces_is_refused(string first, string mark, string second)
    {
        byte[] content = [.. Encoding.GetEncoding(first).GetBytes(mark + Own.Pem), .. Encoding.GetEncoding(second).GetBytes(Own.Key)];

        EtcdCertificateException error = Assert.Throws<EtcdCertificateException>(() => new OperatorFiles().Parse(content, "ca.pem"));

        Wording.Mentions(error.Message + error.RecommendedAction, "ca.pem", "UTF-8");
    }
}
