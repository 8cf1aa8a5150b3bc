using System.Diagnostics.CodeAnalysis;
using System.Security;

namespace EtcdHa.Async;

/// <summary>
/// Lets any thread write to the PowerShell pipeline and prompt the user. The calls are processed in the order in which they were made.
/// Methods that write return immediately. Methods that prompt wait for the user's answer. After the cmdlet is stopped, writes are ignored
/// and prompts are cancelled.
/// </summary>
internal interface IPipeline
{
    /// <summary>Writes one object. A collection is not enumerated.</summary>
    void WriteObject(object? value);

    /// <summary>Writes each of the given objects to the PowerShell pipeline separately.</summary>
    void WriteObjects(IEnumerable<object> values)
    {
        foreach (object value in values)
        {
            WriteObject(value);
        }
    }

    /// <summary>Writes a FileInfo object for the given path to the pipeline, as Get-Item does.</summary>
    void WriteFile(string path);

    void WriteError(ErrorRecord error);

    /// <inheritdoc cref="Cmdlet.WriteWarning"/>
    void WriteWarning(string text);

    /// <summary>Writes a verbose message, which must not contain a secret.</summary>
    void WriteVerbose(string text);

    /// <summary>Writes a debug message, which must not contain a secret.</summary>
    void WriteDebug(string text);

    /// <inheritdoc cref="Cmdlet.WriteInformation(InformationRecord)"/>
    void WriteInformation(InformationRecord record);

    /// <summary>Shows a message, as Write-Host does.</summary>
    void WriteHost(string text, string source)
        => WriteInformation(new(new HostInformationMessage { Message = TerminalText.Sanitize(text) }, source) { Tags = { "PSHOST" } });

    /// <summary>
    /// Shows or updates a PowerShell progress bar. Progress bars that are still shown when the cmdlet ends are closed automatically.
    /// </summary>
    void WriteProgress(ProgressRecord record);

    /// <summary>Calls ShouldProcess on the pipeline thread, for -WhatIf and -Confirm.</summary>
    /// <param name="action">A description of the action. It must not include file content.</param>
    Task<bool> ShouldProcessAsync(string target, string action);

    /// <summary>Calls ShouldProcess on the pipeline thread with a custom description, question and caption.</summary>
    Task<bool> ShouldProcessAsync(string description, string question, string caption);

    /// <summary>Asks a yes-or-no question. Returns false if the session cannot ask, and with -WhatIf or -Confirm:$false.</summary>
    Task<bool> AskAsync(string caption, string question);

    /// <summary>Prompts the user for a secret, without echoing the input. The prompt runs on PowerShell's pipeline thread.</summary>
    /// <param name="question">The text of the prompt, without a trailing colon.</param>
    /// <returns>The answer, which can be empty; null if the PowerShell host is not interactive.</returns>
    Task<SecureString?> PromptForSecretAsync(string question);

    /// <summary>
    /// Runs a user-supplied command (a script block, program or function) on PowerShell's pipeline thread. The command's output is written
    /// to the verbose stream.
    /// </summary>
    /// <returns>Null if the command succeeded. If the command failed, a text with its error message or its nonzero exit code.</returns>
    Task<string?> CallAsync(object command, string argument);

    /// <summary>Ends the command with a terminating error. Can be called from any thread.</summary>
    [DoesNotReturn]
    void ThrowTerminatingError(ErrorRecord error);
}
