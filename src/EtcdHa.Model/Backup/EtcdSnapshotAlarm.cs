namespace EtcdHa;

/// <summary>An alarm that was active when a snapshot was taken. A cluster restored from the snapshot has the same alarm.</summary>
/// <param name="MemberId">The ID of the member that the alarm was raised for, in lower-case hex.</param>
/// <param name="Alarm"><c>NOSPACE</c> or <c>CORRUPT</c>, or the number of an alarm type that has no name.</param>
public sealed record EtcdSnapshotAlarm(string MemberId, string Alarm) : ICompactJson
{
    /// <summary>Returns the alarm in the format of <c>etcdctl alarm list</c>.</summary>
    public override string ToString() => $"memberID:{MemberId} alarm:{Alarm}";
}
