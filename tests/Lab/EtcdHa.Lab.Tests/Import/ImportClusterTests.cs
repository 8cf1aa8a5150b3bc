using System.Security.Cryptography;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Imports clusters that were built by hand. Each is discovered from one host, compared, and left unchanged.</summary>
[Collection<OwnCluster>]
public sealed class ImportClusterTests(OwnClusters clusters)
{
    [LabFact]
    public void A_cluster_built_by_hand_from_the_kubeadm_guide_is_imported_from_one_host()
        => Import("v1.33.13", KubeadmGuideCluster.ConfigurationFile, "kubeadm-1.32.13/infra0", "3.5.24-0", "3.5.16-0");

    [LabFact]
    public void A_cluster_whose_kubelets_are_configured_with_flags_is_imported()
        => Import("v1.23.17", KubeadmGuideCluster.Flags, "kubeadm-1.20.2/infra0", "3.4.13-0", "3.4.23-0");

    private void Import(string kubelet, string kubeletSetup, string golden, string image, string tag)
    {
        string staging = clusters.Reset();
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        Assert.All(hosts, host => host.Root($"/usr/lib/etcdha-lab/era {kubelet}"));
        KubeadmGuideCluster.Build(hosts, kubeletSetup, golden, (image, tag), staging + "-keys");
        string[] before = [.. hosts.Select(h => h.Fingerprint() + h.Processes())];
        using var session = new LabSession();
        session.Set(
            "first",
            new EtcdSshTarget("ubuntu@" + hosts[1].Address)
            {
                IdentityFile = [LabEnvironment.Key],
                KnownHostsFile = [LabEnvironment.KnownHosts],
            });
        session.Set("staging", staging);

        ScriptResult imported = session
            .Run("$topology = Import-EtcdCluster $first -StagingPath $staging; $topology | Test-EtcdClusterHealth").RequireNoErrors();
        Assert.Equal(hosts.Select(h => (h.Name, true)), imported.As<EtcdEndpointHealth>().Select(row => (row.Member!.Name, row.Healthy)));

        // The guide's kubelet files differ from EtcdHa's, and the import warned about that. A plan would change only these files.
        EtcdDifference[] differences = [.. session.Run("$topology | Compare-EtcdCluster").RequireNoErrors().As<EtcdDifference>()];
        EtcdPlan plan = session.Run("$topology | Get-EtcdPlan").RequireNoErrors().As<EtcdPlan>().Single();
        Assert.All(
            differences, d => Assert.Contains($"infra0, infra1, infra2: {d.Difference}", imported.Warnings[^1], StringComparison.Ordinal));
        Assert.Equal(
            differences.Select(d => (d.Member.Name, d.Target)),
            plan.Steps.Where(s => s.Change != EtcdChange.Unchanged).Select(s => (s.Member!.Name, s.Target)));
        Assert.All(
            plan.Steps, step => Assert.True(step.Change == EtcdChange.Unchanged || step.Component == EtcdComponent.Kubelet, $"{step}"));
        session.Run("$topology | Install-EtcdCluster -WhatIf").RequireNoErrors();
        Assert.Equal(before, hosts.Select(h => h.Fingerprint() + h.Processes()));
        Assert.Empty(Directory.EnumerateFiles(staging, "*.key", SearchOption.AllDirectories));
        string[] secrets =
        [
            .. Directory.EnumerateFiles(staging + "-keys", "*.key", SearchOption.AllDirectories).SelectMany(Secrets.OfFile),
            "PRIVATE KEY-----",
        ];
        Assert.All(
            Directory.EnumerateFiles(staging, "*", SearchOption.AllDirectories),
            file => Secrets.RequireAbsent(file, File.ReadAllText(file), secrets));

        // Import again from the resulting topology. The file is the same, and only the requested CA key is copied.
        string topology = File.ReadAllText(staging + "/topology.yaml");
        session.Run("$again = $topology | Import-EtcdCluster -StagingPath $staging -IncludeCaKey").RequireNoErrors();
        Assert.Equal(topology, File.ReadAllText(staging + "/topology.yaml"));
        string key = Assert.Single(Directory.EnumerateFiles(staging, "*.key", SearchOption.AllDirectories));
        Assert.Equal((hosts[0].Sha256("/etc/kubernetes/pki/etcd/ca.key"), "600"), (Sha256(key), Mode(key)));

        // With the CA key, a renewal works and adds no differences.
        string[] processes = [.. hosts.Select(h => h.Processes())];
        EtcdCertificateRenewal[] renewed =
            [.. session.Run("$again | Update-EtcdCertificate").RequireNoErrors().As<EtcdCertificateRenewal>()];
        Assert.Equal(
            (12, 6), (renewed.Count(r => r.SerialNumber != r.OldSerialNumber), renewed.Count(r => r.ServedSerialNumber == r.SerialNumber)));
        Assert.Equal(processes, hosts.Select(h => h.Processes()));
        Assert.Equal([key], Directory.EnumerateFiles(staging, "*.key", SearchOption.AllDirectories));
        Assert.Equal(
            differences.Select(d => (d.Member.Name, d.Target)),
            session.Run("$again | Compare-EtcdCluster").RequireNoErrors().As<EtcdDifference>().Select(d => (d.Member.Name, d.Target)));
    }

    private static string Sha256(string file) => Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file)));

    private static string Mode(string file) => Convert.ToString((int)File.GetUnixFileMode(file), 8);
}
