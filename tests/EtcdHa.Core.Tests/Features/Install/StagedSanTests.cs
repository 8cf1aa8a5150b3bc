using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.Install;

public sealed class StagedSanTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_removed_SAN_leaves_the_certificate_even_if_the_topology_was_staged_first(bool isStagedFirst)
    {
        using var folder = new TemporaryFolder();
        EtcdTopology without = Samples.Guide() with { EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256 };
        StagedPlan first = Inspect(without with { ServerCertSans = ["old.example"] });
        await first.ApplyAsync(isCertificate: false, DateTimeOffset.UtcNow, _ => { }, TestContext.Current.CancellationToken);
        await first.ApplyAsync(isCertificate: true, DateTimeOffset.UtcNow, _ => { }, TestContext.Current.CancellationToken);
        if (isStagedFirst)
        {
            TopologyRecorder.WriteStaged(without, folder["staging"]);
        }

        StagedPlan plan = Inspect(without);

        Assert.Equal(3, plan.Steps.Count(step => step.IsCertificate));

        StagedPlan Inspect(EtcdTopology topology)
            => StagedPlan.Inspect(topology, topology.Members, folder["staging"], DateTimeOffset.UtcNow, keys: null);
    }

    [Fact]
    public async Task An_imported_certificate_keeps_a_SAN_that_the_topology_has_never_listed()
    {
        using var folder = new TemporaryFolder();
        string staging = folder["staging"];
        EtcdTopology topology = Samples.Guide() with { EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256 };
        await StagedPlan.Inspect(topology with { PeerCertSans = ["10.9.9.9"] }, topology.Members, staging, DateTimeOffset.UtcNow, null)
            .ApplyAsync(isCertificate: true, DateTimeOffset.UtcNow, _ => { }, TestContext.Current.CancellationToken);
        TopologyRecorder.WriteStaged(topology, staging);
        foreach (string key in Directory.GetFiles(staging, "*.key", SearchOption.AllDirectories).Where(
            k => Path.GetFileName(k) != "ca.key"))
        {
            File.Delete(key);
        }

        var plan = StagedPlan.Inspect(topology, topology.Members, staging, DateTimeOffset.UtcNow, keys: null);

        Assert.DoesNotContain(plan.Steps, step => step.IsCertificate);
    }
}
