using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// Counts the etcd processes of the lab's hosts in this machine's /proc, without starting a program or querying a host. A host's processes
/// are in cgroups named after the lab and the host.
/// </summary>
internal sealed partial class EtcdProcesses
{
    // A process may exec etcd some time after its start. It is checked in each of its first 20 rounds, and then in every 20th round.
    private const int Youth = 20;

    private readonly Dictionary<int, int> _others = [];
    private readonly byte[] _buffer = new byte[4096];
    private readonly string _lab;
    private readonly string[] _hosts;
    private int _count;

    private EtcdProcesses(string lab, string[] hosts)
    {
        _lab = lab;
        _hosts = hosts;
    }

    /// <summary>Null if the hosts have their own kernels, whose processes this machine cannot see.</summary>
    public static EtcdProcesses? OfThisLab() => LabEnvironment.Driver == "nspawn"
        ? new EtcdProcesses($"/etcdha-lab-{LabEnvironment.Network}/", [.. LabEnvironment.AllHosts().Select(h => h.Name)])
        : null;

    /// <summary>The number of etcd processes on each host.</summary>
    public IReadOnlyDictionary<string, int> Count()
    {
        var found = _hosts.ToDictionary(h => h, _ => 0);
        bool checksAll = _count % Youth == 0;
        _count++;
        foreach (string directory in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(directory.AsSpan(6), NumberStyles.None, CultureInfo.InvariantCulture, out int process))
            {
                continue;
            }

            bool isOld = _others.TryGetValue(process, out int since) && _count - since > Youth;
            if (isOld && !checksAll)
            {
                continue;
            }

            if (HostOf(directory) is { } host && found.TryGetValue(host, out int before))
            {
                found[host] = before + 1;
                _others.Remove(process);
            }
            else
            {
                _others.TryAdd(process, _count);
            }
        }

        return found;
    }

    // Null unless the process is a running etcd of this lab.
    private string? HostOf(string process)
    {
        string stat = Read(process + "/stat");
        if (!stat.Contains("(etcd) ", StringComparison.Ordinal) || stat.Contains("(etcd) Z", StringComparison.Ordinal))
        {
            return null;
        }

        string groups = Read(process + "/cgroup");
        int lab = groups.IndexOf(_lab, StringComparison.Ordinal);
        return lab < 0 ? null : HostName().Match(groups, lab + _lab.Length).Value;
    }

    // Empty if the process has exited.
    private string Read(string path)
    {
        try
        {
            using SafeFileHandle file = File.OpenHandle(path);
            return Encoding.ASCII.GetString(_buffer, 0, RandomAccess.Read(file, _buffer, 0));
        }
        catch (IOException)
        {
            return "";
        }
    }

    [GeneratedRegex(@"\G[^/\n]+")]
    private static partial Regex HostName();
}
