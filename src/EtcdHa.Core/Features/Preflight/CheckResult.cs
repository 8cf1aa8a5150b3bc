namespace EtcdHa.Core.Features.Preflight;

/// <summary>What a check found, before it is said of which host.</summary>
internal sealed record CheckResult(EtcdHostCheckKind Check, EtcdCheckSeverity Severity, string Finding, string Remedy = "")
{
    /// <summary>What of it, where there are several.</summary>
    public string Target { get; init; } = "";

    public object? Value { get; init; }

    /// <summary>True when a step of the build puts it right.</summary>
    public bool IsMended { get; init; }

    /// <summary>The error a later step would end with.</summary>
    public string? ErrorId { get; init; }

    public static CheckResult Pass(EtcdHostCheckKind check, string finding, object? value = null)
        => new(check, EtcdCheckSeverity.Passed, finding) { Value = value };

    public static CheckResult Inform(EtcdHostCheckKind check, string finding, string remedy = "")
        => new(check, EtcdCheckSeverity.Information, finding, remedy);

    public static CheckResult Warn(EtcdHostCheckKind check, string finding, string remedy)
        => new(check, EtcdCheckSeverity.Warning, finding, remedy);

    public static CheckResult Error(EtcdHostCheckKind check, string finding, string remedy)
        => new(check, EtcdCheckSeverity.Error, finding, remedy);

    /// <summary>An error in its own words; the host's name in front of them is left to the row.</summary>
    public static CheckResult Of(EtcdHostCheckKind check, EtcdHaException error, string host)
    {
        string prefix = host + ": ";
        string finding = error.Message.StartsWith(prefix, StringComparison.Ordinal) ? error.Message[prefix.Length..] : error.Message;
        return Error(check, finding, error.RecommendedAction) with { ErrorId = error.ErrorId };
    }

    /// <summary>The host's answer holds nothing about it: a program of the host failed.</summary>
    public static CheckResult Unknown(EtcdHostCheckKind check, string what)
        => Warn(check, $"the host does not tell {what}", "Look at it by hand.");
}
