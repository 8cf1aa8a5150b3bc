using System.Diagnostics;

namespace EtcdHa.Benchmarks;

/// <summary>Runs the external programs that the module is compared with.</summary>
internal static class Programs
{
    /// <summary>Runs a program with the given standard input, and returns its output.</summary>
    /// <exception cref="InvalidOperationException">The program failed.</exception>
    public static async Task<string> RunAsync(string program, string input, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        }) ?? throw new InvalidOperationException($"{program} did not start.");
        Task<string> error = process.StandardError.ReadToEndAsync();
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        await process.StandardInput.WriteAsync(input).ConfigureAwait(false);
        process.StandardInput.Close();
        await process.WaitForExitAsync().ConfigureAwait(false);
        if (process.ExitCode != 0)
        {
            string message = await error.ConfigureAwait(false);
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {process.ExitCode} {message}");
        }

        return await output.ConfigureAwait(false);
    }
}
