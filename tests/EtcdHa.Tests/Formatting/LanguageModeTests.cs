using System.Collections;
using System.Management.Automation;
using System.Xml.Linq;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Formatting;

public sealed class LanguageModeTests
{
    private static readonly XElement Views =
        XDocument.Load(Path.Combine(BuiltModule.Root, "src", "EtcdHa", "Formatting", "Views.xml")).Root!;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Every_view_shows_the_same_text_in_constrained_language_mode(bool isSetBeforeImport)
    {
        using var full = new PowerShellSession();
        using var constrained = new PowerShellSession(import: !isSetBeforeImport);
        constrained.Runspace.SessionStateProxy.LanguageMode = PSLanguageMode.ConstrainedLanguage;
        if (isSetBeforeImport)
        {
            constrained.Invoke($"Import-Module '{BuiltModule.Manifest}'").RequireNoErrors();
        }

        Assert.Equal("ConstrainedLanguage", constrained.Invoke("$ExecutionContext.SessionState.LanguageMode").Text());
        Assert.All(Views.Elements(), view =>
        {
            string expected = Render(full, view);

            Assert.False(string.IsNullOrWhiteSpace(expected));
            Assert.Equal(expected, Render(constrained, view));
        });
    }

    [Fact, Integration]
    public void The_import_in_constrained_language_mode_names_a_library_that_cannot_be_loaded_and_the_cure()
    {
        using var folder = new TemporaryFolder();
        foreach (string file in Directory.GetFiles(BuiltModule.Bin, "*", SearchOption.AllDirectories).Append(BuiltModule.Manifest))
        {
            string copy = folder[Path.GetRelativePath(BuiltModule.Root, file)];
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        // No policy can be set here, so an invalid file stands for a blocked one. A package also has a precompiled copy.
        foreach (string library in Directory.GetFiles(folder["bin"], "YamlDotNet.dll", SearchOption.AllDirectories))
        {
            File.WriteAllText(library, "blocked");
        }

        string import = $"try {{ Import-Module '{folder["EtcdHa.psd1"]}' -ErrorAction Stop }} catch {{ $_.Exception.Message }}";

        PwshResult result = Pwsh.Run("-Command", $"$ExecutionContext.SessionState.LanguageMode = 'ConstrainedLanguage'; {import}");

        Assert.Matches(@"YamlDotNet\.dll.*folder.*allows.*signed copy", result.Output);
    }

    // PowerShell shows an empty cell for a script block that fails, and records the failure only in $Error.
    private static string Render(PowerShellSession session, XElement view)
    {
        Type type = typeof(EtcdTopology).Assembly.GetType("EtcdHa." + view.Attribute("Type")!.Value, throwOnError: true)!;
        string format = view.Attribute("View") is { } name ? $"Format-Table -View {name.Value}" : "Write-Output";
        session.Runspace.SessionStateProxy.SetVariable("row", SampleOutput.Of(type));
        var errors = (IList)session.Runspace.SessionStateProxy.GetVariable("Error");
        errors.Clear();
        string text = session.Invoke($"$row | {format} | Out-String -Width 80").RequireNoErrors().Text();
        Assert.Empty(errors);
        return text;
    }
}
