using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Tests.Host;

[Integration]
public sealed class UnreadableFileTests
{
    [Fact]
    public async Task An_input_output_error_is_not_taken_for_an_empty_manifest()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(MemberItems.ManifestPath, "");
        File.Delete(host[MemberItems.ManifestPath]);

        // Reading the first page of a process's memory always fails with that error.
        File.CreateSymbolicLink(host[MemberItems.ManifestPath], "/proc/self/mem");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => host.Session.QueryAsync(HostEtcd.ManifestQuery, TestContext.Current.CancellationToken));

        Assert.Equal("HostFileUnreadable", error.ErrorId);
    }
}
