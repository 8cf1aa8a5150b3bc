using System.Diagnostics;
using System.Globalization;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>A real pwsh process that runs one line at a time, and measures each line itself.</summary>
internal sealed class Prompt : IDisposable
{
    private const string AnswerPrefix = "answer: ";

    private static readonly bool IsVerbose = Environment.GetEnvironmentVariable("ETCDHA_BENCHMARK_VERBOSE") == "1";

    private static readonly string Dll = Path.Combine(AppContext.BaseDirectory, "pwsh.dll");

    private readonly Process _pwsh = Process.Start(
        new ProcessStartInfo("dotnet", ["exec", Dll, "-NoProfile", "-File", Bench.Script("prompt.ps1")])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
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
        return await ReadAnswerAsync(line);
    }

    /// <returns>The value of a numeric expression.</returns>
    public async Task<double> EvaluateAsync(string expression)
    {
        // The value arrives as a first answer, and the duration of the line as a second.
        double value = await RunAsync($"[Console]::WriteLine(\"{AnswerPrefix}$({expression})\")");
        await ReadAnswerAsync(expression);
        return value;
    }

    public void Dispose()
    {
        _pwsh.Kill();
        _pwsh.WaitForExit();
        _pwsh.Dispose();
    }

    private async Task<double> ReadAnswerAsync(string line)
    {
        string? answer;
        do
        {
            // A command can first print its phases and the next steps.
            answer = await _pwsh.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(10));
            if (IsVerbose)
            {
                await Console.Error.WriteLineAsync($"{DateTime.UtcNow:HH:mm:ss.f} {answer}");
            }
        }
        while (answer?.StartsWith(AnswerPrefix, StringComparison.Ordinal) == false);

        if (!double.TryParse(answer?[AnswerPrefix.Length..], CultureInfo.InvariantCulture, out double number))
        {
            throw new InvalidOperationException($"{line}: {answer}");
        }

        return number;
    }

    private long Peak()
    {
        _pwsh.Refresh();
        return _pwsh.PeakWorkingSet64;
    }
}
