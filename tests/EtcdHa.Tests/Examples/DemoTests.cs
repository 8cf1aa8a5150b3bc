using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Examples;

/// <summary>
/// examples/Invoke-EtcdDemo.ps1 with a real etcd. Where the lab cannot start, <c>-Task Test</c> runs these tests instead.
/// </summary>
[Integration]
public sealed partial class DemoTests : IDisposable
{
    private const string EtcdNotFound = "EtcdNotFound";

    // The demonstration's temporary folder is created in this one. A space in the path is common on Windows.
    private readonly TemporaryFolder _folder = new();

    private string Temporary => Directory.CreateDirectory(_folder["temporary files"]).FullName;

    [Fact]
    public void The_demo_shows_three_healthy_members_then_two_and_cleans_up()
    {
        PwshResult result = Pwsh.Run(Command("$env:ETCD_NAME = 'conflict'"));
        SkipWithoutEtcd(result);

        Assert.Equal((0, ""), (result.ExitCode, result.Errors));
        string[] health = [.. HealthRow().Matches(result.Output).Select(row => row.Groups["healthy"].Value)];
        Assert.Equal(["True", "True", "True"], health[..3]);
        Assert.Equal(["False", "True", "True"], health[3..].Order());
        Wording.Mentions(result.Output, "Install-EtcdKubeletService", "Copy-EtcdMemberFiles", "Install-EtcdStaticPod");
        RequireNothingLeft(result.Output);
    }

    [Fact]
    public void Ctrl_C_stops_etcd_and_deletes_the_files()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Signals are sent with kill.");
        using Process process = Pwsh.Start(Command());
        string output = "";
        while (ProcessId().Count(output) < 3 && process.StandardOutput.ReadLine() is { } line)
        {
            output += line + "\n";
        }

        // Only PowerShell gets the signal, so etcd stops only if the script stops it.
        process.Signal("INT");
        PwshResult result = process.Finish();
        SkipWithoutEtcd(result);

        Assert.InRange(HealthRow().Count(result.Output), 0, 3);
        RequireNothingLeft(output);
    }

    [Fact]
    public void Without_etcd_the_error_says_how_to_install_it()
    {
        PwshResult result = Pwsh.Run(Command("$env:PATH = ''"));

        Assert.Equal(1, result.ExitCode);
        Wording.Mentions(result.Errors, EtcdNotFound, "brew install etcd");
        Assert.Empty(Directory.GetDirectories(Temporary, "etcdha-*"));
    }

    [Fact]
    public void An_unusable_etcd_binary_is_skipped_and_the_output_of_an_etcd_that_exits_is_shown()
    {
        if (OperatingSystem.IsWindows())
        {
            Assert.Skip("The programs are shell scripts.");
            return;
        }

        string[] programs =
            ["not a program", "#!/bin/sh\necho 'etcd Version: 3.3.25'", "#!/bin/sh\necho 'etcd Version: 3.5.9'; echo 'bad flag' >&2"];
        foreach ((int index, string program) in programs.Index())
        {
            File.SetUnixFileMode(_folder.Write($"{index}/etcd", program), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        PwshResult result = Pwsh.Run(Command($"$env:PATH = '{_folder["0"]}:{_folder["1"]}:{_folder["2"]}'"));

        Assert.Equal(1, result.ExitCode);
        Wording.Mentions(result.Errors, "infra0", "bad flag");
        RequireNothingLeft(result.Output);
    }

    public void Dispose() => _folder.Dispose();

    // CI must not pass without the demonstration.
    private static void SkipWithoutEtcd(PwshResult result) => Assert.SkipWhen(
        result.Errors.StartsWith(EtcdNotFound, StringComparison.Ordinal) && Environment.GetEnvironmentVariable("CI") != "true",
        result.Errors);

    [GeneratedRegex(@"https://127\.0\.0\.1:\d+ .*?\b(?<healthy>True|False)\b")]
    private static partial Regex HealthRow();

    [GeneratedRegex(@"process ID (\d+)")]
    private static partial Regex ProcessId();

    private string[] Command(string preparation = "") =>
    [
        "-Command",
        $$"""
        {{preparation}}
        $env:TMPDIR = $env:TMP = '{{Temporary}}'
        $PSStyle.OutputRendering = 'PlainText'
        try { & '{{Path.Combine(BuiltModule.Root, "examples", "Invoke-EtcdDemo.ps1")}}' }
        catch { [Console]::Error.WriteLine("$($_.FullyQualifiedErrorId) $_"); exit 1 }
        """,
    ];

    private void RequireNothingLeft(string output)
    {
        int[] started = [.. ProcessId().Matches(output).Select(match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))];
        Assert.Equal(3, started.Length);
        Assert.All(started, id => Assert.Throws<ArgumentException>(() => Process.GetProcessById(id)));
        Assert.Empty(Directory.GetDirectories(Temporary, "etcdha-*"));
    }
}
