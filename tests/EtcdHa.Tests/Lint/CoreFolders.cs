namespace EtcdHa.Tests.Lint;

/// <summary>The folders of EtcdHa.Core in dependency order.</summary>
internal static class CoreFolders
{
    /// <summary>A folder may use only the folders before it. Subfolders that are not listed belong to their parent.</summary>
    public static readonly string[] Order =
    [
        "Configuration/Yaml", "Configuration/Text", "Configuration/Releases", "Configuration/Topology",
        "Documents/Kubeadm", "Documents/Pki", "Documents/Kubelet", "Documents/StaticPods", "Documents/Snapshots", "Documents/DesiredState",
        "Transport/Shell", "Transport/Ssh",
        "Host/Queries", "Host/Locks", "Host/Sessions", "Host/Etcd", "Host/ControlPlane", "Host/Logs", "Host/Certificates", "Host/Kubelet",
        "Host/Records", "Host/DataDirectory", "Host/BackupTimer", "Host/Files", "Host/PrintedCommands",
        "Cluster/Etcd", "Cluster/Checks", "Cluster/Causes", "Cluster/Quorum", "Cluster/History", "Cluster/Facts", "Cluster/Rules",
        "Staging", "Engine",
        "Features/Preflight", "Features/Backup", "Features/Salvage", "Features/Install", "Features/ControlPlane", "Features/Certificates",
        "Features/CaRotation", "Features/Maintenance", "Features/Uninstall", "Features/Membership", "Features/Upgrade", "Features/Restore",
        "Features/Objects", "Features/Import", "Features/Migration",
        "Status/Facts", "Status/Collect", "Status/Advice", "Status/Findings", "Status/Views",
    ];

    private static readonly string[] Prefixes = [.. Order.Select(folder => NamespaceOf(folder) + ".")];

    /// <summary>The position in <see cref="Order"/> of a namespace or a full type name, or -1.</summary>
    public static int IndexOf(string name) => Array.FindIndex(Prefixes, prefix => $"{name}.".StartsWith(prefix, StringComparison.Ordinal));

    public static string NamespaceOf(string folder) => "EtcdHa.Core." + folder.Replace('/', '.');
}
