namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>What all scenarios share: the module, a warm session, the lab that <c>lab exec</c> describes, and a temporary folder.</summary>
internal sealed class Bench : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-benchmark-");
    private int _paths;

    private Bench(string import, Prompt warm, string guideTool)
    {
        Import = import;
        Warm = warm;
        GuideTool = guideTool;
    }

    public static IReadOnlyList<EtcdMember> Hosts
        => [.. Lab("HOSTS").Split(' ').Select(host => host.Split('=')).Select(host => new EtcdMember(host[0], host[1]))];

    /// <summary>The kubeadm on the PATH; null if there is none.</summary>
    public static string? Kubeadm
        => Environment.GetEnvironmentVariable("PATH")!.Split(':').Select(p => Path.Combine(p, "kubeadm")).FirstOrDefault(File.Exists);

    public string Import { get; }
    public Prompt Warm { get; }
    public string GuideTool { get; }

    public static async Task<Bench> OpenAsync(string module)
    {
        string import = $"Import-Module '{module}'";
        Prompt warm = await Prompt.StartAsync();
        await warm.RunAsync(import);
        string guideTool = "openssl";
        if (Kubeadm is { } kubeadm)
        {
            guideTool = "kubeadm " + (await Programs.RunAsync(kubeadm, "", "version", "-o", "short")).Trim();
        }

        return new Bench(import, warm, guideTool);
    }

    public static string Lab(string name) => Environment.GetEnvironmentVariable("ETCDHA_LAB_" + name)
        ?? throw new InvalidOperationException("This scenario runs inside the lab: build.ps1 -Task Benchmark.");

    /// <summary>Runs one of the lab's commands, and returns its output.</summary>
    public static Task<string> RunLabAsync(params string[] arguments) => Programs.RunAsync(Lab("COMMAND"), "", arguments);

    public static string Script(string name) => Path.Combine(AppContext.BaseDirectory, "Scenarios", name);

    public string NewPath() => Path.Combine(_folder.FullName, $"{++_paths}");

    public void Dispose()
    {
        Warm.Dispose();
        _folder.Delete(recursive: true);
    }
}
