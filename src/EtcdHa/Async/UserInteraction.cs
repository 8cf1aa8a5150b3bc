using System.Management.Automation.Host;
using System.Security;

namespace EtcdHa.Async;

public abstract partial class AsyncCmdlet
{
    /// <summary>
    /// Whether -WhatIf or <c>$WhatIfPreference</c> is set, for an action that does not call ShouldProcess. Read it only on the pipeline
    /// thread.
    /// </summary>
    private protected bool IsWhatIf => MyInvocation.BoundParameters.TryGetValue("WhatIf", out object? given)
        ? LanguagePrimitives.IsTrue(given) : LanguagePrimitives.IsTrue(GetVariableValue("WhatIfPreference"));

    // Returns null if the session is not interactive.
    internal SecureString? PromptForSecret(string question)
    {
        try
        {
            if (Host?.UI is not { } user)
            {
                return null;
            }

            user.Write(question + ": ");
            return user.ReadLineAsSecureString();
        }
        catch (Exception e) when (MeansNoPrompt(e))
        {
            return null;
        }
    }

    // ShouldContinue would make Yes the default answer.
    internal bool Ask(string caption, string question)
    {
        // If the console's input is redirected, the prompt would take the next line of a script as its answer.
        bool isUnattended = (Host?.Name == "ConsoleHost" && Console.IsInputRedirected)
            || (MyInvocation.BoundParameters.TryGetValue("Confirm", out object? confirm) && !LanguagePrimitives.IsTrue(confirm));
        if (isUnattended || IsWhatIf || Host?.UI is not { } user)
        {
            return false;
        }

        try
        {
            return user.PromptForChoice(caption, TerminalText.Sanitize(question), [new("&Yes"), new("&No")], defaultChoice: 1) == 0;
        }
        catch (Exception e) when (MeansNoPrompt(e))
        {
            return false;
        }
    }

    internal string? Call(object command, string argument)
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
            foreach (PSObject output in InvokeCommand.InvokeScript(true, ScriptBlock.Create(Script), null, command, argument))
            {
                WriteVerbose($"{output}");
            }

            return null;
        }
        catch (RuntimeException e) when (e is not PipelineStoppedException)
        {
            return $"{e.ErrorRecord}";
        }
    }

    private static bool MeansNoPrompt(Exception e)
        => e is HostException or NotSupportedException or NotImplementedException or InvalidOperationException;
}
