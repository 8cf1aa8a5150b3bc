using System.Diagnostics;
using System.Globalization;

namespace EtcdHa.Tests.Engine;

/// <summary>Runs the PowerShell of tests/pwsh as a process.</summary>
internal static class Pwsh
{
    private static readonly string Dll = Path.Combine(AppContext.BaseDirectory, "pwsh.dll");

    // Only guards against a hang. On a busy machine, a second of work can take a minute.
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMinutes(5);

    public static Process Start(params string[] arguments)
    {
        Tier.RequireIntegration();

        // A test run in the background ignores SIGINT, and its children would inherit that. env restores the default.
        string[] launcher = OperatingSystem.IsLinux() ? ["/usr/bin/env", "--default-signal=INT", "dotnet"] : ["dotnet"];
        string[] command = [.. launcher, "exec", Dll, "-NoProfile", .. arguments];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        Process process = Process.Start(start)!;
        process.StandardInput.Close();
        return process;
    }

    public static PwshResult Run(params string[] arguments)
    {
        using Process process = Start(arguments);
        return process.Finish();
    }

    /// <summary>Sends a signal: INT, which is Ctrl+C, or KILL.</summary>
    public static void Signal(this Process process, string signal)
    {
        using var kill = Process.Start("kill", ["-" + signal, process.Id.ToString(CultureInfo.InvariantCulture)]);
        kill.WaitForExit();
    }

    /// <summary>Waits for the process to exit, and kills it if it hangs.</summary>
    public static PwshResult Finish(this Process process)
    {
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> errors = process.StandardError.ReadToEndAsync();
        if (!process.WaitForExit(ExitTimeout))
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"pwsh did not end within {ExitTimeout.TotalSeconds} s: {output.Result}{errors.Result}");
        }

        return new PwshResult(process.ExitCode, output.Result, errors.Result);
    }
}

internal sealed record PwshResult(int ExitCode, string Output, string Errors);
