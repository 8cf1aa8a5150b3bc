namespace EtcdHa;

/// <summary>The format of a V3 health report, equivalent to etcdctl's <c>--write-out</c>.</summary>
public enum EtcdHealthOutput
{
    /// <summary>The health report has one sentence per endpoint.</summary>
    Simple,

    /// <summary>The health report is one line of JSON.</summary>
    Json,

    /// <summary>The health report is a table with ASCII borders.</summary>
    Table,
}
