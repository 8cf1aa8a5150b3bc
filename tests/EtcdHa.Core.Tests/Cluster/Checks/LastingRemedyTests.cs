using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Host;
using static EtcdHa.Core.Tests.Features.Preflight.HostCheckSamples;

namespace EtcdHa.Core.Tests.Cluster.Checks;

/// <summary>Runs printed commands on a test host, and reads the files that count after a reboot or a kubeadm upgrade.</summary>
[Integration]
public sealed class LastingRemedyTests
{
    private const string Config = "/etc/containerd/config.toml";
    private const string Runc = "[plugins.\"io.containerd.grpc.v1.cri\".containerd.runtimes.runc";
    private const string Kubelet =
        "kubelet|v1.33.13\nkubelet-file|/var/lib/kubelet/config.yaml\nkubelet-field|cgroupDriver|systemd\n";

    private const string NftRules =
        "table inet filter {\n\tchain input {\n\t\ttype filter hook input priority 0; policy drop;\n\t}\n}";

    [Theory]
    [InlineData("")]
    [InlineData("disabled_plugins = []")]
    [InlineData("version = 2\n[plugins]\n  [plugins.\"io.containerd.grpc.v1.cri\".cni]\n")]
    [InlineData($"version = 2\n{Runc}]\n  runtime_type = \"io.containerd.runc.v2\"\n[metrics]\n")]
    [InlineData($"version = 2\n  {Runc}]\n  {Runc}.options] # tuned\n[metrics]\n")]
    [InlineData($"version = 2\n{Runc}-debug.options]\n  SystemdCgroup = false\n")]
    [InlineData("version = 3\n[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]\n")]
    public async Task The_cgroup_driver_is_added_to_a_containerd_file_that_lacks_it(string file)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Config, file);
        host.Install("containerd", "exit 0");

        await PasteAsync(host, AlignContainerd(file));

        ContainerdConfig config = ContainerdConfig.Read(host.Read(Config).Split('\n'))!;
        Assert.Equal((true, "io.containerd.runc.v2"), (config.SystemdCgroup, config.RuntimeType));
    }

    [Fact]
    public async Task A_file_that_containerd_rejects_does_not_replace_its_configuration()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Config, "version = 2\n");
        host.Install("containerd", "exit 1");

        await PasteAsync(host, AlignContainerd("version = 2\n"));

        Assert.Equal("version = 2\n", host.Read(Config));
    }

    [Fact]
    public async Task With_another_runtime_the_kubelet_gets_a_flag_because_kubeadm_rewrites_its_configuration_file()
    {
        const string Flags = "/var/lib/kubelet/kubeadm-flags.env";
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Flags, "KUBELET_KUBEADM_ARGS=\"--node-ip=10.0.0.6\"\n");

        await PasteAsync(host, Align("socket|crio|/run/crio/crio.sock\ncrio-config|cgroup_manager = \"cgroupfs\""));

        Assert.Equal("KUBELET_KUBEADM_ARGS=\"--cgroup-driver=cgroupfs --node-ip=10.0.0.6\"\n", host.Read(Flags));
    }

    [Theory]
    [InlineData(
        "iptables", "-P INPUT DROP", "/etc/iptables/rules.v4", "*nat\nCOMMIT\n*filter\n:INPUT DROP [0:0]\nCOMMIT\n",
        "*nat\nCOMMIT\n*filter\n:INPUT DROP [0:0]\n-I INPUT -p tcp --dport 2380 -j ACCEPT\nCOMMIT\n")]
    [InlineData("nft", NftRules, "/etc/nftables.conf", NftRules, NftRules + "\ninsert rule inet filter input tcp dport 2380 accept\n")]
    [InlineData("nft", NftRules, "/etc/nftables.conf", "flush ruleset\n", "flush ruleset\n")]
    public async Task A_port_is_also_opened_in_the_saved_rules_that_block_it(
        string tool, string rules, string path, string saved, string expected)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("ip", "echo '2: eth0    inet 10.0.0.6/24 scope global eth0'");
        host.Install(tool, $"echo '{rules}'");
        host.Write(path, saved);
        EtcdMember member = Samples.Guide().Members[0];
        HostAnswer answer = await host.Session.QueryAsync([HostFirewall.Query], TestContext.Current.CancellationToken);

        await PasteAsync(host, HostFirewall.Of(member, answer)!.Open(member, [2380]).Commands);

        Assert.Equal(expected, host.Read(path).Replace("\n\n", "\n", StringComparison.Ordinal));
    }

    [Fact]
    public void Swap_units_stay_off_after_a_reboot() => Assert.Contains(
        "sudo systemctl mask swap.target",
        SwapCheck.Evaluate(Facts("swap|Filename\nswap|/dev/zram0"), allowsSwap: false).Single().Commands.Select(command => command.Text));

    [Fact]
    public void The_inotify_limits_are_written_to_a_file() => Wording.Mentions(
        new InotifyCheck().Evaluate(Subject(), Facts("inotify|128|127|8192|50", Looping)).Single().Remedy, "> /etc/sysctl.d/");

    private static IReadOnlyList<CommandLine> AlignContainerd(string file) => Align(
        "socket|containerd|/run/containerd/containerd.sock\ncontainerd-version|containerd 1.7.24\ncontainerd-config|\n"
        + string.Join('\n', file.Split('\n').Select(line => "containerd-config|" + line)));

    private static IReadOnlyList<CommandLine> Align(string runtime)
        => RuntimeCheck.Evaluate(Facts(Kubelet + runtime), dedicated: null).Single(r => r.Check == EtcdHostCheckKind.CgroupDriver).Commands;

    // As in a terminal, a command that fails does not stop those after it.
    private static Task<HostAnswer> PasteAsync(TestHost host, IEnumerable<CommandLine> commands) => host.Session.QueryAsync(
        [new HostQuery(string.Concat(commands.Select(command => $"{command.Text["sudo ".Length..]} > /dev/null || :\n")))],
        TestContext.Current.CancellationToken);
}
