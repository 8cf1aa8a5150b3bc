using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Tests.Host.Records;

[Integration]
public sealed class ClusterRecordTests
{
    private const string CaPath = "/etc/kubernetes/pki/etcd/ca.crt";
    private const string Ca = "-----BEGIN CERTIFICATE-----\nT2xk\n-----END CERTIFICATE-----\n";
    private const string OtherCa = "-----BEGIN CERTIFICATE-----\nTmV3\n-----END CERTIFICATE-----\n";

    private static readonly ClusterRecord Record = new(new("c"), "00000000-0000-0000-0000-00000000000a", 10);

    [Theory]
    [InlineData(true, Ca, true)] // The operator copied the same CA back.
    [InlineData(true, OtherCa + Ca, true)] // A rotation by hand has begun.
    [InlineData(true, OtherCa, false)] // kubeadm reset, and then kubeadm init.
    [InlineData(false, OtherCa, true)]
    public async Task A_record_is_ignored_only_on_a_Kubernetes_node_that_has_another_CA_now(bool isNode, string ca, bool isRead)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(CaPath, Ca, "644");
        host.Write(isNode ? "/etc/kubernetes/kubelet.conf" : "/etc/other.conf", "");
        (await host.Session.RunAsync("write", ClusterRecord.WriteScript(Record), TimeSpan.FromSeconds(30), token)).ThrowIfFailed();

        host.Write(CaPath, ca, "644");
        File.SetLastWriteTimeUtc(host[CaPath], DateTime.UtcNow.AddHours(1));

        Assert.Equal(isRead ? [Record] : [], await host.Session.QueryAsync(ClusterRecord.Query, token));
    }

    [Theory]
    [InlineData("90 c", "50 c", "90 c")]
    [InlineData("90 c", "50 c,c.1:break:90", "50 c,c.1:break:90")]
    [InlineData("60 c,c.1:break:90", "50 c,c.1:kept:90", "50 c,c.1:kept:90")]
    [InlineData("50 c,c.1:kept:90", "60 c,c.1:break:90", "50 c,c.1:kept:90")]
    [InlineData("50 c,c.1:kept:90", "0 c", "50 c,c.1:kept:90")]
    public async Task A_record_never_lowers_the_revision_of_its_timeline_or_opens_an_answered_break(
        string first, string second, string kept)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await using TestHost host = await TestHost.CreateAsync();

        (await host.Session.RunAsync("write", ClusterRecord.WriteScript(Of(first), Of(second)), TimeSpan.FromSeconds(30), token))
            .ThrowIfFailed();

        Assert.Equal([Of(kept)], await host.Session.QueryAsync(ClusterRecord.Query, token));

        static ClusterRecord Of(string text) => ClusterRecord.Parse($"c {Record.Uid} {text}")!;
    }
}
