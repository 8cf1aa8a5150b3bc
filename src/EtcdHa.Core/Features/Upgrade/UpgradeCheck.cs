namespace EtcdHa.Core.Features.Upgrade;

/// <summary>The result of one check before an upgrade. The severity Error blocks the upgrade.</summary>
/// <param name="Remedy">Empty if no action is needed.</param>
internal sealed record UpgradeCheck(UpgradeCheckKind Check, EtcdCheckSeverity Severity, string Finding, string Remedy)
{
    public override string ToString() => $"{Severity}: {Check}: {Finding}";
}
