using System.Collections.ObjectModel;
using System.Management.Automation;
using System.Management.Automation.Runspaces;

namespace EtcdHa.Tests.Engine;

/// <summary>A runspace that imports EtcdHa by default.</summary>
internal sealed class PowerShellSession : IDisposable
{
    private readonly Runspace _runspace;

    /// <summary>Opens a runspace with PowerShell's core commands and the given cmdlet classes of the test assembly.</summary>
    public PowerShellSession(bool import = true, params Type[] testCommands)
    {
        var state = InitialSessionState.CreateDefault2();
        if (OperatingSystem.IsWindows())
        {
            // A hosted runspace has the policy Restricted, which blocks the module's format file.
            state.ExecutionPolicy = Microsoft.PowerShell.ExecutionPolicy.Bypass;
        }

        foreach (Type type in testCommands)
        {
            var name = (CmdletAttribute)Attribute.GetCustomAttribute(type, typeof(CmdletAttribute))!;
            state.Commands.Add(new SessionStateCmdletEntry($"{name.VerbName}-{name.NounName}", type, null));
        }

        _runspace = RunspaceFactory.CreateRunspace(Host, state);
        _runspace.Open();
        if (import)
        {
            Invoke($"Import-Module '{BuiltModule.Manifest}'").RequireNoErrors();
        }
    }

    public RecordingHost Host { get; } = new();

    public Runspace Runspace => _runspace;

    /// <summary>Leaves out the error that only repeats the failed results of a Test cmdlet. TestContractTests covers that error.</summary>
    public bool OmitsTestFailed { get; set; }

    /// <summary>Runs a script to its end. A terminating error is in <see cref="ScriptResult.Terminating"/>.</summary>
    public ScriptResult Invoke(string script)
    {
        using PowerShell shell = Create(script);
        Collection<PSObject> output = [];
        RuntimeException? terminating = null;
        try
        {
            output = shell.Invoke();
        }
        catch (RuntimeException e)
        {
            terminating = e;
        }

        return ResultOf(shell, output, terminating);
    }

    public ScriptResult ResultOf(PowerShell shell, IReadOnlyList<PSObject> output, RuntimeException? terminating)
    {
        if (OmitsTestFailed)
        {
            shell.Streams.Error = [.. shell.Streams.Error.Where(e => e.Exception is not EtcdHaException { Id: EtcdError.TestFailed })];
        }

        return new(output, shell.Streams, terminating);
    }

    /// <summary>Creates a pipeline for a test that starts and stops it itself.</summary>
    public PowerShell Create(string script)
    {
        var shell = PowerShell.Create(_runspace);
        shell.AddScript(script);
        return shell;
    }

    public void Dispose() => _runspace.Dispose();
}

/// <summary>The output and the streams of a script.</summary>
internal sealed class ScriptResult(IReadOnlyList<PSObject> output, PSDataStreams streams, RuntimeException? terminating)
{
    public IReadOnlyList<PSObject> Output { get; } = output;

    public IReadOnlyList<ErrorRecord> Errors { get; } = [.. streams.Error];

    public IReadOnlyList<string> Warnings { get; } = [.. streams.Warning.Select(r => r.Message)];

    public IReadOnlyList<string> Verbose { get; } = [.. streams.Verbose.Select(r => r.Message)];

    public IReadOnlyList<string> Debug { get; } = [.. streams.Debug.Select(r => r.Message)];

    public IReadOnlyList<ProgressRecord> Progress { get; } = [.. streams.Progress];

    public IReadOnlyList<InformationRecord> Information { get; } = [.. streams.Information];

    public RuntimeException? Terminating { get; } = terminating;

    /// <summary>The IDs of all errors. The single error of a failed operation is expanded to all errors of that run.</summary>
    public IEnumerable<string> ErrorIds => Errors.SelectMany(error => error.Exception is EtcdHaException { Operation: { } run }
        ? run.Errors.Select(e => e.ErrorId)
        : [error.FullyQualifiedErrorId.Split(',')[0]]);

    public IEnumerable<T> As<T>() => Rows<T>(Output.Select(o => o.BaseObject));

    /// <summary>Casts objects. An operation is replaced by its details, unless T is EtcdOperation.</summary>
    public static IEnumerable<T> Rows<T>(IEnumerable<object?> objects)
        => objects.SelectMany(o => o is EtcdOperation run && typeof(T) != typeof(EtcdOperation) ? run.Details : [o!]).Cast<T>();

    public string Text() => string.Join('\n', Output);

    public ScriptResult RequireNoErrors()
    {
        Assert.Null(Terminating);
        Assert.Empty(Errors);
        return this;
    }
}
