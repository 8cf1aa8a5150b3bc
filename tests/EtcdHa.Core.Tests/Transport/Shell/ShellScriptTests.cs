using System.Diagnostics;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Transport.Shell;

public sealed class ShellScriptTests
{
    private const string ShellCheck = "/usr/bin/shellcheck";

    public static TheoryData<string> Scripts { get; } =
        [.. typeof(ShellScript).Assembly.GetManifestResourceNames().Where(name => name.EndsWith(".sh", StringComparison.Ordinal))];

    [Theory]
    [MemberData(nameof(Scripts))]
    public void Loading_a_script_removes_only_its_header_comment(string name)
    {
        string file = Read(name), script = ShellScript.Load(name);

        Assert.EndsWith("\n\n" + script, file, StringComparison.Ordinal);
        Assert.All(file[..^script.Length].TrimEnd().Split('\n'), line => Assert.StartsWith("#", line, StringComparison.Ordinal));
    }

    [Theory]
    [Integration]
    [MemberData(nameof(Scripts))]
    public void ShellCheck_reports_no_warnings(string name)
    {
        Assert.SkipUnless(File.Exists(ShellCheck), "ShellCheck is not installed.");

        // SC1007: the scripts empty several variables with "a= b=".
        using Process check = Process.Start(
            new ProcessStartInfo(ShellCheck, ["--severity=warning", "--format=gcc", "--exclude=SC1007", "-"])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
        check.StandardInput.Write(Read(name));
        check.StandardInput.Close();
        string findings = check.StandardOutput.ReadToEnd();
        check.WaitForExit();

        Assert.True(check.ExitCode == 0, findings);
    }

    private static string Read(string name)
    {
        using var reader = new StreamReader(typeof(ShellScript).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
