namespace EtcdHa.Core.Features.Preflight;

/// <summary>The result of one preflight check. It does not record which host or member was checked.</summary>
internal sealed record CheckResult(EtcdHostCheckKind Check, EtcdCheckSeverity Severity, string Finding, string Remedy = "")
{
    /// <summary>The item that was checked, such as a path or a port. It is set only if the preflight check covers several items.</summary>
    public string Target { get; init; } = "";

    public object? Value { get; init; }

    /// <summary>Whether a step of the installation fixes the finding.</summary>
    public bool IsFixedByInstall { get; init; }

    /// <summary>The ID of the error that the installation would fail with because of this finding.</summary>
    public string? ErrorId { get; init; }

    public static CheckResult Pass(EtcdHostCheckKind check, string finding, object? value = null)
        => new(check, EtcdCheckSeverity.Passed, finding) { Value = value };

    public static CheckResult Inform(EtcdHostCheckKind check, string finding, string remedy = "")
        => new(check, EtcdCheckSeverity.Information, finding, remedy);

    public static CheckResult Warn(EtcdHostCheckKind check, string finding, string remedy)
        => new(check, EtcdCheckSeverity.Warning, finding, remedy);

    public static CheckResult Error(EtcdHostCheckKind check, string finding, string remedy)
        => new(check, EtcdCheckSeverity.Error, finding, remedy);

    /// <summary>
    /// Creates an error result from an exception. Removes the host name prefix from the message, because the result row shows the host.
    /// </summary>
    public static CheckResult Of(EtcdHostCheckKind check, EtcdHaException error, string host)
    {
        string prefix = host + ": ";
        string finding = error.Message.StartsWith(prefix, StringComparison.Ordinal) ? error.Message[prefix.Length..] : error.Message;
        return Error(check, finding, error.RecommendedAction) with { ErrorId = error.ErrorId };
    }

    /// <summary>Creates a warning for a value that is missing from the host's output because a command on the host failed.</summary>
    public static CheckResult Unknown(EtcdHostCheckKind check, string what)
        => Warn(check, $"the host did not report {what}", "Check this manually on the host.");
}
