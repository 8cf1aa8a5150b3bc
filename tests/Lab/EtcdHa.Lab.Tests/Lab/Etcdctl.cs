using System.Diagnostics;
using System.Text.Json;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Runs the etcdctl of etcd's image. The certificates have the same paths in the container as on the host.</summary>
internal static class Etcdctl
{
    private static readonly TimeSpan ReconfigurationTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Runs a command such as <c>member list</c> in the member's container, and returns its output.</summary>
    public static string Run(LabHost host, EtcdTopology topology, string endpoint, string command)
    {
        string pki = topology.CertificatesDir + "/etcd";
        return host.Root($"podman exec etcd-etcd etcdctl --cacert={pki}/ca.crt --cert={pki}/healthcheck-client.crt"
            + $" --key={pki}/healthcheck-client.key --endpoints='{endpoint}' {command}");
    }

    /// <summary>
    /// Adds a learner, which does not change the quorum, and returns its ID. etcd refuses that until its members have been connected for 5
    /// s.
    /// </summary>
    public static string AddMember(LabHost host, EtcdTopology topology, string name, string peerUrl)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return Run(host, topology, $"https://{host.Address}:2379", $"member add {name} --learner --peer-urls={peerUrl}")
                    .Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
            }
            catch (InvalidOperationException error)
                when (error.Message.Contains("unhealthy cluster", StringComparison.Ordinal)
                    && Stopwatch.GetElapsedTime(start) < ReconfigurationTimeout)
            {
                Thread.Sleep(500);
            }
        }
    }

    /// <summary>Requires that all members have the same HashKV. Nothing may write during the check.</summary>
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

    /// <summary>Like <see cref="Run"/>, but returns the elements of a JSON array.</summary>
    public static IReadOnlyList<JsonElement> Json(LabHost host, EtcdTopology topology, string endpoint, string command)
        => [.. JsonElement.Parse(Run(host, topology, endpoint, command + " --write-out=json")).EnumerateArray()];
}
