using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using EtcdHa.Core.Tests.Host;

[assembly: AssemblyFixture(typeof(ComposedScripts))]

namespace EtcdHa.Core.Tests.Host;

/// <summary>
/// Collects every script that the tests send to a host. At the end of the run, ShellCheck checks them if it is installed.
/// </summary>
public sealed partial class ComposedScripts : IDisposable
{
    // SC2154, SC2034: one part sets a variable that another part reads. SC2317: not every script calls all the shared functions.
    // SC3043: dash, bash, busybox and ksh support local. SC2015: in `a && b || c`, b does not fail.
    // SC1007: `a= b=` empties both variables. SC2088: a path that begins with ~ is only printed, never opened.
    // SC2046: `set -- $(…)` is meant to split words. SC2089, SC2090: the paths of some tests contain quotes.
    private const string Excluded = "SC2154,SC2034,SC2317,SC3043,SC2015,SC1007,SC2088,SC2046,SC2089,SC2090";

    private static readonly ConcurrentDictionary<string, string> Seen = new(StringComparer.Ordinal);

    /// <param name="input">The bytes sent to the host: the frame, the script and its inputs, each as one line of base64.</param>
    internal static void Add(byte[] input)
    {
        string[] lines = Encoding.ASCII.GetString(input).Split('\n');
        string script = Encoding.UTF8.GetString(Convert.FromBase64String(lines[1]));
        Seen.TryAdd(Value().Replace(script, "0"), script);
    }

    public void Dispose()
    {
        if (Seen.IsEmpty || !File.Exists("/usr/bin/shellcheck"))
        {
            return;
        }

        DirectoryInfo folder = Directory.CreateTempSubdirectory("etcdha-scripts-");
        try
        {
            string[] files = [.. Seen.Values.Select((script, i) => Write(Path.Combine(folder.FullName, $"{i}.sh"), script))];
            IEnumerable<string> found = files.Chunk(20).AsParallel().SelectMany(Check);

            // Scripts share parts, so report each line only once.
            Assert.Empty(found.Select(Finding).Distinct());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string[] Check(string[] files)
    {
        using Process check = Process.Start(
            new ProcessStartInfo("shellcheck", ["-s", "sh", "-S", "warning", "-f", "gcc", "-e", Excluded, .. files])
            {
                RedirectStandardOutput = true,
            })!;
        string[] found = check.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        check.WaitForExit();
        return found;
    }

    // Converts "path:line:column: message" to the text of the line and the message.
    private static string Finding(string reported)
    {
        string[] part = reported.Split(':', 4);
        return $"{File.ReadLines(part[0]).ElementAt(int.Parse(part[1], CultureInfo.InvariantCulture) - 1).Trim()} — {part[3].Trim()}";
    }

    private static string Write(string path, string script)
    {
        File.WriteAllText(path, script);
        return path;
    }

    // Scripts that differ only in quoted values and numbers count as the same script.
    [GeneratedRegex(@"'[^']*'|[0-9A-Fa-f]{8,}|[0-9]+")]
    private static partial Regex Value();
}
