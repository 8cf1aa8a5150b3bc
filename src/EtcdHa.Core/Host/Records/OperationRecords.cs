using System.Globalization;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Host.Records;

/// <param name="Version">The target etcd version, such as 3.5.30.</param>
/// <param name="KubernetesVersion">The value of -KubernetesVersion; null if the command had none.</param>
internal sealed partial record UpgradeRecord(string Version, string? KubernetesVersion = null, bool IsDowngrade = false)
    : OperationRecord(OperationKind.Upgrade)
{
    protected override bool IsValid => VersionText().IsMatch(Version ?? "") && VersionText().IsMatch(KubernetesVersion ?? Version!);

    public override string ToString() => $"Update-EtcdCluster -EtcdVersion {Version}"
        + (KubernetesVersion is null ? "" : $" -KubernetesVersion {KubernetesVersion}") + (IsDowngrade ? " -Downgrade" : "");

    [GeneratedRegex(@"\Av?[0-9]+\.[0-9]+[A-Za-z0-9.+_-]*\z")]
    private static partial Regex VersionText();
}

/// <param name="Owner">The user and the workstation that have the staging folder.</param>
internal sealed record RotationRecord(string StagingPath, string Owner) : OperationRecord(OperationKind.CaRotation)
{
    protected override bool IsValid => StagingPath is not null && Owner is not null;

    public override string ToString()
        => $"Update-EtcdCertificateAuthority, with the staging folder {TerminalText.Line(StagingPath)} of {TerminalText.Line(Owner)}";
}

[JsonConverter(typeof(JsonStringEnumConverter<MemberAction>))]
internal enum MemberAction
{
    Add,
    Remove,
    Repair,
    Set,
}

/// <param name="Address">The new address; null if the member keeps its address.</param>
/// <param name="NewName">Null if the member keeps its name.</param>
internal sealed record MemberChangeRecord(MemberAction Action, string Member, string? Address = null, string? NewName = null)
    : OperationRecord(OperationKind.MemberChange)
{
    protected override bool IsValid => Enum.IsDefined(Action) && HasValidNames && HasValidAddress;

    private bool HasValidNames => IsName(Member) && IsName(NewName ?? Member);

    private bool HasValidAddress => Address is null ? Action != MemberAction.Add : IsAddress(Address);

    public override string ToString() => Action == MemberAction.Add
        ? $"Add-EtcdMember '{Member}={Address}'"
        : $"{Action}-EtcdMember -Member {Member}" + (Address is null ? "" : $" -Address {Address}")
            + (NewName is null ? "" : $" -NewName {NewName}");
}

/// <param name="NewMembers">The members in -NewMember, each as name=address.</param>
/// <param name="HasMoreSettings">Whether the command had settings that the record lacks, so that the record alone cannot repeat it.</param>
internal sealed record MigrationRecord(IReadOnlyList<string> NewMembers, bool KeepsOldMembers = false, bool HasMoreSettings = false)
    : OperationRecord(OperationKind.Migration)
{
    protected override bool IsValid => NewMembers is { Count: > 0 }
        && NewMembers.All(member => member?.Split('=') is [var name, var address] && IsName(name) && IsAddress(address));

    public static string TextOf(EtcdMember member) => $"{member.Name}={member.Address}";

    public bool Adds(EtcdMember member) => NewMembers.Contains(TextOf(member));

    public override string ToString() => $"Move-EtcdCluster -NewMember {string.Join(", ", NewMembers.Select(CommandText.Quote))}"
        + (KeepsOldMembers ? " -KeepOldMembers" : "");
}

/// <summary>The key of a Kubernetes object, and the revision of its last change in a snapshot; null if the snapshot lacks it.</summary>
internal sealed record SelectedObject(string Key, long? Revision);

/// <summary>Why kube-controller-manager was stopped. The control plane hosts have this record too.</summary>
/// <param name="Owner">The user and the workstation that have the snapshot.</param>
internal sealed record ObjectRestoreRecord(string SnapshotPath, string Owner) : OperationRecord(OperationKind.ObjectRestore)
{
    /// <summary>Reads the record with its <see cref="Objects"/>. The result is null if the host has no valid record.</summary>
    public static HostQuery<ObjectRestoreRecord?> FullQuery { get; } = new(
        $"file={Folder}/{OperationKind.ObjectRestore}\n[ ! -f \"$file\" ] || sed -e 1d -e 's/^/planned-object|/' \"$file\"", ReadFull)
    {
        Needs = [Query],
    };

    [JsonIgnore]
    public IReadOnlyList<SelectedObject> Objects { get; init; } = [];

    protected override bool IsValid => !string.IsNullOrEmpty(SnapshotPath) && Owner is not null;

    public override string ToString()
        => $"Restore-EtcdObject, with the snapshot {TerminalText.Line(SnapshotPath)} of {TerminalText.Line(Owner)}";

    protected override IEnumerable<string> MoreLines()
        => Objects.Select(item => string.Create(CultureInfo.InvariantCulture, $"{item.Revision}|{item.Key}"));

    private static ObjectRestoreRecord? ReadFull(HostAnswer answer)
    {
        IEnumerable<SelectedObject> objects = answer.Rows("planned-object", 2).Select(
            row => new SelectedObject(row[1], long.TryParse(row[0], CultureInfo.InvariantCulture, out long revision) ? revision : null));
        return answer.Of(Query).OfType<ObjectRestoreRecord>().Select(record => record with { Objects = [.. objects] }).FirstOrDefault();
    }
}
