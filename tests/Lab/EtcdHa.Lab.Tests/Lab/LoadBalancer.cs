using System.Diagnostics;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>HAProxy on the workstation's address in the lab. It forwards TCP connections to the client ports of some hosts.</summary>
internal sealed class LoadBalancer : IDisposable
{
    public const string Address = "10.0.0.1";
    public const string Url = $"https://{Address}:12379";

    private readonly string _configuration = Path.GetTempFileName();
    private readonly Process _process;

    public LoadBalancer(params IEnumerable<LabHost> members)
    {
        File.WriteAllLines(_configuration,
        [
            "listen etcd", $"  bind {Address}:12379", "  maxconn 1000", "  timeout connect 2s", "  timeout client 1h",
            "  timeout server 1h",
            .. members.Select(host => $"  server {host.Name} {host.Address}:2379 check"),
        ]);
        _process = Process.Start("/usr/sbin/haproxy", ["-q", "-n", "1000", "-f", _configuration]);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        File.Delete(_configuration);
    }
}
