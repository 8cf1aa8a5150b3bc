using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Queries;

/// <summary>The shell functions that decide which processes are the host's etcd and control plane. See processes.sh.</summary>
internal static class ProcessScan
{
    /// <summary>Takes the place of the data directory in a scan for the components of the control plane.</summary>
    public const string KubernetesFolder = "/etc/kubernetes";

    public static string Functions { get; } = HostProcesses.UidFunction + ShellScript.Load("processes.sh");
}
