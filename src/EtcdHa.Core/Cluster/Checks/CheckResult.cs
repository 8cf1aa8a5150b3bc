namespace EtcdHa.Core.Cluster.Checks;

/// <summary>The result of one host check. It does not record which host or member was checked.</summary>
internal sealed record CheckResult(EtcdHostCheckKind Check, EtcdCheckSeverity Severity, string Finding)
{
    public Message Remedy { get; init; } = Message.Empty;

    /// <summary>What was checked, such as a path or a port. Empty if the check has one result per host.</summary>
    public string Target { get; init; } = "";

    public object? Value { get; init; }

    /// <summary>The program that reported <see cref="Value"/>, if other programs would report another value.</summary>
    public string? Tool { get; init; }

    /// <summary>The shell commands that apply the remedy on the host.</summary>
    public IReadOnlyList<CommandLine> Commands { get; init; } = [];

    public bool IsFixedByInstall { get; init; }

    /// <summary>The ID of the error that this problem would cause in an installation, if any.</summary>
    public string? ErrorId { get; init; }

    public static CheckResult Pass(EtcdHostCheckKind check, string finding, object? value = null)
        => new(check, EtcdCheckSeverity.Passed, finding) { Value = value };

    public static CheckResult Inform(EtcdHostCheckKind check, string finding, string remedy = "")
        => new(check, EtcdCheckSeverity.Information, finding) { Remedy = remedy };

    public static CheckResult Warn(EtcdHostCheckKind check, string finding, Message remedy)
        => new(check, EtcdCheckSeverity.Warning, finding) { Remedy = remedy };

    public static CheckResult Error(EtcdHostCheckKind check, string finding, Message remedy)
        => new(check, EtcdCheckSeverity.Error, finding) { Remedy = remedy };

    public static CheckResult Of(EtcdHostCheckKind check, EtcdHaException error, string host)
        => Error(check, error.MessageWithout(host), error.Advice) with { ErrorId = error.ErrorId };

    /// <summary>A warning that a command on the host failed, so the check lacks a value that it needs.</summary>
    public static CheckResult Unknown(EtcdHostCheckKind check, string what)
        => Warn(check, $"the host did not report {what}", "Log in to the host and perform the check manually.");
}
