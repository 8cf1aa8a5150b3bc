namespace EtcdHa;

/// <summary>What an alarm of etcd says. The numbers are those of etcd's protocol.</summary>
public enum EtcdAlarmKind
{
    /// <summary>A member's database has reached its quota: no member takes writes, until the alarm is cleared.</summary>
    NoSpace = 1,

    /// <summary>A member's data is not the others': no member takes writes, until the alarm is cleared.</summary>
    Corrupt = 2,
}
