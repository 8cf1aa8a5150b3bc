namespace EtcdHa.Commands;

/// <summary>How a cmdlet processes several clusters.</summary>
/// <param name="ThrottleLimit">The maximum number of clusters in progress.</param>
/// <param name="FailureLimit">The number of failed clusters after which the remaining clusters are skipped.</param>
/// <param name="ChangesClusters">Whether the cmdlet changes clusters. False with -WhatIf.</param>
/// <param name="StopsOnError">Whether PowerShell ends the cmdlet at its first error, as with -ErrorAction Stop.</param>
internal sealed record FleetOptions(int ThrottleLimit, int FailureLimit, bool ChangesClusters, bool StopsOnError)
{
    public const int DefaultThrottleLimit = 10;

    /// <summary>Combines a cmdlet's parameters with the session's preferences. Call this method on the pipeline thread.</summary>
    public static FleetOptions Of(PSCmdlet cmdlet, int throttleLimit, int? failureLimit, bool changesClusters)
    {
        bool stops = IsStoppedByErrors(cmdlet);
        int defaultLimit = changesClusters ? 1 : int.MaxValue;
        int limit = stops ? 1 : failureLimit ?? defaultLimit;
        return new(throttleLimit, limit, changesClusters, stops);
    }

    /// <summary>Checks for -ErrorAction Stop, or the same preference. Call this method on the pipeline thread.</summary>
    public static bool IsStoppedByErrors(PSCmdlet cmdlet)
    {
        object? action = cmdlet.MyInvocation.BoundParameters.GetValueOrDefault("ErrorAction")
            ?? cmdlet.GetVariableValue("ErrorActionPreference");
        return LanguagePrimitives.TryConvertTo(action, out ActionPreference preference) && preference == ActionPreference.Stop;
    }
}
