namespace EtcdHa;

/// <summary>An active alarm in a running cluster. An alarm on one member blocks writes on all members.</summary>
public sealed record EtcdAlarm : ICompactJson
{
    /// <summary>The topology of the cluster that has this alarm.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>
    /// The absolute path of the staging folder on the workstation. If you pipe this object to another cmdlet, that cmdlet uses this staging
    /// folder.
    /// </summary>
    public string? StagingPath { get; init; }

    /// <summary>
    /// The member that the alarm was raised for, or null if the alarm's member ID matches no member of the topology. The value can be null
    /// after a restore, because a snapshot keeps the alarms of the original cluster's members.
    /// </summary>
    public EtcdMember? Member { get; init; }

    /// <summary>
    /// The ID of the member that the alarm was raised for, in lower-case hex; 0 if etcd cannot identify the corrupt member.
    /// </summary>
    public required string MemberId { get; init; }

    /// <summary>The type of the alarm, such as NoSpace or Corrupt.</summary>
    public required EtcdAlarmKind Alarm { get; init; }

    /// <summary>A description of what this etcd alarm means.</summary>
    public string Meaning => Alarm switch
    {
        EtcdAlarmKind.NoSpace => "the database has reached its quota, and the cluster rejects writes",
        EtcdAlarmKind.Corrupt => "the members' data is inconsistent, and the cluster rejects writes",
        _ => "unknown alarm type",
    };

    /// <summary>What the operator should do to resolve this etcd alarm.</summary>
    public string Remedy => Alarm switch
    {
        EtcdAlarmKind.NoSpace => "Run Clear-EtcdAlarm -Recover to free space and clear the alarm.",
        EtcdAlarmKind.Corrupt => "Run Compare-EtcdData to find the corrupt member, then Repair-EtcdMember to replace its data. "
            + "Do not restart any other member until then.",
        _ => "See the release notes of the running etcd version.",
    };

    /// <summary>Returns the member and the alarm type.</summary>
    public override string ToString() => $"{Member?.Name ?? MemberId}: {Alarm}";
}
