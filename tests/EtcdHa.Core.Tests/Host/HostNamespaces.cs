using System.Diagnostics;
using System.Globalization;

namespace EtcdHa.Core.Tests.Host;

/// <summary>
/// The PID and mount namespaces of one <see cref="TestHost"/>. The host sees only its own processes, and the kernel ends all of them
/// when the first one exits. The first one exits when its standard input closes, so a test run that is killed leaves nothing behind.
/// </summary>
internal sealed class HostNamespaces : IAsyncDisposable
{
    private readonly Process _unshare;

    private HostNamespaces(Process unshare) => _unshare = unshare;

    /// <summary>The host's <c>/proc</c>, as the test sees it.</summary>
    public string Proc => $"/proc/{_unshare.Id}/root/proc";

    /// <summary>Put this before a command to run it on the host.</summary>
    public string[] Enter => [.. EnterPidNamespace, $"--mount=/proc/{_unshare.Id}/ns/mnt"];

    /// <summary>Like <see cref="Enter"/>, but the command keeps the files of this machine.</summary>
    public string[] EnterPidNamespace => ["/usr/bin/nsenter", $"--pid=/proc/{_unshare.Id}/ns/pid_for_children"];

    /// <param name="mounts">A shell command that creates the host's mounts.</param>
    public static async Task<HostNamespaces> CreateAsync(string mounts)
    {
        // Process 1 ignores SIGCHLD, so that the kernel reaps the orphans.
        Process unshare = Process.Start(new ProcessStartInfo(
            "unshare",
            ["--pid", "--fork", "--mount-proc", "/usr/bin/dash", "-c", $"{mounts} && echo ready && exec env --ignore-signal=CHLD cat"])
        { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        Assert.Equal("ready", await unshare.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken));
        return new HostNamespaces(unshare);
    }

    public async ValueTask DisposeAsync()
    {
        _unshare.StandardInput.Close();

        // In a container whose process 1 reaps no orphans, the namespace lasts as long as its zombies do.
        await _unshare.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(5)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _unshare.Dispose();
    }
}

/// <summary>A process on a <see cref="TestHost"/>, in a process group of its own. Its standard input stays open.</summary>
internal sealed class HostProcess : IDisposable
{
    // The shell stays as the parent: nsenter would stop itself when its own child is stopped.
    private const string Launcher = "exec 3<&0; setsid \"$@\" <&3 3<&- >/dev/null & echo $!; wait $! 2>/dev/null";

    private readonly HostNamespaces _host;
    private readonly Process _launcher;

    public HostProcess(HostNamespaces host, string[] command)
    {
        _host = host;
        _launcher = Process.Start(
            new ProcessStartInfo(host.Enter[0], [.. host.Enter[1..], "/usr/bin/dash", "-c", Launcher, "launcher", .. command])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
        Id = int.Parse(_launcher.StandardOutput.ReadLine()!, CultureInfo.InvariantCulture);
        HangGuard.Until(() => HasExited || (Read("cmdline").Split('\0') is [not ("" or "setsid"), ..] words && !words.Contains(Launcher)));
    }

    /// <summary>The process id on the host.</summary>
    public int Id { get; }

    public string Name => Read("comm").TrimEnd();

    public bool HasExited => _launcher.HasExited;

    public void Signal(string signal)
        => TestHost.Run(_host.Enter[0], [.. _host.Enter[1..], "/usr/bin/dash", "-c", $"kill -{signal} -{Id}"]);

    /// <summary>Kills the process group and waits for the process to exit.</summary>
    public void Kill()
    {
        if (!HasExited)
        {
            Signal("KILL");
            _launcher.WaitForExit();
        }
    }

    public void Dispose()
    {
        Kill();
        _launcher.Dispose();
    }

    private string Read(string file)
    {
        try
        {
            return File.ReadAllText($"{_host.Proc}/{Id}/{file}");
        }
        catch (IOException)
        {
            return "";
        }
    }
}
