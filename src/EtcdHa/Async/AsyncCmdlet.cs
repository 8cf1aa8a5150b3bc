using System.Management.Automation.Host;
using System.Security;

namespace EtcdHa.Async;

/// <summary>
/// The base class of cmdlets that do asynchronous work. A derived class overrides <c>ProcessRecordAsync</c> or <c>EndProcessingAsync</c>,
/// or the synchronous <c>ProcessRecord</c> to collect input. The asynchronous methods run on the thread pool and must call PowerShell only
/// through <see cref="IPipeline"/>. Ctrl+C cancels their token and returns the prompt within 2 s.
/// </summary>
public abstract class AsyncCmdlet : PSCmdlet, IDisposable
{
    // Never disposed, because the Ctrl+C handler may still use them while the cmdlet ends. They have no timer or wait handle to leak.
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _work = new();

    /// <summary>Runs <c>ProcessRecordAsync</c>. An override that only collects input need not call this method.</summary>
    protected override void ProcessRecord() => Run(ProcessRecordAsync);

    /// <summary>Runs <c>EndProcessingAsync</c>.</summary>
    protected override void EndProcessing() => Run(EndProcessingAsync);

    /// <summary>Cancels the work without waiting for it. PowerShell calls this method on another thread after Ctrl+C.</summary>
    protected override void StopProcessing()
    {
        // Mark the cmdlet as stopped first. Otherwise, the cancellation would be reported as a failure.
        _stop.Cancel();

        // Cancel asynchronously, so that a hanging cancellation callback cannot block Ctrl+C.
        _ = _work.CancelAsync();
    }

    /// <summary>Cancels any remaining work. PowerShell calls this method when the command ends, even if the pipeline ends early.</summary>
    public void Dispose()
    {
        Dispose(true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Cancels the work. May be called more than once.</summary>
    protected virtual void Dispose(bool disposing) => _ = _work.CancelAsync();

    /// <summary>Runs for each input object, on the thread pool. Call PowerShell only through <paramref name="pipeline"/>.</summary>
    private protected virtual Task ProcessRecordAsync(IPipeline pipeline, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Runs after the last input object, on the thread pool. Call PowerShell only through <paramref name="pipeline"/>.</summary>
    private protected virtual Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Whether -WhatIf or <c>$WhatIfPreference</c> is set, for an action that does not call ShouldProcess. Read it only on the pipeline
    /// thread.
    /// </summary>
    private protected bool IsWhatIf => MyInvocation.BoundParameters.TryGetValue("WhatIf", out object? given)
        ? LanguagePrimitives.IsTrue(given) : LanguagePrimitives.IsTrue(GetVariableValue("WhatIfPreference"));

    /// <summary>Lets the cmdlet keep an output object, to write it later. Called on any thread.</summary>
    internal virtual bool TryHold(object? output) => false;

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

    private void Run(Func<IPipeline, CancellationToken, Task> work) => new PipelinePump(this, _work, _stop.Token).Run(work);
}
