namespace EtcdHa;

/// <summary>
/// The output format of a health report that imitates <c>etcdctl endpoint health</c> (API version 3). The values correspond to etcdctl's
/// <c>--write-out</c> option.
/// </summary>
public enum EtcdHealthOutput
{
    /// <summary>The health report has one sentence per endpoint.</summary>
    Simple,

    /// <summary>The health report is one line of JSON.</summary>
    Json,

    /// <summary>The health report is a table with ASCII borders.</summary>
    Table,
}
