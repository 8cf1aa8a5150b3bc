namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>
/// Builds a healthy cluster on prepared hosts. The first election alone takes up to a second, so a median needs several rounds.
/// </summary>
internal static class NewCluster
{
    public const string Install = "Install-EtcdCluster -Confirm:$false";

    private const string ReadmePipeline = "Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet | "
        + "Copy-EtcdMemberFiles | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait";

    public static async IAsyncEnumerable<Row> InstallAsync(Bench bench, int rounds)
    {
        LabCluster cluster = new(bench);

        // The first command of a session also loads and compiles the module's code.
        await BuildAsync(bench.Warm, cluster, Install);
        List<double>[] took = await Rounds.TakeAsync(
            rounds,
            FollowGuideAsync,
            () => cluster.RivalAsync("disable_bootstrap"),
            () => BuildAsync(bench.Warm, cluster, ReadmePipeline),
            () => BuildAsync(bench.Warm, cluster, Install));
        yield return new("The README's pipeline", took[2], "the kubeadm guide as one script", took[0]) { Target = 1 };

        double[] guideAndRestarts = [.. took[0].Zip(took[1], (guide, restarts) => guide + restarts)];
        yield return new("`Install-EtcdCluster`", took[3], "that script, then disabling the bootstrap", guideAndRestarts) { Target = 1 };

        async Task<double> FollowGuideAsync()
        {
            await BuildAsync(bench.Warm, cluster, "New-EtcdKubeadmConfig");
            return await cluster.RivalAsync("guide");
        }
    }

    public static async Task<double> BuildAsync(Prompt prompt, LabCluster cluster, string pipeline)
    {
        await cluster.ResetAsync();
        return await prompt.RunAsync($"{cluster.Topology} | {pipeline}");
    }
}
