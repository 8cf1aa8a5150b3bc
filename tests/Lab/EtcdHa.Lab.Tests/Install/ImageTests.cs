using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Pulls the image with the tool of the host's container runtime, before the kubelet needs it.</summary>
public sealed class ImageTests(LabCluster cluster) : LabTest(cluster)
{
    // An image of the lab that the shared cluster does not use.
    private const string Other = "3.5.16-0";

    [LabFact]
    public void An_image_that_is_already_present_is_not_pulled_again()
        => Assert.All(
            Run<EtcdHostImage>("$topology | Install-EtcdImage"),
            row => Assert.Equal((EtcdChange.Unchanged, "crictl"), (row.Status, row.Tool)));

    [LabFact]
    public void An_image_is_pulled_once_on_every_host()
    {
        Session.Set("other", Cluster.Topology with { ImageTag = Other });
        Assert.All(Hosts, host => Assert.DoesNotContain(Other, host.Root("crictl images"), StringComparison.Ordinal));

        IReadOnlyList<EtcdHostImage> first = Run<EtcdHostImage>("$other | Install-EtcdImage");
        IReadOnlyList<EtcdHostImage> second = Run<EtcdHostImage>("$other | Install-EtcdImage");

        Assert.Equal(Hosts.Select(h => h.Name), first.Select(r => r.Member.Name).Order());
        Assert.All(
            first, row => Assert.Equal((EtcdChange.Created, $"registry.k8s.io/etcd:{Other}", "crictl"), (row.Status, row.Image, row.Tool)));
        Assert.All(second, row => Assert.Equal((EtcdChange.Unchanged, first[0].Digest), (row.Status, row.Digest)));
        Assert.All(Hosts, host => Assert.Equal(first[0].Digest, host.ImageId($"registry.k8s.io/etcd:{Other}")));
    }

    [LabFact]
    public void An_image_missing_from_the_registry_is_an_error_with_the_output_of_crictl()
    {
        Session.Set("unknown", Cluster.Topology with { ImageTag = "3.5.999-0" });

        Outcome outcome = Outcome.Of(Run("$unknown | Install-EtcdImage -Member infra1"));

        outcome.RequireOneError("ImagePullFailed", "infra1");
        Assert.EndsWith(": registry.k8s.io/etcd:3.5.999-0: not found\"", outcome.Error.ToString().TrimEnd(), StringComparison.Ordinal);
    }
}
