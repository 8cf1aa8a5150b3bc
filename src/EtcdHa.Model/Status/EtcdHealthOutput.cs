namespace EtcdHa;

/// <summary>The format of a V3 health report, equivalent to etcdctl's <c>--write-out</c>.</summary>
public enum EtcdHealthOutput
{
    /// <summary>One sentence per endpoint.</summary>
    Simple,

    /// <summary>One line of JSON.</summary>
    Json,

    /// <summary>A table with ASCII borders.</summary>
    Table,
}
