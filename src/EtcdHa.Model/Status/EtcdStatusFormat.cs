namespace EtcdHa;

/// <summary>For which program the status of clusters is written.</summary>
public enum EtcdStatusFormat
{
    /// <summary>JSON, for programs of your own.</summary>
    Json,

    /// <summary>Metrics for the textfile collector of Prometheus' node_exporter.</summary>
    Prometheus,

    /// <summary>A plugin's line for Nagios, Icinga and their kin, with performance data.</summary>
    Nagios,
}
