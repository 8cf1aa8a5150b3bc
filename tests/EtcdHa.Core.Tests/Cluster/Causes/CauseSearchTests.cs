using System.Net.Sockets;
using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Tests.Cluster.Causes;

/// <summary>The causes that the lab cannot produce, because its hosts share one kernel and have neither firewalld nor ufw.</summary>
[Integration]
public sealed class CauseSearchTests : IDisposable
{
    private const string SwapError = """
        E1231 10:00:00.000000 7 run.go:72] "command failed" err="failed to run Kubelet: running with swap on is not supported"
        """;

    private const string Killed = "Killed process 812 (etcd) total-vm:11738156kB, anon-rss:3913412kB";

    private readonly Socket _runtime = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    [Theory]
    [InlineData(SwapError, SwapEnabled)]
    [InlineData("E1231 10:00:00.000000 7 run.go:72] \"command failed\" err=\"unknown flag: --network-plugin\"", KubeletDown)]
    public async Task Swap_is_the_cause_only_if_the_kubelet_says_so(string log, EtcdFindingId expected)
    {
        await using TestCluster cluster = await InstalledAsync();
        cluster.Host.Unit(active: "activating", sub: "auto-restart");
        cluster.Host.Write("/run/swaps", "Filename Type Size Used Priority\n/swap.img file 2097148 0 -2\n");
        cluster.Host.Around("mount --bind /run/swaps /proc/swaps");
        cluster.Host.Journal("", log + "\n");

        Assert.Equal(expected, Assert.Single((await SearchAsync(cluster)).Causes).Id);
    }

    [Theory]
    [InlineData("Out of memory: " + Killed, "Add memory")]
    [InlineData("Memory cgroup out of memory: " + Killed, "resources.limits.memory")]
    public async Task The_remedy_for_a_lack_of_memory_depends_on_whose_limit_was_reached(string kernelLog, string remedy)
    {
        await using TestCluster cluster = await InstalledAsync();
        cluster.Host.Install("journalctl", $"[ \"$1\" != -k ] || echo '{kernelLog}'");

        HostCause cause = Assert.Single((await SearchAsync(cluster)).Causes);

        Assert.Equal(OutOfMemory, cause.Id);
        Assert.Equal(["infra0"], cause.Stops);
        Wording.Mentions(cause.Remedy, remedy);
    }

    [Fact]
    public async Task A_line_of_the_kernel_is_quoted_with_its_age()
    {
        await using TestCluster cluster = await InstalledAsync();
        cluster.Host.Install(
            "journalctl", $"[ \"$1\" != -k ] || echo \"$(date -d '-200 seconds' +%FT%T%z) infra0 kernel: Out of memory: {Killed}\"");

        HostCause cause = Assert.Single((await SearchAsync(cluster)).Causes);

        Wording.Mentions(cause.Evidence, $"memory: Out of memory: {Killed}, logged 3 minutes ago");
    }

    [Theory]
    [InlineData(FakeWorkloads.StaticPod, true)]
    [InlineData(FakeWorkloads.Pod, false)]
    [InlineData(FakeWorkloads.Session, false)]
    public async Task A_lack_of_memory_in_an_ordinary_Pod_or_session_is_no_cause(string cgroup, bool isCause)
    {
        await using TestCluster cluster = await InstalledAsync();
        string kernelLog = $"oom-kill:constraint=CONSTRAINT_MEMCG,task_memcg={cgroup},task=etcd,pid=812,uid=0\nOut of memory: {Killed}";
        cluster.Host.Install("journalctl", $"[ \"$1\" != -k ] || echo '{kernelLog}'");

        Assert.Equal(isCause, (await SearchAsync(cluster)).Causes.Any(cause => cause.Id == OutOfMemory));
    }

    [Theory]
    [InlineData("0b6c5a1e7d0f4c569a3e2f1d8c7b6a59", 1)]
    [InlineData(FakeWorkloads.PodUid, 0)]
    public async Task Only_the_errors_of_a_static_pod_are_those_of_etcd(string uid, int errors)
    {
        await using TestCluster cluster = await InstalledAsync();
        cluster.Host.Journal("", $"\"Error syncing pod, skipping\" err=\"failed\" pod=\"kube-system/etcd-a\" podUID=\"{uid}\"\n");

        HostSymptoms symptoms = await cluster.Host.Session.QueryAsync(
            HostSymptoms.Query(cluster.Topology, cluster.Member), TestContext.Current.CancellationToken);

        Assert.Equal(errors, symptoms.PodErrors.Count());
    }

    [Theory]
    [InlineData("+10 minutes", false)]
    [InlineData("-3 years", true)]
    public async Task A_wrong_clock_stops_etcd_only_if_the_certificates_seem_invalid(string offset, bool stops)
    {
        await using TestCluster cluster = await InstalledAsync(3);
        cluster.Host.Install("date", $"exec /usr/bin/date -d '{offset}' \"$@\"");

        HostCause cause = Assert.Single((await SearchAsync(cluster)).Causes, found => found.Id == ClockWrong);

        Assert.Equal(("infra0", stops), (cause.Member.Name, cause.Stops.Count > 0));
    }

    [Fact]
    public async Task A_stopped_kubelet_is_reported_as_the_cause_of_an_unhealthy_member()
    {
        await using TestCluster cluster = await InstalledAsync();
        cluster.Host.Unit(active: "inactive", sub: "dead");
        EtcdEndpointHealth row = new() { Endpoint = "", Member = cluster.Member, Healthy = false, Took = default, Error = "refused" };

        string why = await new UnhealthyReasons(cluster.Hosts).ExplainAsync(cluster.Topology, [row], TestContext.Current.CancellationToken);

        Wording.Mentions(why, "refused", "KubeletDown on infra0");
    }

    [Fact]
    public async Task Without_a_cause_the_result_says_what_was_ruled_out()
    {
        await using TestCluster cluster = await InstalledAsync();

        FoundCauses found = await SearchAsync(cluster);

        Assert.Empty(found.Causes);
        Assert.Contains("a stopped kubelet", found.ExaminationOf(cluster.Member)!.RuledOut);
    }

    [Theory]
    [InlineData("firewall-cmd", "", "firewall-cmd --permanent --add-port=2380/tcp")]
    [InlineData("ufw", "Status: active", "ufw prepend allow proto tcp to 10.0.0.6 port 2380")]
    public async Task A_port_is_opened_with_the_firewall_that_is_active(string program, string output, string command)
    {
        await using TestCluster cluster = await InstalledAsync();
        cluster.Host.Install(program, $"echo '{output}'");

        HostAnswer answer = await cluster.Host.Session.QueryAsync([HostFirewall.Query], TestContext.Current.CancellationToken);

        Assert.Contains(
            $"sudo {command}", HostFirewall.Of(cluster.Member, answer)!.Open(cluster.Member, [2380]).Commands.Select(one => one.Text));
    }

    // Without a zone, firewall-cmd prints "success" and opens the port in the default zone.
    [Theory]
    [InlineData("echo internal", "--zone=internal ")]
    [InlineData("echo 'no zone' >&2; exit 2", "")]
    [InlineData("echo '$(reboot)'", "")]
    public async Task A_port_is_opened_in_the_firewalld_zone_of_the_interface_with_the_address_of_the_member(string reply, string option)
    {
        await using TestCluster cluster = await InstalledAsync();
        cluster.Host.Install("ip", """
            [ "$4 $5" = 'to 10.0.0.6' ] || echo '2: eth0    inet 10.0.0.60/24 scope global eth0'
            echo '3: eth1    inet 10.0.0.6/24 scope global eth1'
            """);
        cluster.Host.Install("firewall-cmd", $"case $1 in --get-zone-of-interface=eth1) {reply} ;; *) echo public ;; esac");

        HostAnswer answer = await cluster.Host.Session.QueryAsync(
            [HostFirewall.Query, HostFirewall.ZoneQuery(cluster.Member)], TestContext.Current.CancellationToken);

        Assert.Equal(
            [$"sudo firewall-cmd {option}--add-port=2380/tcp", $"sudo firewall-cmd --permanent {option}--add-port=2380/tcp"],
            HostFirewall.Of(cluster.Member, answer)!.Open(cluster.Member, [2380]).Commands.Select(one => one.Text));
    }

    public void Dispose() => _runtime.Dispose();

    // The hosts have their addresses and all files, but etcd does not run.
    private async Task<TestCluster> InstalledAsync(int members = 1)
    {
        TestCluster cluster = await TestCluster.CreateAsync(members);
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster[member.Name].Install("ip", $"echo '2: eth0    inet {member.Address}/24 scope global eth0'");
        }

        Directory.CreateDirectory(cluster.Host["/run/crio"]);
        _runtime.Bind(new UnixDomainSocketEndPoint(cluster.Host["/run/crio/crio.sock"]));
        cluster.Host.Install("systemctl", $"""
            [ "$1" = show ] || exit 0
            while [ "$1" != -- ]; do shift; done
            while shift && [ $# -gt 0 ]; do
                if [ "$1" = kubelet.service ]; then cat {cluster.Host.Root}/unit; else echo LoadState=not-found; fi
                [ $# = 1 ] || echo
            done
            """);
        return cluster;
    }

    private static Task<FoundCauses> SearchAsync(TestCluster cluster)
        => new CauseSearch(cluster.Topology, cluster.Hosts, TimeProvider.System)
            .RunAsync([cluster.Member], [.. cluster.Topology.Members.Skip(1)], TestContext.Current.CancellationToken);
}
