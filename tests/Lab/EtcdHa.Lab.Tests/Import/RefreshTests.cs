using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Two operators have copies of one topology file and staging folder. One changes the cluster; the other refreshes.</summary>
[Collection<OwnCluster>]
public sealed class RefreshTests(OwnClusters clusters) : IDisposable
{
    private const string ImportColleagueTopology = "Import-EtcdTopology $colleague/etcd.yaml";
    private const string Refresh =
        "$topology = Import-EtcdTopology $mine/etcd.yaml | Import-EtcdCluster -Refresh -StagingPath $mine/etcd-staging";

    private readonly LabSession _session = new();
    private readonly IReadOnlyList<LabHost> _hosts = LabEnvironment.IsUp ? LabEnvironment.Hosts() : [];
    private string _folder = "";

    [LabFact]
    public void Files_are_edited_in_place_and_refreshed_after_a_renewal_and_a_rename()
    {
        InstallAndCopy();
        Run($"{ImportColleagueTopology} | Update-EtcdCertificate -AddSan etcd.example.org");
        Run($"{ImportColleagueTopology} | Set-EtcdMember -Member infra2 -NewName third");
        RequireEdited("colleague");
        string[] before = [.. _hosts.Select(h => h.Fingerprint() + h.Processes())];
        string stale = Text("mine");

        Run(Refresh + " -WhatIf");
        Assert.Equal(stale, Text("mine"));
        Run(Refresh);

        Assert.Equal(before, _hosts.Select(h => h.Fingerprint() + h.Processes()));
        RequireEdited("mine");
        RequireCurrent();
        Assert.False(Directory.Exists($"{_folder}/mine/etcd-staging/infra2"));

        // The staging folder has no member keys now, so the repair has to issue new ones.
        Wipe(_hosts[1]);
        Run(Refresh);
        Run("$topology | Repair-EtcdMember -Member infra1 -SkipSnapshot");
        RequireCurrent();

        // A repaired member's initial-cluster-state is not a difference.
        ScriptResult imported = Run("$topology | Import-EtcdCluster -StagingPath $mine/imported");
        Assert.DoesNotContain(imported.Warnings, warning => warning.Contains("initial-cluster-state", StringComparison.Ordinal));
        Assert.Equal(_session.Get<EtcdTopology>("topology").Single().ClusterId, imported.As<EtcdTopology>().Single().ClusterId);

        void RequireEdited(string owner)
        {
            string text = Text(owner);
            Assert.All(
                (string[])["# Production\r\n", "name: third", "etcd.example.org", "clusterId: "],
                part => Assert.Contains(part, text, StringComparison.Ordinal));
            Assert.DoesNotContain('\n', text.Replace("\r\n", "", StringComparison.Ordinal));
        }
    }

    [LabFact]
    public void A_refresh_follows_a_CA_rotation_and_a_restore_without_a_running_etcd()
    {
        InstallAndCopy();
        string oldKey = File.ReadAllText($"{_folder}/mine/etcd-staging/pki/etcd/ca.key");
        Run($"{ImportColleagueTopology} | Update-EtcdCertificateAuthority");
        Wipe(_hosts[1]);
        Wipe(_hosts[2]);
        string id = Run($"{ImportColleagueTopology} | Restore-EtcdCluster -FromMember infra0 -ClusterName 'infra0,infra1,infra2'")
            .As<EtcdClusterRestore>().Single().ClusterId;

        Parallel.ForEach(_hosts, host => host.Root("systemctl stop kubelet; for p in $(pgrep -x etcd); do kill -9 $p; done"));
        Run(Refresh + " -IncludeCaKey");

        Assert.Equal(id, _session.Get<EtcdTopology>("topology").Single().ClusterId);
        Assert.Contains(oldKey, Directory.GetFiles($"{_folder}/mine/etcd-staging/pki/etcd", "retired-*.key").Select(File.ReadAllText));
        Parallel.ForEach(_hosts, host => host.Root("systemctl start kubelet"));
        Run("$topology | Test-EtcdClusterHealth -Wait");
        RequireCurrent();
        Run("$topology | Update-EtcdCertificate -Member infra1");
    }

    public void Dispose() => _session.Dispose();

    private static void Wipe(LabHost host) => host.Root(
        "rm -f /etc/kubernetes/manifests/etcd.yaml; while pgrep -x etcd >/dev/null; do sleep 0.1; done; "
        + "rm -rf /var/lib/etcd /etc/kubernetes/pki");

    private void InstallAndCopy()
    {
        _folder = clusters.Reset();
        Directory.CreateDirectory($"{_folder}/colleague");
        string topology = "# Production\n" + File.ReadAllText(Environment.GetEnvironmentVariable("ETCDHA_LAB_TOPOLOGY")!);
        File.WriteAllText($"{_folder}/colleague/etcd.yaml", topology.ReplaceLineEndings("\r\n"));
        _session.Set("colleague", $"{_folder}/colleague");
        _session.Set("mine", $"{_folder}/mine");
        Run($"$ConfirmPreference = 'None'; {ImportColleagueTopology} | Install-EtcdCluster; cp -a $colleague $mine");
    }

    private void RequireCurrent()
    {
        Assert.Empty(Run("$topology | Compare-EtcdCluster").Output);
        Assert.DoesNotContain(Run("$topology | Get-EtcdPlan").As<EtcdPlan>().Single().Steps, step => step.Change != EtcdChange.Unchanged);
    }

    private string Text(string owner) => File.ReadAllText($"{_folder}/{owner}/etcd.yaml");

    private ScriptResult Run(string script) => _session.Run(script, TimeSpan.FromMinutes(4)).RequireNoErrors();
}
