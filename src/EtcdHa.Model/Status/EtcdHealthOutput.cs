namespace EtcdHa;

/// <summary>The format of an <c>etcdctl endpoint health</c> report, as etcdctl's <c>--write-out</c> selects it.</summary>
public enum EtcdHealthOutput
{
    /// <summary>One sentence per endpoint.</summary>
    Simple,

    /// <summary>One line of JSON.</summary>
    Json,

    /// <summary>A table with ASCII borders.</summary>
    Table,
}
