using System.Diagnostics;
using EtcdHa.Lab.Tests.Lab;
using Xunit.Runner.InProc.SystemConsole;

namespace EtcdHa.Lab.Tests;

/// <summary>Runs the tests, or, for <c>lab watch</c>, a command under a ClusterWatch.</summary>
internal static class Program
{
    private static Task<int> Main(string[] arguments)
        => arguments is ["watch", string staging, string file, .. string[] rest]
            ? WatchAsync(staging, file, rest)
            : ConsoleRunner.Run(arguments);

    // Writes the report to standard error, and returns the command's exit code.
    private static async Task<int> WatchAsync(string staging, string file, string[] arguments)
    {
        LabHost[] members = [.. LabEnvironment.AllHosts().Where(h => Directory.Exists(Path.Combine(staging, h.Name)))];
        if (members.Length == 0)
        {
            await Console.Error
                .WriteLineAsync($"lab watch: {staging} is no staging folder of a cluster on the lab's hosts").ConfigureAwait(false);
            return 64;
        }

        await using ClusterWatch observer = await ClusterWatch.StartAsync(members, staging).ConfigureAwait(false);
        await observer.MeasureBaselineAsync().ConfigureAwait(false);
        using Process command = Process.Start(new ProcessStartInfo(file, arguments))!;
        await command.WaitForExitAsync().ConfigureAwait(false);
        await Console.Error.WriteLineAsync(observer.Seen().ToString()).ConfigureAwait(false);
        return command.ExitCode;
    }
}
