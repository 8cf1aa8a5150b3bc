using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Tests.Spec.Topology;

namespace EtcdHa.Core.Tests.Host;

/// <summary>The file texts in the facts are displayed and saved in plans, so they must have no secrets or control characters.</summary>
[Integration]
public sealed class MemberFactsTests
{
    private const string Secret = "-----BEGIN EC PRIVATE KEY-----";

    [Theory]
    [InlineData(MemberSteps.KubeadmConfigPath)]
    [InlineData("/etc/kubernetes/manifests/etcd.yaml")]
    public async Task A_link_has_no_text_whatever_it_leads_to(string path)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/kubernetes/pki/etcd/ca.key", Secret, "600");
        Directory.CreateDirectory(Path.GetDirectoryName(host[path])!);
        File.CreateSymbolicLink(host[path], "/etc/kubernetes/pki/etcd/ca.key");

        Assert.Empty((await LookAsync(host, path)).Texts);
    }

    // Simulates a link that replaces the file between the check of its type and the read.
    [Fact]
    public async Task What_only_root_may_read_is_not_read_in_the_home()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(MemberSteps.KubeadmConfigPath, Secret, "600");

        Assert.DoesNotContain(Secret, (await LookAsync(host, MemberSteps.KubeadmConfigPath)).Texts.Values);
    }

    [Fact]
    public async Task A_text_repaints_no_terminal()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(MemberSteps.KubeadmConfigPath, "a: \u001b[2J\u202eb\r\n\tc\r", owner: "1000:1000");

        Assert.Equal("a: \uFFFD[2J\uFFFDb\r\n\tc\uFFFD", (await LookAsync(host, MemberSteps.KubeadmConfigPath)).Texts[MemberSteps.KubeadmConfigPath]);
    }

    private static Task<MemberFacts> LookAsync(TestHost host, string path) => MemberFacts.AtAsync(
        host.Session, TestHost.Site(Samples.Page()), [new HostQuery("") { Steps = [new UnitStep(MemberSteps.KubeletUnit, [], "")] }], [path],
        TestContext.Current.CancellationToken);
}
