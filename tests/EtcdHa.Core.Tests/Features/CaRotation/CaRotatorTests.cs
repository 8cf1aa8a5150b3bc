using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.CaRotation;

public sealed class CaRotatorTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null, false, false, true)]
    [InlineData(EtcdAuthorityPass.Trust, false, false, true)]
    [InlineData(EtcdAuthorityPass.Leaves, false, false, false)]
    [InlineData(EtcdAuthorityPass.Drop, false, false, false)]
    [InlineData(EtcdAuthorityPass.Drop, true, false, true)]
    [InlineData(EtcdAuthorityPass.Leaves, false, true, false)]
    [InlineData(EtcdAuthorityPass.Drop, false, true, true)]
    public async Task A_run_restarts_the_API_servers_if_they_may_not_trust_the_CA_that_will_sign(
        EtcdAuthorityPass? interrupted, bool isOldCaExpired, bool isRollback, bool isRestarted)
    {
        using var files = new TemporaryFolder();
        var folder = new StagingFolder(files["staging"]);
        EtcdTopology topology = Make.Topology() with { KeyAlgorithm = EtcdKeyAlgorithm.EcdsaP256 };
        DateTimeOffset now = DateTimeOffset.UtcNow;
        await folder.Ca.EnsureAsync(topology with { CaCertificateValidity = TimeSpan.FromDays(isOldCaExpired ? 1 : 9) }, now.AddDays(-2), Token);
        if (interrupted is { } pass)
        {
            await new StagedRotation(folder).BeginAsync(topology, now, Token);
            new StagedRotation(folder).Enter(pass, topology);
        }

        // The decision needs only the staging folder.
        var rotation = new CaRotator(new(topology, files["staging"], null!, null!), new() { IsRollback = isRollback }, null!, [], _ => { });

        IReadOnlyList<EtcdAuthorityPass> passes = RotationOrder.Of(new StagedRotation(folder, isRollback).Begun, EtcdAuthorityPass.All, isRollback);
        Assert.Equal(isRestarted, rotation.RestartsApiServers(passes));
    }

    [Fact]
    [Integration]
    public async Task A_refused_rotation_does_not_replace_the_record_of_an_earlier_operation()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(size: 1);
        await cluster.EndAuthorityAsync();

        // The host's CA has expired, and the staging folder has the CA of another cluster.
        Directory.Delete(cluster.StagingPath, recursive: true);
        await cluster.Folder.Ca.EnsureAsync(cluster.Topology, DateTimeOffset.UtcNow, Token);
        await cluster.RotateAsync(record: _ => throw new InvalidOperationException("The rotation was recorded."));

        Assert.Equal("HostAuthorityDiffers", Assert.IsType<EtcdHostException>(Assert.Single(cluster.Failures).Value).ErrorId);
    }
}
