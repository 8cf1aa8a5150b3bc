namespace EtcdHa;

/// <summary>The type of an etcd alarm. The numeric values match etcd's API.</summary>
internal enum EtcdAlarmKind
{
    /// <summary>A member's database has reached its quota. The cluster rejects writes until the alarm is cleared.</summary>
    NoSpace = 1,

    /// <summary>A member's data differs from the other members. The cluster rejects writes until the alarm is cleared.</summary>
    Corrupt = 2,
}
