using System.Diagnostics;
using System.Globalization;
using EtcdHa.Benchmarks.Scenarios;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Benchmarks;

/// <summary>
/// Connects to many loopback hosts with the parallelism of a cmdlet and inspects eight paths on each, compared with ssh running a similar
/// script. Reports the time, the machine's load, and the memory of an open session.
/// </summary>
internal static class ManyHosts
{
    private const int Hosts = 48;
    private const int Width = 16;
    private const int Rounds = 5;

    private static readonly HostStep[] Steps =
        [.. Enumerable.Range(0, 8)
            .Select(i => new FileStep($"/etc/kubernetes/pki/file{i}", default, HostStep.RootOwner, 0x180, "/etc/kubernetes/pki"))];

    public static async Task RunAsync()
    {
        using LoopbackHosts hosts = await LoopbackHosts.StartAsync(Hosts).ConfigureAwait(false);
        string script = HostScript();
        Console.WriteLine(
            $"{Hosts} hosts on loopback, {Width} at a time, {Environment.ProcessorCount} processors, {Rounds} rounds after one to warm up");
        Console.WriteLine($"{"",-8} {"round",5} {"seconds",8} {"machine busy",13} {"own CPU s",10}");
        List<double> module = [];
        List<double> ssh = [];
        for (int round = 0; round <= Rounds; round++)
        {
            ssh.Add(await MeasureAsync(
                "ssh", round, address => Programs.RunAsync("ssh", script, [.. hosts.SshOptions, address, "sh -s"]), hosts.Addresses)
                .ConfigureAwait(false));
            module.Add(
                await MeasureAsync("module", round, address => InspectAsync(hosts.Target(address)), hosts.Addresses).ConfigureAwait(false));
        }

        double ratio = Row.Median(module.Skip(1)) / Row.Median(ssh.Skip(1));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"median: module {Row.Median(module.Skip(1)):f2} s, ssh {Row.Median(ssh.Skip(1)):f2} s, ratio {ratio:f2}"));
        await MeasureMemoryAsync(hosts).ConfigureAwait(false);
    }

    private static async Task InspectAsync(ResolvedSshTarget target)
    {
        await using HostSession session =
            await HostSession.OpenAsync(new SshNetConnector(), target, null, CancellationToken.None).ConfigureAwait(false);
        await session.ObserveAsync(Steps, CancellationToken.None).ConfigureAwait(false);
    }

    private static async Task<double> MeasureAsync(string name, int round, Func<string, Task> work, IReadOnlyList<string> addresses)
    {
        (long Busy, long All) before = MachineTicks();
        TimeSpan ownBefore = Environment.CpuUsage.TotalTime;
        long start = Stopwatch.GetTimestamp();
        await Parallel.ForEachAsync(
            addresses,
            new ParallelOptions { MaxDegreeOfParallelism = Width },
            async (address, _) => await work(address).ConfigureAwait(false))
            .ConfigureAwait(false);
        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        (long Busy, long All) after = MachineTicks();
        double busy = 100.0 * (after.Busy - before.Busy) / Math.Max(1, after.All - before.All);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{name,-8} {round,5} {seconds,8:f2} {busy,11:f0} % {(Environment.CpuUsage.TotalTime - ownBefore).TotalSeconds,10:f2}"));
        return seconds;
    }

    // Opens all sessions at once and runs one command in each. The memory that remains in use is their cost.
    private static async Task MeasureMemoryAsync(LoopbackHosts hosts)
    {
        (long managedBefore, long residentBefore) = Memory();
        List<HostSession> sessions = [];
        foreach (string address in hosts.Addresses)
        {
            HostSession session = await HostSession.OpenAsync(new SshNetConnector(), hosts.Target(address), null, CancellationToken.None)
                .ConfigureAwait(false);
            sessions.Add(session);
            await session.ObserveAsync(Steps, CancellationToken.None).ConfigureAwait(false);
        }

        (long managed, long resident) = Memory();
        int threads = Process.GetCurrentProcess().Threads.Count;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"an open session: {(managed - managedBefore) / 1024.0 / Hosts:f0} KiB of objects, "
                + $"{(resident - residentBefore) / 1024.0 / Hosts:f0} KiB of the working set; {threads} threads with {Hosts} open"));
        await Task.WhenAll(sessions.Select(session => session.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    private static (long Managed, long Resident) Memory()
    {
        long managed = GC.GetTotalMemory(forceFullCollection: true);
        using Process own = Process.GetCurrentProcess();
        return (managed, own.WorkingSet64);
    }

    // proc(5), /proc/stat: user nice system idle iowait irq softirq steal.
    private static (long Busy, long All) MachineTicks()
    {
        long[] ticks = [.. File.ReadLines("/proc/stat").First()
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9]
            .Select(t => long.Parse(t, CultureInfo.InvariantCulture))];
        return (ticks.Sum() - ticks[3] - ticks[4], ticks.Sum());
    }

    // Approximates the module's inspection: stat and a checksum for each of the eight paths that exists.
    private static string HostScript() => string.Concat(Steps.Select(step =>
        $"p={step.Target}; if [ -f \"$p\" ]; then stat -c '%U:%G|%a|%Y' -- \"$p\"; sha256sum < \"$p\"; else echo absent; fi\n"))
        + "id -un; id -gn; getent passwd \"$(id -un)\"\n";
}
