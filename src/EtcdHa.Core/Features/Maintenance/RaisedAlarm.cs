namespace EtcdHa.Core.Features.Maintenance;

/// <summary>An active alarm. An alarm on one member blocks writes on all members.</summary>
/// <param name="Member">Null if the ID matches no member of the topology, as after a restore of a snapshot that has alarms.</param>
/// <param name="MemberId">In lower-case hex; 0 if etcd cannot identify the corrupt member.</param>
internal sealed record RaisedAlarm(EtcdMember? Member, string MemberId, EtcdAlarmKind Alarm)
{
    public override string ToString() => $"{Member?.Name ?? MemberId}: {Alarm}";
}
