namespace EtcdHa.Core.Documents.Steps;

/// <summary>In what a path differs from the state wanted.</summary>
[Flags]
internal enum StepDifference
{
    None = 0,
    Absent = 1,

    /// <summary>Something else than a regular file is there, such as a link.</summary>
    Kind = 2,

    Content = 4,
    Owner = 8,
    Mode = 16,
}

/// <summary>A step compared with what is there.</summary>
/// <param name="Owner"><c>user:group</c> on this host; null for a unit.</param>
/// <param name="Reason">Why; empty when nothing is to be done.</param>
internal sealed record StepChange(HostStep Step, string Path, string? Owner, EtcdChange Change, string Reason)
{
    /// <summary>The record that travels the pipeline once the step was applied.</summary>
    public EtcdStepResult ToResult() => new()
    {
        Action = Step.Action,
        Target = Path,
        Change = Change,
        Reason = Reason,
        Owner = Owner,
        Mode = Mode,
        Sha256 = (Step as FileStep)?.Sha256,
    };

    /// <summary>Where the file that is replaced stays, beside its place; null: it goes.</summary>
    public string? KeptAs { get; init; }

    /// <summary>In what the path differs; nothing for a unit.</summary>
    public StepDifference Difference { get; init; }

    /// <summary>True when the file will have other bytes than what is there, or than nothing: another owner or mode alone is
    /// none.</summary>
    internal bool HasOtherBytes => (Difference & (StepDifference.Absent | StepDifference.Kind | StepDifference.Content)) != 0;

    /// <summary>The mode wanted, in octal; null for a unit.</summary>
    internal string? Mode => Step switch
    {
        FileStep file => Octal(file.Mode),
        PendingFileStep file => Octal(file.Mode),
        DirectoryStep directory => Octal(directory.Mode),
        _ => null,
    };

    /// <summary>Permission bits as <c>0644</c>.</summary>
    internal static string Octal(int mode) => Convert.ToString(mode, 8).PadLeft(4, '0');

    /// <param name="digits">As <c>stat -c %a</c> prints them.</param>
    internal static int FromOctal(string digits)
        => digits.Length is > 0 and <= 5 && digits.All(c => c is >= '0' and <= '7') ? Convert.ToInt32(digits, 8) : 0;
}
