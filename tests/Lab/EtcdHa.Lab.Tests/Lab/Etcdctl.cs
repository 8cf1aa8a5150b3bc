using System.Diagnostics;
using System.Text.Json;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>etcd's own client, which is in etcd's image; the host mounts the certificates into the container at their own paths.</summary>
internal static class Etcdctl
{
    private static readonly TimeSpan ReconfigurationPatience = TimeSpan.FromSeconds(30);

    /// <summary>Runs a command in the member's container, behind the module's back.</summary>
    /// <param name="host">The host whose member is asked.</param>
    /// <param name="topology">Where the certificates lie.</param>
    /// <param name="endpoint">A client URL.</param>
    /// <param name="command">Such as <c>member list</c>.</param>
    /// <returns>What it printed.</returns>
    public static string Run(LabHost host, EtcdTopology topology, string endpoint, string command)
    {
        string pki = topology.CertificatesDirectory + "/etcd";
        return host.Root($"podman exec etcd-etcd etcdctl --cacert={pki}/ca.crt --cert={pki}/healthcheck-client.crt"
            + $" --key={pki}/healthcheck-client.key --endpoints='{endpoint}' {command}");
    }

    /// <summary>Adds a learner, which leaves the quorum as it is. etcd refuses that until its members have been connected for 5 s.</summary>
    /// <returns>Its ID.</returns>
    public static string AddMember(LabHost host, EtcdTopology topology, string name, string peerUrl)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return Run(host, topology, $"https://{host.Address}:2379", $"member add {name} --learner --peer-urls={peerUrl}").Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
            }
            catch (InvalidOperationException error) when (error.Message.Contains("unhealthy cluster", StringComparison.Ordinal) && Stopwatch.GetElapsedTime(start) < ReconfigurationPatience)
            {
                Thread.Sleep(500);
            }
        }
    }

    /// <summary>All members have one hash of their keys (HashKV). Nobody writes meanwhile.</summary>
    public static void RequireSameData(LabHost host, EtcdTopology topology)
    {
        string[] hashes =
        [
            .. Json(host, topology, $"https://{host.Address}:2379", "endpoint hashkv --cluster")
                .Select(e => e.GetProperty("HashKV").GetProperty("hash").GetRawText()),
        ];
        Assert.Equal(topology.Members.Count, hashes.Length);
        Assert.Single(hashes.Distinct());
    }

    /// <summary>As <see cref="Run"/>, for a command that answers with an array.</summary>
    /// <returns>The elements of its JSON answer.</returns>
    public static IReadOnlyList<JsonElement> Json(LabHost host, EtcdTopology topology, string endpoint, string command)
        => [.. JsonDocument.Parse(Run(host, topology, endpoint, command + " --write-out=json")).RootElement.EnumerateArray()];
}
