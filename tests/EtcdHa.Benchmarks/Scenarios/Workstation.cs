using System.Diagnostics;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>The scenarios that need no host.</summary>
internal static class Workstation
{
    private const string Topology = "New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8";

    public static async IAsyncEnumerable<Row> StartAsync(Bench bench)
    {
        List<double> import = [], first = [];
        for (int round = 0; round < 9; round++)
        {
            using Prompt prompt = await Prompt.StartAsync();
            import.Add(await prompt.RunAsync(bench.Import));
            first.Add(await prompt.RunAsync(Topology));
        }

        yield return new("import in a new pwsh", import) { Target = 120 };
        yield return new("first cmdlet, New-EtcdTopology", first) { Target = 100 };
    }

    public static async IAsyncEnumerable<Row> ArtefactsAsync(Bench bench)
    {
        List<double>[] many = await Rounds.TakeAsync(3, () => MakeAsync("ECDSA-P256", 100));
        List<double>[] one = await Rounds.TakeAsync(21, () => MakeAsync("ECDSA-P256", 1));
        yield return new("generating files for 3 members, P-256", one[0]) { Target = 20 };
        yield return new("generating files for 100 clusters, P-256", many[0]) { Target = 1500 };
        List<double>[] rsa = await Rounds.TakeAsync(
            5,
            () => MakeAsync("RSA-2048", 1),
            () => Rounds.TimeAsync(() => Programs.RunAsync("sh", "for key in $(seq 13); do openssl genrsa 2048; done", "-e")));
        yield return new("generating files for 3 members, RSA-2048", rsa[0], "13 times openssl genrsa", rsa[1]);

        async Task<double> MakeAsync(string algorithm, int clusters)
        {
            await bench.Warm.RunAsync($$"""
                $clusters = foreach ($n in 1..{{clusters}}) {
                [pscustomobject] @{ Topology = {{Topology}} -KeyAlgorithm {{algorithm}}; StagingPath = "{{bench.NewPath()}}-$n" } }
                """);
            return await bench.Warm.RunAsync("$clusters | New-EtcdKubeadmConfig | New-EtcdCertificateSet | New-EtcdStaticPodManifest");
        }
    }

    /// <summary>Measured in this process, because no cmdlet does only this.</summary>
    public static async IAsyncEnumerable<Row> KnownHostsAsync(Bench bench)
    {
        string file = bench.NewPath(), key = File.ReadAllText(Bench.Lab("KEY") + ".pub").Trim();
        File.WriteAllLines(file, Enumerable.Range(1, 10_000).Select(n => $"host{n} {key}"));
        await Programs.RunAsync("ssh-keygen", "", "-H", "-f", file);
        ResolvedSshTarget target = new("host10000", 22, "root", [], [file], EtcdHostKeyPolicy.Strict, null, TimeSpan.Zero);
        List<double>[] took = await Rounds.TakeAsync(
            11,
            () => Rounds.TimeAsync(() => Task.FromResult(KnownHostsStore.Load(target).KnownTypes(target.KnownHostsName).Single())),
            () => Rounds.TimeAsync(() => Programs.RunAsync("ssh-keygen", "", "-F", "host10000", "-f", file)));
        yield return new("lookup among 10,000 hashed known_hosts entries", took[0], "ssh-keygen -F", took[1]);
    }

    /// <summary>2 GiB with 1.5 million keys, in this process.</summary>
    public static async IAsyncEnumerable<Row> SnapshotAsync(Bench bench)
    {
        string path = bench.NewPath();
        LargeSnapshot.Write(path, 2L << 30);
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);

        // Reset the peak memory, which includes writing the file.
        File.WriteAllText("/proc/self/clear_refs", "5");
        long before = Environment.WorkingSet;
        List<double>[] took = await Rounds.TakeAsync(
            3, () => Rounds.TimeAsync(() => Task.Run(Check)), () => Rounds.TimeAsync(() => Programs.RunAsync("sha256sum", "", path)));
        using var self = Process.GetCurrentProcess();
        yield return new("verifying a 2 GiB snapshot", took[0], "sha256sum", took[1]) { Target = 4 };
        yield return new("peak memory", [(self.PeakWorkingSet64 - before) >> 20]) { Unit = "MB", Target = 100 };

        void Check()
        {
            using FileStream file = File.OpenRead(path);
            if (SnapshotReader.Read(file, path, CancellationToken.None) is { Integrity: not EtcdSnapshotIntegrity.Verified } read)
            {
                throw new InvalidDataException(string.Join("; ", read.Findings));
            }
        }
    }
}
