using System.Diagnostics.CodeAnalysis;
using System.Security;

namespace EtcdHa.Async;

/// <summary>
/// Thread-safe access to the PowerShell pipeline that keeps the order of the calls. Writes return immediately, and prompts wait for the
/// answer. After the command is stopped, writes are ignored and prompts are cancelled.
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

    /// <summary>
    /// Shows or updates a PowerShell progress bar. Progress bars that are still shown when the cmdlet ends are closed automatically.
    /// </summary>
    void WriteProgress(ProgressRecord record);

    /// <summary>Calls ShouldProcess on the pipeline thread, for -WhatIf and -Confirm.</summary>
    /// <param name="action">A description of the action. It must not include file content.</param>
    Task<bool> ShouldProcessAsync(string target, string action);

    /// <summary>Calls ShouldProcess on the pipeline thread with a custom description, question and caption.</summary>
    Task<bool> ShouldProcessAsync(string description, string question, string caption);

    /// <summary>Prompts for a secret on the pipeline thread, without echoing the input.</summary>
    /// <param name="question">The question, without colon.</param>
    /// <returns>The answer, which can be empty; null if the PowerShell host is not interactive.</returns>
    Task<SecureString?> PromptForSecretAsync(string question);

    /// <summary>
    /// Runs a user-supplied script block, program or function on the pipeline thread. Its output is written as verbose text.
    /// </summary>
    /// <returns>Null on success. Otherwise, the error that the command threw or its nonzero exit code.</returns>
    Task<string?> CallAsync(object command, string argument);

    /// <summary>Ends the command with a terminating error. Can be called from any thread.</summary>
    [DoesNotReturn]
    void ThrowTerminatingError(ErrorRecord error);
}
