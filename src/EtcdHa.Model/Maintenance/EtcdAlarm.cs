namespace EtcdHa;

/// <summary>An alarm that is raised in a running cluster. One member's alarm stops the writes of all.</summary>
public sealed record EtcdAlarm
{
    /// <summary>The topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The staging folder on the workstation, absolute: binds to the next cmdlet.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The member that it is about; null where the topology has none with that ID, such as after a restore: a snapshot keeps the
    /// alarms of the members it was taken of.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The ID of the member that it is about, in lower-case hex; 0 where etcd does not know whose data is wrong.</summary>
    public required string MemberId { get; init; }

    /// <summary>Which alarm.</summary>
    public required EtcdAlarmKind Alarm { get; init; }

    /// <summary>What it means, in words.</summary>
    public string Meaning => Alarm switch
    {
        EtcdAlarmKind.NoSpace => "the database has reached its quota, and the cluster takes no writes",
        EtcdAlarmKind.Corrupt => "the members' data is not the same, and the cluster takes no writes",
        _ => "an alarm that this module does not know",
    };

    /// <summary>What to do about it.</summary>
    public string Remedy => Alarm switch
    {
        EtcdAlarmKind.NoSpace => "Clear-EtcdAlarm -Recover makes room and clears it.",
        EtcdAlarmKind.Corrupt => "Compare-EtcdData tells whose it is, Repair-EtcdMember brings it back. Restart no other until then.",
        _ => "See the release notes of the etcd that runs.",
    };

    /// <summary>Member and alarm.</summary>
    public override string ToString() => $"{Member?.Name ?? MemberId}: {Alarm}";
}
