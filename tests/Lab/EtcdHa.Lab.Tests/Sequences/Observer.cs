using System.Text;
using System.Text.Json.Nodes;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>
/// Observes the hosts with ssh and etcdctl. It uses none of the module's code, and takes its client certificates from the hosts.
/// </summary>
internal sealed class Observer(string folder, Clients clients, InjectedFaults faults, IReadOnlySet<string> caKeyLines)
{
    private static readonly string Tools = Path.GetDirectoryName(Environment.GetEnvironmentVariable("ETCDHA_TEST_NEWEST_ETCD")) ?? "";

    public Observation Last { get; private set; } = new(new Dictionary<LabHost, HostFacts>(), [], []);

    public static long RevisionOfSnapshot(string path)
    {
        string[] arguments = ["snapshot", "status", path, "--write-out=json"];
        string status = LocalProgram.Run(Tools + "/etcdutl", arguments, null, TimeSpan.FromMinutes(1)).RequireSuccess().Output;
        return (long)JsonNode.Parse(status)!["revision"]!;
    }

    public Observation Observe()
    {
        IReadOnlyList<Write> acknowledged = clients.Acknowledged;
        Task<HostFacts>[] queries =
        [
            .. LabEnvironment.AllHosts().Where(host => host != faults.SecondCluster?.Host)
                .Select(
                    host => Task.Factory.StartNew(() => Inspect(host), default, TaskCreationOptions.LongRunning, TaskScheduler.Default)),
        ];
        HostFacts[] hosts = Task.WhenAll(queries).GetAwaiter().GetResult();
        IReadOnlyList<ListedMember>? members = hosts.Where(host => host.Data is not null)
            .Select(host => ReadMembers(host.Host)).FirstOrDefault(list => list is not null);
        Last = new(hosts.ToDictionary(facts => facts.Host), members ?? Last.MemberList, acknowledged);
        return Last;
    }

    private HostFacts Inspect(LabHost host)
    {
        if (!faults.IsReachable(host))
        {
            return Last[host] with { IsReachable = false, Status = null, Data = null };
        }

        HostFacts facts = HostFacts.Read(host, caKeyLines);
        if (facts.Process.Length == 0)
        {
            return facts;
        }

        // If the files are gone from the host, the previous certificate is still used.
        foreach (string extension in new[] { ".crt", ".key" }.Where(extension => facts.Pem("healthcheck-client" + extension).Length > 0))
        {
            File.WriteAllText($"{folder}/{host}{extension}", facts.Pem("healthcheck-client" + extension));
        }

        MemberStatus? status = ReadStatus(host);
        ServedData? data = status is { HasLeader: true } ? ReadData(host) : null;
        if (host == clients.WipedFirstNode)
        {
            // Until the node has the cluster's data again, it counts as a member that is down. All rules still apply to the others.
            if (data?.Keys.ContainsKey(clients.Acknowledged[0].Key) != true)
            {
                return facts with { Status = status };
            }

            clients.WipedFirstNode = null;
        }

        return facts with { Status = status, Data = data };
    }

    private MemberStatus? ReadStatus(LabHost host)
    {
        if (Etcdctl(host, "endpoint status")?[0]!["Status"] is not { } status)
        {
            return null;
        }

        JsonNode header = status["header"]!;
        return new MemberStatus(
            (ulong)header["cluster_id"]!,
            (string)status["version"]!,
            HasLeader: status["leader"] is not null,
            IsLeader: (ulong?)status["leader"] == (ulong?)header["member_id"],
            HasAlarm: status["errors"]?.ToJsonString().Contains("alarm:", StringComparison.Ordinal) == true);
    }

    private ServedData? ReadData(LabHost host)
    {
        if (Etcdctl(host, $"get {Clients.Prefix} --prefix --keys-only") is not { } answer)
        {
            return null;
        }

        JsonNode header = answer["header"]!;
        Dictionary<string, long> keys = (answer["kvs"]?.AsArray() ?? []).ToDictionary(
            entry => Encoding.ASCII.GetString(Convert.FromBase64String((string)entry!["key"]!)), entry => (long)entry!["mod_revision"]!);
        return new ServedData((ulong)header["cluster_id"]!, (long)header["revision"]!, keys);
    }

    private ListedMember[]? ReadMembers(LabHost host)
        => Etcdctl(host, "member list")?["members"]!.AsArray().Select(entry => new ListedMember(
            (ulong)entry!["ID"]!, (string?)entry["name"] ?? "", TopologyFile.HostAt(new Uri((string)entry["peerURLs"]![0]!).Host),
            (bool?)entry["isLearner"] == true)).ToArray();

    // The server certificate is not verified, so that the observer also sees the data of a member whose certificate has expired.
    private JsonNode? Etcdctl(LabHost host, string command)
    {
        string[] arguments =
        [
            $"--endpoints=https://{host.Address}:2379", $"--cert={folder}/{host}.crt", $"--key={folder}/{host}.key",
            "--insecure-skip-tls-verify", "--dial-timeout=1s", "--command-timeout=1500ms", "--write-out=json", .. command.Split(' '),
        ];
        ProgramResult result = LocalProgram.Run(Tools + "/etcdctl", arguments, null, TimeSpan.FromMinutes(1));
        return result.ExitCode == 0 ? JsonNode.Parse(result.Output) : null;
    }
}
