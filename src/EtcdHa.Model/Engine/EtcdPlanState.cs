namespace EtcdHa;

/// <summary>The current or planned state of a path or systemd unit. A property is null if it does not apply or is not known yet.</summary>
public sealed record EtcdPlanState : ICompactJson
{
    /// <summary>
    /// The SHA-256 of a file's content in lower-case hex. Null for directories and units, and for a certificate or key that the run has yet
    /// to generate.
    /// </summary>
    public string? Sha256 { get; init; }

    /// <summary>Owner and group, <c>root:root</c>; null for a unit and on the workstation.</summary>
    public string? Owner { get; init; }

    /// <summary>Mode in octal, <c>0600</c>; null for a unit and on the workstation.</summary>
    public string? Mode { get; init; }

    /// <summary>A unit's state, <c>active (running)</c>; null for paths.</summary>
    public string? Unit { get; init; }

    /// <summary>Returns the known properties in one line, such as <c>root:root 0600 sha256 1f2e3d4c5b6a</c>.</summary>
    public override string ToString()
    {
        string?[] parts = [Unit, Owner, Mode, Sha256 is null ? null : "sha256 " + Sha256[..Math.Min(12, Sha256.Length)]];
        return string.Join(' ', parts.OfType<string>());
    }
}
