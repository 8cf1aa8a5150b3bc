using System.Diagnostics.CodeAnalysis;
using System.Security;

namespace EtcdHa.Async;

/// <summary>
/// Lets any thread write to PowerShell and prompt the user, in the order of the calls. Writes return immediately, and prompts wait for the
/// answer. After the cmdlet is stopped, writes are ignored and prompts are cancelled.
/// </summary>
internal interface IPipeline
{
    /// <summary>How long <see cref="AskAsync"/> and <see cref="PromptForSecretAsync"/> have waited for the operator so far.</summary>
    TimeSpan PromptTime { get; }

    /// <summary>Writes one object. A collection is not enumerated.</summary>
    void WriteObject(object? value);

    void WriteObjects(IEnumerable<object> values)
    {
        foreach (object value in values)
        {
            WriteObject(value);
        }
    }

    /// <summary>Writes a FileInfo, as Get-Item does.</summary>
    void WriteFile(string path);

    void WriteError(ErrorRecord error);

    void WriteWarning(Message text);

    /// <summary>The text must not contain a secret.</summary>
    void WriteVerbose(string text);

    /// <summary>The text must not contain a secret.</summary>
    void WriteDebug(string text);

    /// <summary>Shows a message, as Write-Host does.</summary>
    void WriteHost(Message text, string source);

    void WriteProgress(ProgressRecord record);

    /// <param name="action">Must not include file content.</param>
    Task<bool> ShouldProcessAsync(string target, string action);

    Task<bool> ShouldProcessAsync(string description, string question, string caption);

    /// <summary>Asks a yes-or-no question. Returns null if the session cannot ask, and with -WhatIf or -Confirm:$false.</summary>
    Task<bool?> AskAsync(string caption, string question);

    /// <param name="question">The prompt, without a trailing colon.</param>
    /// <returns>The answer, which can be empty; null if the session is not interactive.</returns>
    Task<SecureString?> PromptForSecretAsync(string question);

    /// <summary>Completes when PowerShell has processed the calls so far. The queue has no limit, so endless output waits here.</summary>
    Task DrainAsync();

    /// <summary>
    /// Repeats a query during which the operator was prompted. Its time limits would otherwise report a slow operator as a slow host.
    /// </summary>
    async Task<T> RepeatAfterPromptAsync<T>(Func<Task<T>> query)
    {
        while (true)
        {
            TimeSpan before = PromptTime;
            T result = await query();
            if (PromptTime - before < TimeSpan.FromSeconds(1))
            {
                return result;
            }

            await DrainAsync();
        }
    }

    /// <summary>Runs the user's script block, program or function, and writes its output to the verbose stream.</summary>
    /// <returns>Null on success; otherwise the error message or the exit code.</returns>
    Task<string?> CallAsync(object command, string argument);

    [DoesNotReturn]
    void ThrowTerminatingError(ErrorRecord error);
}
