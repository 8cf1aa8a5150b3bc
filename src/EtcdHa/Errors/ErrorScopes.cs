using EtcdHa.Async;
using EtcdHa.Completion;

namespace EtcdHa.Errors;

/// <summary>Reports EtcdHa exceptions as terminating or non-terminating errors.</summary>
internal static class ErrorScopes
{
    /// <summary>Writes a non-terminating error.</summary>
    public static void Report(this PSCmdlet cmdlet, ErrorRecord error)
    {
        Render(cmdlet, error);
        cmdlet.WriteError(error);
    }

    /// <summary>Ends the command with an error. With -ErrorAction Stop, it also ends the script.</summary>
    public static void Terminate(this PSCmdlet cmdlet, ErrorRecord error)
    {
        Render(cmdlet, error);

        // With -ErrorAction Stop, WriteError ends the whole script. ThrowTerminatingError alone would end only the current statement.
        if (cmdlet.MyInvocation.BoundParameters.GetValueOrDefault("ErrorAction") is ActionPreference.Stop)
        {
            cmdlet.WriteError(error);
        }

        cmdlet.ThrowTerminatingError(error);
    }

    /// <summary>Reports an EtcdHa exception from the work as a terminating error.</summary>
    public static void Require(this PSCmdlet cmdlet, object? target, Action work, string? place = null)
    {
        try
        {
            work();
        }
        catch (EtcdHaException e)
        {
            cmdlet.Terminate(ErrorRecords.From(e, target, place));
        }
    }

    /// <summary>Ends the command if a parameter was specified. Call it before the first input, which may bind the parameter too.</summary>
    /// <param name="situation">When the parameter has no effect, such as "without -Path".</param>
    public static void RefuseParameter(this PSCmdlet cmdlet, string name, string situation)
    {
        if (cmdlet.MyInvocation.BoundParameters.ContainsKey(name))
        {
            cmdlet.Terminate(ErrorRecords.From(new EtcdTopologyException(EtcdError.ParameterHasNoEffect, name, situation), name));
        }
    }

    /// <summary>Ends the command if the file that was given as its topology is invalid.</summary>
    public static void RequireValid(this PSCmdlet cmdlet, EtcdTopology? topology)
        => cmdlet.Require(null, () => TopologyTransformationAttribute.RequireValid(topology));

    /// <summary>Reports an EtcdHa exception from the work as a non-terminating error.</summary>
    public static void Attempt(this PSCmdlet cmdlet, object? target, Action work, string? place = null)
        => Attempt(cmdlet.Report, target, work, place);

    /// <inheritdoc cref="Attempt(PSCmdlet, object?, Action, string?)"/>
    public static void Attempt(this IPipeline pipeline, object? target, Action work) => Attempt(pipeline.WriteError, target, work, null);

    /// <inheritdoc cref="Attempt(PSCmdlet, object?, Action, string?)"/>
    public static async Task AttemptAsync(this IPipeline pipeline, object? target, Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (EtcdHaException e)
        {
            pipeline.WriteError(ErrorRecords.From(e, target));
        }
    }

    private static void Render(PSCmdlet cmdlet, ErrorRecord error)
        => error.ErrorDetails = (error.ErrorDetails as AdviceDetails)?.Render(cmdlet.CurrentFolder()) ?? error.ErrorDetails;

    private static void Attempt(Action<ErrorRecord> report, object? target, Action work, string? place)
    {
        try
        {
            work();
        }
        catch (EtcdHaException e)
        {
            report(ErrorRecords.From(e, target, place));
        }
    }
}
