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
        EtcdHa.Benchmarks                          all benchmarks but the tables below
        EtcdHa.Benchmarks --filter '*Certificate*' those of a name
        EtcdHa.Benchmarks --scenarios MODULE FILE [SCENARIO …]
                                                   a packaged module's EtcdHa.psd1 in real pwsh against its rivals, inside a lab of seven hosts;
                                                   the rows go to FILE as JSON. build.ps1 -Task Benchmark does it all: see docs/speed.md
        EtcdHa.Benchmarks --many-hosts             48 hosts on loopback, 16 at a time: time, processors and memory, against ssh; needs root and sshd

        What follows is BenchmarkDotNet's own.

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
