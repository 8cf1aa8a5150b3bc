using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Profiles;

/// <summary>Hosts like those of other distributions. The operator needs a password for sudo.</summary>
[Collection<OwnCluster>]
public sealed class ProfileTests(OwnClusters clusters) : IDisposable
{
    private const int HardenedPort = 2222;

    private const string SetPassword = """
        $password = ConvertTo-SecureString (Get-Content $env:ETCDHA_LAB_OPERATOR_PASSWORD_FILE) -AsPlainText
        $PSDefaultParameterValues['*-Etcd*:SudoPassword'] = $password
        """;

    private bool _hasProfile;

    [LabFact]
    public void A_cluster_lives_on_hosts_with_sudo_rs_and_uutils()
    {
        Assert.SkipUnless(LabEnvironment.CanInstall("ubuntu"), "needs sudo-rs and uutils: tests/Lab/lab fetch ubuntu");
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Empty(clusters.Reset());
        Apply("ubuntu", hosts);
        Assert.Matches("(?s)sudo-rs .*uutils", hosts[0].Root("sudo --version 2>&1; sync --version"));
        hosts[0].Root("""
            printf '#!/bin/sh\necho "$*" >> /var/log/sync\nexec /usr/bin/sync "$@"\n' > /usr/local/bin/sync
            chmod 755 /usr/local/bin/sync; : > /var/log/sync; chmod 666 /var/log/sync
            """);
        WriteTopology(folder, $"-SshUser operator -IdentityFile '{LabEnvironment.Key}' -KnownHostsFile '{LabEnvironment.KnownHosts}'");

        ClusterLife.Live(script => folder.Run(script));

        ScriptResult booted = folder.Succeed(
            "Get-EtcdBackup ./backups | Select-Object -First 1 | Test-EtcdSnapshot -Topology (T) -Boot -Quiet -SudoPassword $password");
        Assert.Equal([true], booted.As<bool>());

        // Without -f, this sync waits for every file system. A restore does that once, because find cannot call a shell function.
        string[] calls = hosts[0].Root("grep -v /making /var/log/sync").Split('\n');
        Assert.All(calls, call => Assert.StartsWith("-f ", call, StringComparison.Ordinal));
    }

    [LabFact]
    public void A_cluster_lives_on_hardened_hosts_in_FIPS_mode_behind_a_jump_host()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(4);
        LabHost[] members = [.. hosts.Take(3)];
        using var folder = OperatorFolder.Empty(clusters.Reset());
        Apply("hardened", hosts);
        string key = CreateEcdsaKey(folder, hosts);
        string knownHosts = folder.Path + "/known_hosts";
        File.WriteAllText(knownHosts, "");

        // As in the installation runbook. These hosts have no Ed25519 key.
        folder.Succeed($"""
            $keys = Get-EtcdSshHostKey {string.Join(", ", hosts.Select(host => $"{host.Address}:{HardenedPort}"))}
            $keys.KnownHostsLine | Add-Content '{knownHosts}'
            """);
        using IDisposable closed = Firewall.Drop(
            $"ip daddr {{ {string.Join(", ", members.Select(host => host.Address))} }} tcp dport {{ {HardenedPort}, 2379 }}");

        WriteTopology(folder, Options(LabEnvironment.Key));
        ScriptResult refused = folder.Run("T | Install-EtcdKubeletService");
        Assert.Contains("FIPS mode rejects Ed25519", refused.Errors[0].ErrorDetails.RecommendedAction, StringComparison.Ordinal);

        WriteTopology(folder, Options(key));
        List<string> warnings = [];
        ClusterLife.Live(script =>
        {
            ScriptResult result = folder.Run(script);
            warnings.AddRange(result.Warnings);
            return result;
        });
        Assert.Contains(warnings, warning => warning.Contains("/etc/sysconfig/kubelet sets --v", StringComparison.Ordinal));

        string Options(string identity)
            => $"-CisHardening -SshUser operator -SshPort {HardenedPort} -IdentityFile '{identity}' "
            + $"-KnownHostsFile '{knownHosts}' -JumpHost operator@{hosts[3].Address}:{HardenedPort}";
    }

    public void Dispose()
    {
        if (_hasProfile)
        {
            LabEnvironment.Lab("reinstall", LabEnvironment.Kubelet);
        }
    }

    private static string CreateEcdsaKey(OperatorFolder folder, IEnumerable<LabHost> hosts)
    {
        string key = folder.Path + "/id_ecdsa";
        LocalProgram.Run("ssh-keygen", ["-q", "-t", "ecdsa", "-N", "", "-f", key], null, TimeSpan.FromMinutes(1)).RequireSuccess();
        string publicKey = File.ReadAllText(key + ".pub");
        Parallel.ForEach(hosts, host => host.Root($"cat >> /home/operator/.ssh/authorized_keys <<END\n{publicKey}END"));
        return key;
    }

    private static void WriteTopology(OperatorFolder folder, string options) => folder.Succeed($"""
        $lab = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY
        New-EtcdTopology {string.Join(", ", LabEnvironment.Hosts().Select(host => $"{host.Name}={host.Address}"))} `
            -KubernetesVersion $lab.KubernetesVersion -ImageTag $lab.ImageTag -EncryptionAlgorithm ECDSA-P256 {options} |
            Export-EtcdTopology ./etcd.yaml -Force
        {SetPassword}
        """);

    private void Apply(string profile, IEnumerable<LabHost> hosts)
    {
        Assert.SkipUnless(LabEnvironment.Driver == "nspawn", "needs the nspawn driver");
        _hasProfile = true;
        LabEnvironment.Lab(["profile", profile, .. hosts.Select(host => host.Name)]);
    }
}
