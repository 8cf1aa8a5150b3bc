using System.Text.Json;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Runbooks;

/// <summary>The base of the runbook tests. The cluster prod runs on the first three hosts, the fourth host is a spare, and the fifth is the
/// control plane.</summary>
[Collection<OwnCluster>]
public abstract class RunbookTest : IDisposable
{
    protected const string Pki = "/etc/kubernetes/pki";

    protected RunbookTest(OwnClusters clusters)
    {
        ArgumentNullException.ThrowIfNull(clusters);
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        Members = [.. hosts.Take(3)];
        Spare = hosts[3];
        ControlPlane = hosts[4];
        clusters.Reset();

        // The lab has no registry, which every preflight check would otherwise report.
        Parallel.ForEach(hosts, host => host.Root("for tag in 3.5.16-0 3.5.30-0; do crictl pull registry.k8s.io/etcd:$tag; done"));
        Workstation = new();
    }

    internal LabHost[] Members { get; }

    internal LabHost Spare { get; }

    internal LabHost ControlPlane { get; }

    internal Workstation Workstation { get; }

    public void Dispose()
    {
        Dispose(true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Verifies with etcdctl that exactly these hosts are voting members, that each accepts a write, and that each has the key
    /// that <see cref="Install"/> wrote.</summary>
    internal static void RequireCluster(LabHost[] hosts, string kept = "original")
    {
        JsonElement[] members =
            [.. JsonElement.Parse(hosts[0].Ctl("ctl member list --write-out=json")).GetProperty("members").EnumerateArray()];
        Assert.Equal(
            hosts.Select(h => $"https://{h.Address}:2380").Order(), members.Select(m => m.GetProperty("peerURLs")[0].GetString()).Order());
        Assert.DoesNotContain(members, member => member.TryGetProperty("isLearner", out _));
        Assert.All(hosts, host => Assert.Equal(
            kept, host.Ctl("ctl put probe 1 --command-timeout=30s >/dev/null; ctl get kept --print-value-only --command-timeout=30s")));
    }

    internal RunbookRun Open(string name) => new(name, Workstation);

    internal ScriptResult Succeed(string script) => Workstation.Session.Run(script, OperatorFolder.Timeout).RequireNoErrors();

    /// <summary>Builds the cluster, copies the client files to the control plane host, and writes the key <c>kept</c>.</summary>
    internal void Install(string parameters = "-ImageTag 3.5.30-0")
    {
        Describe(parameters);
        InstallDescribed();
    }

    internal void Describe(string parameters = "-ImageTag 3.5.30-0") => Succeed($"""
        New-EtcdTopology {string.Join(", ", Members.Select(h => $"{h.Name}={h.Address}"))} -Name prod -SshUser ubuntu `
            -KubernetesVersion v1.33.13 -EncryptionAlgorithm ECDSA-P256 {parameters} | Export-EtcdTopology ./etcd.yaml
        """);

    internal void InstallDescribed()
    {
        Succeed($"""
            Install-EtcdCluster ./etcd.yaml -SkipPreflight -Confirm:$false
            Copy-EtcdClientFiles ./etcd.yaml ubuntu@{ControlPlane.Address}
            """);
        Members[0].Ctl("ctl put kept original --command-timeout=30s");
    }

    /// <summary>Like <see cref="Install"/>, but with the commands of the kubeadm guide. Only the first host has the CA key.</summary>
    internal void BuildByGuide()
    {
        Assert.All(Members, host => host.Root("/usr/lib/etcdha-lab/era v1.32.13"));
        KubeadmGuideCluster.Build(
            Members, KubeadmGuideCluster.ConfigurationFile, "kubeadm-1.32.13/infra0", ("3.5.24-0", "3.5.30-0"), Workstation.Home + "/keys");
        Members[0].Ctl("ctl put kept original --command-timeout=30s");
        ControlPlane.Root($"mkdir -p {Pki}/etcd");
        foreach (string file in new[] { "etcd/ca.crt", "apiserver-etcd-client.crt", "apiserver-etcd-client.key" })
        {
            ControlPlane.Write($"{Pki}/{file}", File.ReadAllText($"{Workstation.Home}/keys/infra0/pki/{file}"));
        }
    }

    internal void RequireTrue(string script) => Assert.True(Succeed(script).As<bool>().Single(), script);

    /// <summary>Waits until infra0 accepts a write, because a failed leader causes an election.</summary>
    internal void AwaitLeader() => Members[0].Ctl("until ctl put probe 1; do sleep 0.2; done");

    /// <summary>Starts a kubelet and the stand-in API server on the control plane host.</summary>
    internal IDisposable StartApiServer()
    {
        ControlPlane.Root($"""
            mkdir -p /etc/systemd/system/kubelet.service.d /etc/kubernetes/manifests
            {KubeadmGuideCluster.ConfigurationFile}
            systemctl daemon-reload
            systemctl restart kubelet
            """);
        IDisposable server = ApiServer.Run(ControlPlane, string.Join(',', Endpoints(Members)), "registry.k8s.io/etcd:3.5.30-0");

        // The stand-in starts with only the first endpoint in kubeadm's ConfigMap.
        string others = string.Concat(Endpoints(Members[1..]).Select(url => $@"\\n    - {url}"));
        ControlPlane.Root($"sed -i 's|:2379|&{others}|' /run/configmap.json");
        return server;
    }

    /// <summary>Verifies that the API server is ready and uses exactly these members.</summary>
    internal void RequireApiServerUses(LabHost[] hosts)
    {
        string servers = ControlPlane.Root(
            $"tr '\\000' '\\n' < /proc/{ApiServer.ReadyProcess(ControlPlane)}/cmdline | sed -n 's/^--etcd-servers=//p'");
        Assert.Equal(Endpoints(hosts).Order(), servers.Split(',').Order());
    }

    /// <summary>Verifies that each member accepts the client files on the control plane host.</summary>
    internal void RequireControlPlaneAccess() => Assert.All(Endpoints(Members), url => ControlPlane.Root(
        $"cd {Pki}; curl -fsS --cacert etcd/ca.crt --cert apiserver-etcd-client.crt --key apiserver-etcd-client.key {url}/version"));

    protected virtual void Dispose(bool disposing) => Workstation.Dispose();

    private static IEnumerable<string> Endpoints(LabHost[] hosts) => hosts.Select(host => $"https://{host.Address}:2379");
}
