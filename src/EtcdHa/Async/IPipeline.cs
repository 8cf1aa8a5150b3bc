using System.Diagnostics.CodeAnalysis;
using System.Security;

namespace EtcdHa.Async;

/// <summary>The pipeline as asynchronous code sees it: safe from any thread, in the order of the calls. Writing returns at once; asking
/// waits for the answer. After the command was stopped, writing does nothing and asking is cancelled.</summary>
internal interface IPipeline
{
    /// <summary>Writes one object; a collection is written as it is, not unrolled.</summary>
    void WriteObject(object? value);

    /// <summary>Writes objects one by one.</summary>
    void WriteObjects(IEnumerable<object> values)
    {
        foreach (object value in values)
        {
            WriteObject(value);
        }
    }

    /// <summary>Writes a file as Get-Item does.</summary>
    void WriteFile(string path);

    void WriteError(ErrorRecord error);

    /// <inheritdoc cref="Cmdlet.WriteWarning"/>
    void WriteWarning(string text);

    /// <summary>Says what is done. Never a secret.</summary>
    void WriteVerbose(string text);

    /// <summary>Protocol detail. Never a secret.</summary>
    void WriteDebug(string text);

    /// <inheritdoc cref="Cmdlet.WriteInformation(InformationRecord)"/>
    void WriteInformation(InformationRecord record);

    /// <summary>Writes progress. An activity still open when the command ends, in whatever way, is completed for the caller.</summary>
    void WriteProgress(ProgressRecord record);

    /// <summary>Asks for -WhatIf and -Confirm, on the pipeline thread.</summary>
    /// <param name="action">What would be done to it, in words; never content.</param>
    Task<bool> ShouldProcessAsync(string target, string action);

    /// <summary>Asks for -WhatIf and -Confirm in words of the caller's own, on the pipeline thread.</summary>
    Task<bool> ShouldProcessAsync(string description, string question, string caption);

    /// <summary>Asks the user for a secret, on the pipeline thread; what is typed is not shown.</summary>
    /// <param name="question">The question, without colon.</param>
    /// <returns>The answer, empty when the user gives none; null when the host has nobody to ask.</returns>
    Task<SecureString?> AskSecretAsync(string question);

    /// <summary>Runs a command of the user's own on the pipeline thread: a script block, or a program's or function's name. What it writes
    /// is verbose text.</summary>
    /// <returns>Null; or why it failed: it threw, or a program ended with another exit code than 0.</returns>
    Task<string?> CallAsync(object command, string argument);

    /// <summary>Ends the command with an error, from wherever it is called.</summary>
    [DoesNotReturn]
    void ThrowTerminatingError(ErrorRecord error);
}
