using System.Management.Automation.Host;
using System.Security;

namespace EtcdHa.Async;

/// <summary>Prompts the user and runs the user's commands. Call these methods only on the pipeline thread.</summary>
internal static class UserInteraction
{
    /// <summary>Whether -WhatIf or <c>$WhatIfPreference</c> is set, for an action that does not call ShouldProcess.</summary>
    public static bool IsWhatIf(this PSCmdlet cmdlet) => cmdlet.MyInvocation.BoundParameters.TryGetValue("WhatIf", out object? given)
        ? LanguagePrimitives.IsTrue(given)
        : LanguagePrimitives.IsTrue(cmdlet.GetVariableValue("WhatIfPreference"));

    /// <summary>Writes a warning that is wrapped for the terminal.</summary>
    public static void Warn(this PSCmdlet cmdlet, Message text) => cmdlet.WriteWarning(WrapWarning(text, cmdlet.CurrentFolder()));

    /// <summary>Shows a warning where there is no warning stream: while parameters are bound, and after Ctrl+C.</summary>
    public static void Warn(this PSHost host, Message text, string? folder = null) => host.UI?.WriteWarningLine(WrapWarning(text, folder));

    /// <summary>Writes a text to the information stream, and shows it as Write-Host does.</summary>
    public static void Show(this PSCmdlet cmdlet, Message text, string source)
    {
        var message = new HostInformationMessage { Message = MessageRenderer.ForConsole(text, cmdlet.CurrentFolder()) };
        cmdlet.WriteInformation(new(message, source) { Tags = { "PSHOST" } });
    }

    /// <summary>The folder where relative paths start; null if the current location is not in the file system.</summary>
    public static string? CurrentFolder(this PSCmdlet cmdlet) => cmdlet.SessionState.Path.CurrentLocation.AsFolder();

    /// <inheritdoc cref="CurrentFolder"/>
    public static string? AsFolder(this PathInfo location) => location.Provider.Name == "FileSystem" ? location.ProviderPath : null;

    // Returns null if the session is not interactive.
    public static SecureString? PromptForSecret(this PSCmdlet cmdlet, string question)
    {
        try
        {
            if (ReadsScript(cmdlet) || cmdlet.Host?.UI is not { } user)
            {
                return null;
            }

            // Like Read-Host. Unlike Write and ReadLineAsSecureString, this prints nothing in a session that cannot prompt.
            var field = new FieldDescription(question);
            field.SetParameterType(typeof(SecureString));
            return user.Prompt("", "", [field])?.GetValueOrDefault(question)?.BaseObject as SecureString;
        }
        catch (Exception e) when (MeansNoPrompt(e))
        {
            return null;
        }
    }

    // ShouldContinue would make Yes the default answer.
    public static bool? Ask(this PSCmdlet cmdlet, string caption, string question)
    {
        bool skipsPrompts =
            cmdlet.MyInvocation.BoundParameters.TryGetValue("Confirm", out object? confirm) && !LanguagePrimitives.IsTrue(confirm);
        bool isUnattended = ReadsScript(cmdlet) || skipsPrompts;
        if (isUnattended || cmdlet.IsWhatIf() || cmdlet.Host?.UI is not { } user)
        {
            return null;
        }

        try
        {
            string shown = MessageRenderer.ForConsole(question);
            return user.PromptForChoice(caption, shown, [new("&Yes"), new("&No")], defaultChoice: 1) == 0;
        }
        catch (Exception e) when (MeansNoPrompt(e))
        {
            return null;
        }
    }

    public static string? Call(this PSCmdlet cmdlet, object command, string argument)
    {
        const string Script = """
            $ErrorActionPreference = 'Stop'
            $PSNativeCommandUseErrorActionPreference = $true
            $global:LASTEXITCODE = 0
            & $args[0] $args[1]
            if ($LASTEXITCODE) { throw "exit code $LASTEXITCODE" }
            """;
        try
        {
            foreach (PSObject output in cmdlet.InvokeCommand.InvokeScript(true, ScriptBlock.Create(Script), null, command, argument))
            {
                cmdlet.WriteVerbose($"{output}");
            }

            return null;
        }
        catch (RuntimeException e) when (e is not PipelineStoppedException)
        {
            return $"{e.ErrorRecord}";
        }
    }

    // If the console's input is redirected, a prompt would take the next line of a script as its answer.
    private static bool ReadsScript(PSCmdlet cmdlet) => cmdlet.Host?.Name == "ConsoleHost" && Console.IsInputRedirected;

    private static string WrapWarning(Message text, string? folder) => MessageRenderer.ForConsole(text, folder, "WARNING: ".Length);

    private static bool MeansNoPrompt(Exception e)
        => e is HostException or NotSupportedException or NotImplementedException or InvalidOperationException;
}
