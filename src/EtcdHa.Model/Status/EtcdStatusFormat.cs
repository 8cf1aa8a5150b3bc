namespace EtcdHa;

/// <summary>The export format of a cluster status.</summary>
public enum EtcdStatusFormat
{
    /// <summary>JSON, for your own tools.</summary>
    Json,

    /// <summary>Metrics for the textfile collector of Prometheus' node_exporter.</summary>
    Prometheus,

    /// <summary>Plugin output with performance data for Nagios, Icinga and compatible systems.</summary>
    Nagios,

    /// <summary>A self-contained report of one cluster, for people.</summary>
    Html,

    /// <summary>A zip file with the status of one cluster, and with the logs, manifests and journals of its hosts.</summary>
    SupportBundle,
}
