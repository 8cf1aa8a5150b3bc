using System.Diagnostics;
using System.Management.Automation.Language;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests;

public sealed class MessageRendererTests
{
    private static readonly int[] Widths = [.. Enumerable.Range(39, 61)];

    [Fact]
    public void Prose_is_wrapped_at_spaces_and_a_command_gets_lines_of_its_own() => Assert.Equal(
        ["The file", "/a/long/path is missing. Run:", "      Install-EtcdImage `", "        -Member infra0", "Then wait."],
        new MessageRenderer(30, null).Lines(
            "The file /a/long/path is missing. Run: " + new CommandLine("Install-EtcdImage -Member infra0") + " Then wait.", 10));

    [Fact]
    public void Prose_that_looks_like_a_command_stays_prose() => Assert.Equal(
        ["      Install-EtcdImage", "      -Member infra0"], new MessageRenderer(30, null).Lines("      Install-EtcdImage -Member infra0"));

    [Fact]
    public void Only_a_local_path_below_the_current_folder_is_shortened()
    {
        string folder = Path.GetFullPath("/ops");
        (string inside, string onHost, string beside) = (Path.Join(folder, "a"), Path.Join(folder, "b"), folder + "2");
        Message message = new CommandLine($"x '{inside}' '{onHost}' '{beside}'").WithPaths(inside, beside);

        Assert.Equal([$"      x '{Path.Join(".", "a")}' '{onHost}' '{beside}'"], new MessageRenderer(80, folder).Lines(message));
        Wording.Mentions(message, inside);
    }

    [Fact]
    public void PowerShell_reads_the_same_arguments_at_any_width() => Assert.All(
        Widths,
        width =>
        {
            string[] arguments = [.. Arguments(width), .. Arguments(width).Select(value => value + "\t")];
            string script = Render(new($"Get-Item {string.Join(", ", arguments.Select(CommandText.Argument))}"), width);

            ScriptBlockAst parsed = Parser.ParseInput(script, out _, out ParseError[] errors);

            Assert.Empty(errors);
            var list = (ArrayLiteralAst)Assert.Single(parsed.EndBlock.Statements).Find(node => node is ArrayLiteralAst, false);
            Assert.Equal(arguments, list.Elements.Select(element => string.Concat(
                element.FindAll(node => node is StringConstantExpressionAst, false).Select(part => part.SafeGetValue()))));
        });

    [Fact]
    public void A_POSIX_shell_reads_the_same_arguments_at_any_width()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no POSIX shell.");
        Assert.All(Widths, width =>
        {
            string[] arguments = Arguments(width);
            string inQuotes = string.Concat(Enumerable.Repeat("it's ", 30));
            string script = Render(
                new CommandLine($"printf '%s|' {PosixShell.Join(arguments)} \"{inQuotes}\"", Effect.Reads), width);

            using Process shell = Process.Start(new ProcessStartInfo("sh", ["-c", script]) { RedirectStandardOutput = true })!;

            Assert.Equal([.. arguments, inQuotes, ""], shell.StandardOutput.ReadToEnd().Split('|'));
        });
    }

    private static string[] Arguments(int seed)
    {
        var random = new Random(seed);
        return [new('a', 120), .. Enumerable.Range(0, 9).Select(_ => random.GetString("aaaa//-  '\u2019\"`\\$<>;#ü", random.Next(1, 150)))];
    }

    private static string Render(CommandLine command, int width)
    {
        string[] lines = [.. new MessageRenderer(width, null).Lines(command)];
        Assert.All(lines, line => Assert.InRange(line.Length, 1, width));
        return string.Join('\n', lines);
    }
}
