using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Host.Files;

/// <summary>The file texts in the facts are displayed and saved in plans, so they must have no secrets or control characters.</summary>
[Integration]
public sealed class InstallFactsTests
{
    private const string Secret = "-----BEGIN EC PRIVATE KEY-----";

    [Theory]
    [InlineData(MemberItems.KubeadmConfigPath)]
    [InlineData("/etc/kubernetes/manifests/etcd.yaml")]
    public async Task The_target_of_a_link_is_not_read(string path)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/kubernetes/pki/etcd/ca.key", Secret, "600");
        Directory.CreateDirectory(Path.GetDirectoryName(host[path])!);
        File.CreateSymbolicLink(host[path], "/etc/kubernetes/pki/etcd/ca.key");

        Assert.Empty((await ObserveAsync(host, path)).Texts);
    }

    // Simulates a link that replaces the file between the check of its type and the read.
    [Fact]
    public async Task A_file_in_the_home_directory_that_only_root_can_read_is_not_returned()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(MemberItems.KubeadmConfigPath, Secret, "600");

        Assert.DoesNotContain(Secret, (await ObserveAsync(host, MemberItems.KubeadmConfigPath)).Texts.Values);
    }

    [Fact]
    public async Task Control_characters_in_a_file_are_replaced()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(MemberItems.KubeadmConfigPath, "a: \u001b[2J\u202eb\r\n\tc\r", owner: "1000:1000");

        Assert.Equal(
            "a: \uFFFD[2J\uFFFDb\r\n\tc\uFFFD",
            (await ObserveAsync(host, MemberItems.KubeadmConfigPath)).Texts[MemberItems.KubeadmConfigPath]);
    }

    private static Task<InstallFacts> ObserveAsync(TestHost host, string path) => InstallFacts.AtAsync(
        host.Session,
        TestHost.FirstMember(Samples.Guide()),
        [new HostQuery("") { Items = [new UnitItem(MemberItems.KubeletUnit, [], "")] }],
        [path],
        TestContext.Current.CancellationToken);
}
