namespace EtcdHa;

/// <summary>The current or planned state of a path or systemd unit. A property is null if it does not apply or is not known yet.</summary>
public sealed record EtcdPlanState : ICompactJson
{
    /// <summary>
    /// The SHA-256 of a file's content in lower-case hex. Null for directories and systemd units, and for a certificate or key that is
    /// generated only when the plan is executed.
    /// </summary>
    public string? Sha256 { get; init; }

    /// <summary>
    /// The owner and group of the path, such as <c>root:root</c>. Null for a systemd unit and for a path on the workstation.
    /// </summary>
    public string? Owner { get; init; }

    /// <summary>
    /// The permissions of the path in octal, such as <c>0600</c>. Null for a systemd unit and for a path on the workstation.
    /// </summary>
    public string? Mode { get; init; }

    /// <summary>The state of a systemd unit, such as <c>active (running)</c>. Null for a file or directory.</summary>
    public string? Unit { get; init; }

    /// <summary>Returns the values that are not null, such as <c>root:root 0600 sha256 1f2e3d4c5b6a</c>.</summary>
    public override string ToString()
    {
        string?[] parts = [Unit, Owner, Mode, Sha256 is null ? null : "sha256 " + Sha256[..Math.Min(12, Sha256.Length)]];
        return string.Join(' ', parts.OfType<string>());
    }
}
