namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>
/// Builds a healthy cluster on prepared hosts. The first election alone takes up to a second, so a median needs several rounds.
/// </summary>
internal static class NewCluster
{
    public const string Install = "Install-EtcdCluster -Confirm:$false";

    private const string Stage = "New-EtcdKubeadmConfig | New-EtcdCertificateSet";
    private const string Prepare = $"Install-EtcdKubeletService | {Stage} | Copy-EtcdMemberFiles";
    private const string Steps = $"{Prepare} | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait";

    public static async IAsyncEnumerable<Row> OfThreeAsync(Bench bench)
    {
        using LabCluster cluster = new(bench);
        List<double> memory = [];
        await BuildAsync(bench.Warm, cluster, Install);
        List<double>[] took = await Rounds.TakeAsync(
            7,
            () => BaselineAsync(bench, cluster),
            () => GuideAsync(bench, cluster),
            () => BuildAsync(bench.Warm, cluster, Install),
            () => BuildAsync(bench.Warm, cluster, Steps),
            () => ColdAsync(bench, cluster, memory),
            () => BuildAsync(bench.Warm, cluster, Install + " -SkipPreflight"));
        yield return new("Install-EtcdCluster, warm, 3 members", took[2], "baseline", took[0])
        {
            Target = 1.9,
            IfMissed = "EtcdHa also runs the preflight checks, and restarts each member once to disable the bootstrap.",
            Label = "New cluster",
        };
        yield return new("Install-EtcdCluster, warm, 3 members", took[2], "kubeadm guide", took[1]) { Target = WithKubeadm(0.6) };
        yield return new("the same with -SkipPreflight, as the guide has no preflight checks", took[5], "kubeadm guide", took[1]);
        yield return new("README's pipeline of single steps, warm", took[3], "baseline", took[0]) { Target = 1.5 };
        yield return new("README's pipeline of single steps, warm", took[3], "kubeadm guide", took[1]) { Target = WithKubeadm(1) };
        yield return new("Install-EtcdCluster in a new pwsh, 3 members", took[4], "kubeadm guide", took[1]);
        yield return new("peak memory above an empty pwsh", memory) { Unit = "MB", Target = 60 };
        await cluster.ResetAsync();
    }

    public static IAsyncEnumerable<Row> WithRsaAsync(Bench bench) => AgainstGuideAsync(bench, "RSA-2048", "RSA-2048", null, 0.6);

    public static IAsyncEnumerable<Row> DistantAsync(Bench bench)
        => AgainstGuideAsync(bench, "round trips of 20 ms", "ECDSA-P256", TimeSpan.FromMilliseconds(20), 0.25);

    public static async IAsyncEnumerable<Row> OfEachSizeAsync(Bench bench)
    {
        foreach (int members in (int[])[1, 5, 7])
        {
            using LabCluster cluster = new(bench, members);
            List<double> memory = [];
            List<double>[] took = await Rounds.TakeAsync(
                3, () => BaselineAsync(bench, cluster), () => GuideAsync(bench, cluster), () => ColdAsync(bench, cluster, memory));
            string what = $"Install-EtcdCluster in a new pwsh, {members} member{(members > 1 ? "s" : "")}";
            yield return new(what, took[2], "baseline", took[0]);
            yield return new(what, took[2], "kubeadm guide", took[1]);
            yield return new("peak memory above an empty pwsh", memory) { Unit = "MB" };
            await cluster.ResetAsync();
        }
    }

    /// <summary>Installs several clusters in one pipeline, up to the number of hosts in the lab.</summary>
    public static async IAsyncEnumerable<Row> SeveralAsync(Bench bench)
    {
        foreach ((int count, int members) in ((int, int)[])[(1, 1), (3, 1), (7, 1), (2, 3)])
        {
            LabCluster[] clusters = [.. Enumerable.Range(0, count).Select(n => new LabCluster(bench, members, firstHost: n * members))];
            foreach (LabCluster cluster in clusters)
            {
                await cluster.ResetAsync();
            }

            using Prompt prompt = await Prompt.StartAsync();
            string topologies = string.Join("; ", clusters.Select(c => c.Topology));
            double took = await prompt.RunAsync($"{bench.Import}; & {{ {topologies} }} | {Install}");
            yield return new($"Install-EtcdCluster in a new pwsh, {count} × {members} member{(members > 1 ? "s" : "")}, once", [took]);
            yield return new("peak memory above an empty pwsh", [prompt.Memory]) { Unit = "MB" };
            await Task.WhenAll(clusters.Select(cluster => cluster.RivalAsync("reset")));
        }
    }

    public static async IAsyncEnumerable<Row> CopyAsync(Bench bench)
    {
        using LabCluster cluster = new(bench);
        string copy = $"if (-not ({cluster.Topology} | Copy-EtcdMemberFiles | Test-EtcdMemberFiles -Quiet)) {{ throw 'wrong files' }}";
        List<double>[] took = await Rounds.TakeAsync(
            5, () => StagedAsync(() => bench.Warm.RunAsync(copy)), () => StagedAsync(() => cluster.RivalAsync("copy")));
        yield return new("files of 3 members copied and checked", took[0], "sequential scp and ssh", took[1]);

        async Task<double> StagedAsync(Func<Task<double>> work)
        {
            await BuildAsync(bench.Warm, cluster, Stage);
            return await work();
        }
    }

    public static async Task<double> BuildAsync(Prompt prompt, LabCluster cluster, string pipeline)
    {
        await cluster.ResetAsync();
        return await prompt.RunAsync($"{cluster.Topology} | {pipeline}");
    }

    /// <summary>The time from Ctrl+C to the prompt, at five moments of an install. The module promises 2 s.</summary>
    public static async IAsyncEnumerable<Row> StopAsync(Bench bench)
    {
        using LabCluster cluster = new(bench);
        List<double> took = [];
        foreach (int delay in (int[])[300, 700, 1100, 1500, 1900])
        {
            await cluster.ResetAsync();
            using Prompt prompt = await Prompt.StartAsync();
            await prompt.RunAsync($$"""
                $shell = [powershell]::Create(); $shell.AddScript({ {{bench.Import}} }).Invoke(); $shell.Commands.Clear();
                $run = $shell.AddScript({ {{cluster.Topology}} | {{Install}} }).BeginInvoke();
                if ($run.AsyncWaitHandle.WaitOne({{delay}})) { throw "The install ended before it was stopped. $($shell.Streams.Error)" }
                """);
            took.Add(Math.Round(await prompt.RunAsync("$shell.Stop()"), 1));
        }

        yield return new("Ctrl+C during Install-EtcdCluster, slowest of 5", [took.Max()]) { Target = 2000 };
        await cluster.ResetAsync();
    }

    private static async IAsyncEnumerable<Row> AgainstGuideAsync(
        Bench bench, string what, string algorithm, TimeSpan? roundTrip, double target)
    {
        foreach (int members in (int[])[3, 5, 7])
        {
            using LabCluster cluster = new(bench, members, algorithm, roundTrip);
            List<double>[] took = await Rounds.TakeAsync(
                members == 3 ? 5 : 1,
                () => BaselineAsync(bench, cluster), () => GuideAsync(bench, cluster), () => BuildAsync(bench.Warm, cluster, Install));
            string name = $"Install-EtcdCluster, warm, {what}{(members == 3 ? "" : $", {members} members, once")}";
            yield return new(name, took[2], "baseline", took[0]);
            yield return new(name, took[2], "kubeadm guide", took[1]) { Target = members == 3 ? WithKubeadm(target) : null };
            await cluster.ResetAsync();
        }
    }

    // Without kubeadm the guide is followed with openssl, which does less work, so the target does not apply.
    private static double? WithKubeadm(double target) => Bench.Kubeadm is null ? null : target;

    private static async Task<double> ColdAsync(Bench bench, LabCluster cluster, List<double> memory)
    {
        using Prompt prompt = await Prompt.StartAsync();
        double took = await prompt.RunAsync(bench.Import) + await BuildAsync(prompt, cluster, Install);
        memory.Add(prompt.Memory);
        return took;
    }

    private static async Task<double> BaselineAsync(Bench bench, LabCluster cluster)
    {
        await BuildAsync(bench.Warm, cluster, $"{Prepare} | New-EtcdStaticPodManifest");
        return await cluster.RivalAsync("floor");
    }

    private static async Task<double> GuideAsync(Bench bench, LabCluster cluster)
    {
        await BuildAsync(bench.Warm, cluster, "New-EtcdKubeadmConfig | New-EtcdStaticPodManifest");
        return await cluster.RivalAsync("page");
    }
}
