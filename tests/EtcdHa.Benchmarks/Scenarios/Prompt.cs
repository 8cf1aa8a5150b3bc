using System.Diagnostics;
using System.Globalization;
using System.Reflection;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>A real pwsh process that runs one line at a time, and measures each line itself.</summary>
internal sealed class Prompt : IDisposable
{
    private const string AnswerPrefix = "answer: ";

    private static readonly string Dll = Path.Combine(
        typeof(Prompt).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "PowerShellFolder").Value!,
        "pwsh.dll");

    private readonly Process _pwsh = Process.Start(
        new ProcessStartInfo("dotnet", ["exec", Dll, "-NoProfile", "-File", Bench.Script("prompt.ps1")])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["POWERSHELL_TELEMETRY_OPTOUT"] = "1" },
        })!;

    private long _empty;

    /// <summary>The peak memory above that of an empty pwsh, in MB.</summary>
    public double Memory => (Peak() - _empty) >> 20;

    public static async Task<Prompt> StartAsync()
    {
        Prompt prompt = new();
        await prompt.RunAsync("0");
        prompt._empty = prompt.Peak();
        return prompt;
    }

    /// <returns>Milliseconds.</returns>
    /// <exception cref="InvalidOperationException">The line wrote an error.</exception>
    public async Task<double> RunAsync(string line)
    {
        await _pwsh.StandardInput.WriteLineAsync(line.ReplaceLineEndings(" "));
        string? answer;
        do
        {
            // A command can first print its phases and the next steps.
            answer = await _pwsh.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(10));
        }
        while (answer?.StartsWith(AnswerPrefix, StringComparison.Ordinal) == false);

        if (!double.TryParse(answer?[AnswerPrefix.Length..], CultureInfo.InvariantCulture, out double took))
        {
            throw new InvalidOperationException($"{line}: {answer}");
        }

        return took;
    }

    public void Dispose()
    {
        _pwsh.Kill();
        _pwsh.WaitForExit();
        _pwsh.Dispose();
    }

    private long Peak()
    {
        _pwsh.Refresh();
        return _pwsh.PeakWorkingSet64;
    }
}
