using System.Diagnostics;
using System.Globalization;
using System.Reflection;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>A real pwsh that is given one line after the other, and times each itself.</summary>
internal sealed class Prompt : IDisposable
{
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

    /// <summary>The most memory that it ever held beyond that of an empty pwsh, in MB.</summary>
    public double Memory => (Peak() - _empty) >> 20;

    public static async Task<Prompt> StartAsync()
    {
        Prompt prompt = new();
        await prompt.RunAsync("0");
        prompt._empty = prompt.Peak();
        return prompt;
    }

    /// <returns>Milliseconds.</returns>
    /// <exception cref="InvalidOperationException">It wrote an error.</exception>
    public async Task<double> RunAsync(string line)
    {
        await _pwsh.StandardInput.WriteLineAsync(line.ReplaceLineEndings(" "));
        string? answer;
        do
        {
            // A procedure first prints a line for each phase, such as "[1/5] create-configs: Completed".
            answer = await _pwsh.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(10));
        }
        while (answer is ['[', ..]);

        return double.TryParse(answer, CultureInfo.InvariantCulture, out double took)
            ? took : throw new InvalidOperationException($"{line}: {answer}");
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
