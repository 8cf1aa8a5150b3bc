using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using EtcdHa.Benchmarks.Scenarios;

namespace EtcdHa.Benchmarks;

/// <summary>Runs the BenchmarkDotNet benchmarks, the lab scenarios, or the measurement of many hosts.</summary>
internal static class Program
{
    private const string Help = """
        EtcdHa.Benchmarks
            Runs all BenchmarkDotNet benchmarks.
        EtcdHa.Benchmarks --filter '*Certificate*'
            Runs the benchmarks whose names match.
        EtcdHa.Benchmarks --scenarios MODULE FILE [SCENARIO …]
            Compares a packaged module (MODULE is its EtcdHa.psd1) with other tools, and writes the rows to FILE as JSON.
            Needs a lab of seven hosts, which build.ps1 -Task Benchmark starts. See docs/speed.md.
        EtcdHa.Benchmarks --many-hosts
            Compares time, CPU and memory with ssh on 48 loopback hosts, 16 at a time. Needs root and sshd.

        The options of BenchmarkDotNet follow.

        """;

    private static async Task<int> Main(string[] arguments)
    {
        switch (arguments)
        {
            case ["--scenarios", var module, var file, .. var names]:
                await ScenarioRunner.RunAsync(Path.GetFullPath(module), file, names).ConfigureAwait(false);
                return 0;
            case ["--many-hosts"]:
                await ManyHosts.RunAsync().ConfigureAwait(false);
                return 0;
            case ["--help" or "-h" or "-?"]:
                Console.Write(Help);
                break;
        }

        // Run in this process, because a generated benchmark project would have to restore packages first.
        ManualConfig config = ManualConfig.CreateEmpty()
            .AddJob(Job.Default.WithToolchain(InProcessEmitToolchain.Instance).WithWarmupCount(2))
            .AddColumnProvider(DefaultColumnProviders.Instance)
            .AddLogger(ConsoleLogger.Default)
            .WithArtifactsPath(Path.Combine(Path.GetTempPath(), "etcdha-benchmarks"));
        string[] selected = arguments.Length == 0 ? ["--filter", "*"] : arguments;
        return BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(selected, config).Any(s => s.HasCriticalValidationErrors)
            ? 1
            : 0;
    }
}
