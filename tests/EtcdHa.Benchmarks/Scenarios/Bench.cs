namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>What all scenarios share: the module, a warm session, the lab that <c>lab exec</c> describes, and a temporary folder.</summary>
internal sealed class Bench : IDisposable
{
    public const string RealKubelet = "real";
    public const string StandInKubelet = "stand-in";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-benchmark-");
    private (LabCluster Cluster, int Megabytes)? _running;
    private int _paths;

    private Bench(string import, Prompt warm)
    {
        Import = import;
        Warm = warm;
    }

    public string Kubelet { get; private set; } = StandInKubelet;
    public string Import { get; }
    public Prompt Warm { get; }

    public static async Task<Bench> OpenAsync(string module)
    {
        string import = $"Import-Module '{module}'";
        Prompt warm = await Prompt.StartAsync();
        await warm.RunAsync(import);
        return new Bench(import, warm);
    }

    public static string Lab(string name) => Environment.GetEnvironmentVariable("ETCDHA_LAB_" + name)
        ?? throw new InvalidOperationException("This scenario runs inside the lab: build.ps1 -Task Benchmark.");

    /// <summary>Runs one of the lab's commands, and returns its output.</summary>
    public static Task<string> RunLabAsync(params string[] arguments) => Programs.RunAsync(Lab("COMMAND"), "", arguments);

    public static string Script(string name) => Path.Combine(AppContext.BaseDirectory, "Scenarios", name);

    /// <summary>Returns a healthy cluster with that much data. The previous scenario's cluster is reused if it has the same size.</summary>
    public async Task<LabCluster> RunningClusterAsync(int megabytes = 0)
    {
        if (_running is { } running && running.Megabytes == megabytes)
        {
            return running.Cluster;
        }

        LabCluster cluster = new(this);
        await NewCluster.BuildAsync(Warm, cluster, NewCluster.Install);
        if (megabytes > 0)
        {
            await cluster.RivalAsync("fill", $"{megabytes}");
        }

        _running = (cluster, megabytes);
        return cluster;
    }

    /// <summary>Gives every host a new disk with that kubelet.</summary>
    public async Task ReinstallAsync(string kubelet)
    {
        DiscardCluster();
        await RunLabAsync("reinstall", kubelet);
        Kubelet = kubelet;
    }

    /// <summary>Makes the next scenario build a new cluster.</summary>
    public void DiscardCluster() => _running = null;

    public string NewPath() => Path.Combine(_folder.FullName, $"{++_paths}");

    public void Dispose()
    {
        Warm.Dispose();
        _folder.Delete(recursive: true);
    }
}
