namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>
/// Builds a healthy cluster on prepared hosts. The first election alone takes up to a second, so a median needs several rounds.
/// </summary>
internal static class NewCluster
{
    public const string Install = "Install-EtcdCluster -Confirm:$false";

    private const string ReadmePipeline = "Test-EtcdHost | Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet | "
        + "Copy-EtcdMemberFiles | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait";

    public static async IAsyncEnumerable<Row> InstallAsync(Bench bench, int rounds)
    {
        const string Rival = "the kubeadm guide as one script, then turning bootstrapping off";
        LabCluster cluster = new(bench);

        // The first command of a session also loads and compiles the module's code.
        await BuildOnRealKubeletsAsync(Install);
        List<double>[] took = await Rounds.TakeAsync(
            rounds,
            FollowGuideAsync,
            () => cluster.RivalAsync("disable_bootstrap"),
            () => BuildOnRealKubeletsAsync(ReadmePipeline),
            () => BuildOnRealKubeletsAsync(Install));
        double[] guideAndRestarts = [.. took[0].Zip(took[1], (guide, restarts) => guide + restarts)];
        yield return new("The README's pipeline", took[2], Rival, guideAndRestarts) { Target = 0.5, IsHeadline = true };
        yield return new("The README's pipeline", took[2], "the guide alone, which leaves bootstrapping on", took[0]) { Target = 1 };
        yield return new("`Install-EtcdCluster`", took[3], Rival, guideAndRestarts) { Target = 0.5 };

        async Task<double> FollowGuideAsync()
        {
            await BuildOnRealKubeletsAsync("New-EtcdKubeadmConfig");
            return await cluster.RivalAsync("guide");
        }

        async Task<double> BuildOnRealKubeletsAsync(string pipeline)
        {
            await cluster.ResetToRealKubeletsAsync();
            return await bench.Warm.RunAsync($"{cluster.Topology} | {pipeline}");
        }
    }

    public static async Task<double> BuildAsync(Prompt prompt, LabCluster cluster, string pipeline)
    {
        await cluster.ResetAsync();
        return await prompt.RunAsync($"{cluster.Topology} | {pipeline}");
    }
}
