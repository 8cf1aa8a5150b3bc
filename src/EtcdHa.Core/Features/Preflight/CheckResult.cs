namespace EtcdHa.Core.Features.Preflight;

/// <summary>The result of one preflight check. It does not record which host or member was checked.</summary>
internal sealed record CheckResult(EtcdHostCheckKind Check, EtcdCheckSeverity Severity, string Finding, string Remedy = "")
{
    /// <summary>
    /// The item that was checked, such as a path or a port. Empty if the preflight check yields only one result per host.
    /// </summary>
    public string Target { get; init; } = "";

    public object? Value { get; init; }

    /// <summary>Whether installing etcd fixes the problem that this preflight check found.</summary>
    public bool IsFixedByInstall { get; init; }

    /// <summary>If this preflight check found a problem that would make the installation fail, the error ID of that failure.</summary>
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
    /// Converts an exception to a failed preflight check result. If the exception's message starts with the host name, that prefix is
    /// removed, because the output already shows the host.
    /// </summary>
    public static CheckResult Of(EtcdHostCheckKind check, EtcdHaException error, string host)
    {
        string prefix = host + ": ";
        string finding = error.Message.StartsWith(prefix, StringComparison.Ordinal) ? error.Message[prefix.Length..] : error.Message;
        return Error(check, finding, error.RecommendedAction) with { ErrorId = error.ErrorId };
    }

    /// <summary>
    /// Creates a warning that a preflight check could not be performed. Used when a command on the host failed, so the host did not report
    /// the value that the check needs.
    /// </summary>
    public static CheckResult Unknown(EtcdHostCheckKind check, string what)
        => Warn(check, $"the host did not report {what}", "Log in to the host and perform the check manually.");
}
