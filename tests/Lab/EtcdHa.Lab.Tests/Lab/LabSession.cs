using System.Collections;
using System.Diagnostics;
using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>A PowerShell session with the module, in which every script has a timeout.</summary>
internal sealed class LabSession : IDisposable
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(2);

    private readonly PowerShellSession _session = new() { OmitsTestFailed = true };

    public LabSession() => ConfirmRefresh(true);

    public IReadOnlyList<string> HostLines => _session.Host.Lines;

    public IReadOnlyList<string> HostWarnings => _session.Host.Warnings;

    /// <summary>The confirmation prompts so far. The session answers each with Yes.</summary>
    public IReadOnlyList<string> Questions => _session.Host.Questions;

    /// <summary>Sets whether the operator knows the changes that a refresh asks about. That is the default.</summary>
    /// <remarks>The operator always knows the hosts that a backup names.</remarks>
    public void ConfirmRefresh(bool answer) => _session.Host.Confirm(
        caption => caption == "Confirm the hosts" || (answer && caption.EndsWith("Confirm the refresh", StringComparison.Ordinal)));

    /// <summary>Answers every question with Yes, after an action that happens while the operator reads it.</summary>
    public void ConfirmAfter(Action action) => _session.Host.Confirm(_ =>
    {
        action();
        return true;
    });

    public void Set(string name, object? value) => _session.Runspace.SessionStateProxy.SetVariable(name, value);

    public IReadOnlyList<T> Get<T>(string name)
    {
        object? value = _session.Runspace.SessionStateProxy.GetVariable(name);
        IEnumerable items = value is IEnumerable and not string ? (IEnumerable)value : new[] { value };
        return [.. ScriptResult.Rows<T>(
            items.Cast<object?>().Where(o => o is not null).Select(o => o is PSObject shell ? shell.BaseObject : o))];
    }

    /// <summary>Runs a script, and stops it at the timeout.</summary>
    public ScriptResult Run(string script, TimeSpan? timeout = null)
    {
        using PowerShell shell = _session.Create(script);
        using var output = new PSDataCollection<PSObject>();
        RuntimeException? terminating = null;
        long start = Stopwatch.GetTimestamp();
        IAsyncResult run = shell.BeginInvoke<PSObject, PSObject>(null, output);
        if (!run.AsyncWaitHandle.WaitOne(timeout ?? DefaultTimeout))
        {
            // A pipeline that ignores the stop would also block Dispose, and with it the whole test run.
            if (!shell.BeginStop(null, null).AsyncWaitHandle.WaitOne(DefaultTimeout))
            {
                Environment.FailFast($"The script hangs and cannot be stopped: {script}");
            }

            throw new TimeoutException($"The script did not end within {(timeout ?? DefaultTimeout).TotalSeconds} s: {script}");
        }

        try
        {
            shell.EndInvoke(run);
        }
        catch (RuntimeException e)
        {
            terminating = e;
        }

        // Shows where a test spends its time (-showLiveOutput), and what ran before a failure.
        TestContext.Current.TestOutputHelper?.WriteLine($"{Stopwatch.GetElapsedTime(start).TotalSeconds,5:f1} s  {script.Split('\n')[0]}");
        return _session.ResultOf(shell, [.. output], terminating);
    }

    /// <summary>A pipeline for a test that starts and stops it itself.</summary>
    public PowerShell Create(string script) => _session.Create(script);

    public void Dispose() => _session.Dispose();
}
