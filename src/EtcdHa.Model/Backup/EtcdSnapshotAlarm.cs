namespace EtcdHa;

/// <summary>An alarm that was on when a snapshot was taken. A cluster that is restored from it has it, too.</summary>
/// <param name="MemberId">The member it was raised for, in lower-case hex.</param>
/// <param name="Alarm"><c>NOSPACE</c> or <c>CORRUPT</c>; a number that etcd has no name for yet.</param>
public sealed record EtcdSnapshotAlarm(string MemberId, string Alarm)
{
    /// <summary>As <c>etcdctl alarm list</c> writes it.</summary>
    public override string ToString() => $"memberID:{MemberId} alarm:{Alarm}";
}
