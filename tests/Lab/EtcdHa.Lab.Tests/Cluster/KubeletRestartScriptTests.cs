using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Which kubelets may be restarted to save time. The script runs against the host's real systemd.</summary>
[Collection<OwnCluster>]
public sealed class KubeletRestartScriptTests(EmptyHosts empty) : IClassFixture<EmptyHosts>
{
    private const string DropIns = "/etc/systemd/system/kubelet.service.d";

    private const string Start = $"""
        rm -rf {DropIns} /srv/kubelet
        mkdir -p {DropIns} /srv/kubelet/v1 /srv/kubelet/v2 /srv/kubelet/conf.d
        cd /srv/kubelet
        touch ca.crt conf.d/10.conf
        cp /usr/bin/kubelet kubelet
        printf '%s\n' 'apiVersion: kubelet.config.k8s.io/v1beta1' 'kind: KubeletConfiguration' 'failSwapOn: false' 'authorization:' \
            '  mode: AlwaysAllow' 'authentication:' '  webhook:' '    enabled: false' '  x509:' '    clientCAFile: /srv/kubelet/ca.crt' |
            tee v1/config.yaml > v2/config.yaml
        ln -s v1 current
        echo 'EXTRA=--node-ip=127.0.0.1' > environment
        printf '%s\n' '[Service]' 'EnvironmentFile=-/srv/kubelet/environment' 'ExecStart=' \
            'ExecStart=/srv/kubelet/kubelet --config /srv/kubelet/current/config.yaml --config-dir=/srv/kubelet/conf.d $EXTRA' \
            > {DropIns}/20-etcd.conf
        printf '%s\n' '[Service]' 'Environment=NO_PROXY=*' > {DropIns}/30-proxy.conf
        systemctl daemon-reload
        systemctl restart kubelet

        # A file's time advances only with the kernel's tick.
        sleep 0.1
        """;

    private static LabHost Host => LabEnvironment.Hosts()[0];

    [LabTheory]
    [Integration]
    [InlineData(":")]
    [InlineData("systemctl daemon-reload")]
    [InlineData("touch /etc/default/other /etc/systemd/system/other.txt; rm /etc/default/other /etc/systemd/system/other.txt")]
    public void An_unchanged_kubelet_is_restarted(string unrelated)
    {
        (string output, bool isRestarted) = RestartAfter(unrelated);

        Assert.Equal("", output);
        Assert.True(isRestarted);
    }

    [LabTheory]
    [Integration]
    [InlineData("echo broken > v1/config.yaml; touch -d 2020-01-01 v1/config.yaml", "v1/config.yaml has changed")]
    [InlineData("rm v1/config.yaml", "config.yaml is missing")]
    [InlineData("ln -sfn v2 current", "current has changed")]
    [InlineData("echo broken > conf.d/10.conf", "10.conf has changed")]
    [InlineData("rm ca.crt", "ca.crt is missing")]
    [InlineData("cp -p kubelet new; mv new kubelet", "kubelet/kubelet has changed")]
    [InlineData("echo EXTRA=--unknown >> environment", "environment has changed")]
    [InlineData("mkdir -p /var/lib/kubelet/pki; : > /var/lib/kubelet/pki/kubelet.key", "kubelet/pki has changed")]
    [InlineData("echo garbage > /var/lib/kubelet/cpu_manager_state", "cpu_manager_state has changed")]
    [InlineData("rm environment", "no longer has all of its arguments")]
    [InlineData($"echo '[Service]' > {DropIns}/40-new.conf", "has not loaded")]
    [InlineData($"echo '#' >> {DropIns}/30-proxy.conf; systemctl daemon-reload", "30-proxy.conf has changed")]
    [InlineData($"rm {DropIns}/30-proxy.conf; systemctl daemon-reload", "kubelet.service.d has changed")]
    [InlineData($"rm -r {DropIns}; systemctl daemon-reload", "no longer has all of its arguments")]
    public void A_kubelet_whose_files_have_changed_since_its_start_is_not_restarted(string change, string reason)
    {
        (string output, bool isRestarted) = RestartAfter(change);

        Assert.Contains(reason, output, StringComparison.Ordinal);
        Assert.False(isRestarted);
    }

    [LabFact]
    [Integration]
    public void The_preflight_does_not_count_as_a_change()
    {
        using var folder = OperatorFolder.Create(empty.Staging, $"{Host}={Host.Address}");

        (string output, bool isRestarted) =
            RestartAfter(":", () => Assert.NotEmpty(folder.Run("T | Test-EtcdHost -Detailed -SkipDiskLatency").Output));

        Assert.Equal("", output);
        Assert.True(isRestarted);
    }

    private static (string Output, bool IsRestarted) RestartAfter(string change, Action? command = null)
    {
        const string Process = "systemctl show -p MainPID kubelet";
        string script = File.ReadAllText($"{BuiltModule.Root}/src/EtcdHa.Core/Cluster/Quorum/kubelet-restart.sh");
        string before = Host.Root($"{Start}\n{change}\n{Process}");
        command?.Invoke();
        string output = Host.Root($"set -eu\n{script}\nrestart_unless_changed");
        return (output, Host.Root(Process) != before);
    }
}
