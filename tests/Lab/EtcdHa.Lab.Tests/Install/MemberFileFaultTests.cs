using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Faults in the files of infra1. Each is reported, blocks the manifest, and is repaired by Copy-EtcdMemberFiles.</summary>
public sealed class MemberFileFaultTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Pki = "/etc/kubernetes/pki";
    private const string Check = "$topology | Test-EtcdMemberFiles -StagingPath $staging";

    private LabHost Host => Hosts[1];

    // Saves the files first, and restores them on disposal. The directories are kept, because the running etcd has them mounted.
    private IDisposable Inject(string script)
        => Host.Inject(
            $"cp -a {Pki} /run/lab-saved-pki\n{script}",
            $"find {Pki} -type f -delete\ncp -a /run/lab-saved-pki/. {Pki}\nrm -rf /run/lab-saved-pki");

    [LabFact]
    public void Every_file_fault_is_reported_blocks_the_manifest_and_is_repaired_by_one_copy()
    {
        using IDisposable fault = Inject($"""
            cd {Pki}/etcd
            chmod 0644 server.key
            chown ubuntu peer.key
            openssl genpkey -quiet -algorithm EC -pkeyopt ec_paramgen_curve:P-256 > healthcheck-client.key
            rm ../apiserver-etcd-client.crt ../apiserver-etcd-client.key
            chmod 0777 .
            """);
        RequireReportedRefusedAndRepaired(
            ("etcd/server.key", "0644.*0600"),
            ("etcd/peer.key", "ubuntu:root.*root:root"),
            ("etcd/healthcheck-client.key", "does not match"),
            ("apiserver-etcd-client.crt", "missing"),
            ("apiserver-etcd-client.key", "missing"),
            ("etcd", "0777.*0755"));
    }

    [LabFact]
    public void The_key_of_another_member_is_reported_and_repaired()
    {
        using IDisposable fault = Inject("");
        Host.Write($"{Pki}/etcd/server.key", File.ReadAllText(Staged(Hosts[2], "etcd/server.key")));
        RequireReportedRefusedAndRepaired(("etcd/server.key", "does not match"));
    }

    [LabFact]
    public void The_certificate_of_another_member_is_reported_and_repaired()
    {
        using IDisposable fault = Inject("");
        Host.Write($"{Pki}/etcd/server.crt", File.ReadAllText(Staged(Hosts[2], "etcd/server.crt")));
        Host.Write($"{Pki}/etcd/server.key", File.ReadAllText(Staged(Hosts[2], "etcd/server.key")));
        RequireReportedRefusedAndRepaired(("etcd/server.crt", Host.Address));
    }

    [LabFact]
    public void An_expired_certificate_is_reported_and_repaired()
    {
        using IDisposable fault = Inject("");
        Host.Write(
            $"{Pki}/etcd/server.crt",
            Reissued.By(
                Cluster.Staging, Staged(Host, "etcd/server"), DateTimeOffset.UtcNow.AddDays(-30), DateTimeOffset.UtcNow.AddDays(-1)));
        RequireReportedRefusedAndRepaired(("etcd/server.crt", "expired"));
    }

    [LabFact]
    public void A_certificate_from_another_CA_is_reported_and_repaired()
    {
        string foreign = ForeignStaging();
        using IDisposable fault = Inject("");
        Host.Write($"{Pki}/etcd/peer.crt", File.ReadAllText(Path.Combine(foreign, Host.Name, "pki/etcd/peer.crt")));
        Host.Write($"{Pki}/etcd/peer.key", File.ReadAllText(Path.Combine(foreign, Host.Name, "pki/etcd/peer.key")));
        RequireReportedRefusedAndRepaired(("etcd/peer.crt", "CA"));
    }

    [LabTheory]
    [InlineData("etcd/ca.key", "the CA's key must not be on this host")]
    [InlineData("etcd/server.key.bak", "unexpected file")]
    public void An_unexpected_file_is_reported(string path, string finding)
    {
        using IDisposable fault = Inject($"cp {Pki}/etcd/server.key {Pki}/{path}");

        EtcdFileCheck wrong = Assert.Single(Run<EtcdFileCheck>(Check), c => !c.Passed);

        Assert.Equal((Host.Name, $"{Pki}/{path}", false), (wrong.Member.Name, wrong.Path, wrong.IsExpected));
        Assert.Contains(finding, string.Join('\n', wrong.Findings), StringComparison.Ordinal);
        Assert.Equal([false], Run<bool>($"{Check} -Quiet"));
    }

    [LabFact]
    public void With_ExcludeCaKey_a_CA_key_on_the_first_host_is_reported()
    {
        Session.Set("topology", Cluster.Topology with { CaKeyHost = EtcdTopology.NoCaKeyHost });
        EtcdFileCheck wrong = Assert.Single(Run<EtcdFileCheck>(Check), c => !c.Passed);
        Assert.Equal((Hosts[0].Name, $"{Pki}/etcd/ca.key"), (wrong.Member.Name, wrong.Path));
    }

    [LabFact]
    public void A_host_with_another_CA_is_refused_without_ReplaceCa_and_the_other_hosts_continue()
    {
        string foreign = File.ReadAllText(Path.Combine(ForeignStaging(), "pki/etcd/ca.crt"));
        using IDisposable fault = Inject("");
        Host.Write($"{Pki}/etcd/ca.crt", foreign);
        string before = Host.Fingerprint();

        Outcome refused = Outcome.Of(Run("$topology | Copy-EtcdMemberFiles -StagingPath $staging"));

        refused.RequireOneError("HostCaMismatch", Host.Name);
        Assert.Equal([Hosts[0].Name, Hosts[2].Name], refused.Members);
        Assert.Equal(before, Host.Fingerprint());

        IReadOnlyList<EtcdMemberFiles> forced =
            Run<EtcdMemberFiles>("$topology | Copy-EtcdMemberFiles -StagingPath $staging -Member infra1 -ReplaceCa");
        Assert.Equal(EtcdChange.Updated, Assert.Single(forced).Status);
        Assert.Equal([true], Run<bool>($"{Check} -Quiet"));
    }

    private void RequireReportedRefusedAndRepaired(params (string Path, string Pattern)[] faults)
    {
        string manifest = Host.Root("stat -c '%i %Y %s' /etc/kubernetes/manifests/etcd.yaml");
        EtcdFileCheck[] wrong = [.. Run<EtcdFileCheck>(Check).Where(c => !c.Passed)];
        Assert.All(wrong, w => Assert.Equal(Host.Name, w.Member.Name));
        Assert.All(faults, fault => Assert.Matches(
            fault.Pattern, string.Join('\n', Assert.Single(wrong, c => c.Path == $"{Pki}/{fault.Path}").Findings)));
        Assert.Equal([false], Run<bool>($"{Check} -Quiet"));

        Outcome refused = Outcome.Of(Run("$topology | Install-EtcdStaticPod -StagingPath $staging"));
        refused.RequireOneError("MemberFilesInvalid", Host.Name);
        Assert.All(faults, fault => Assert.Contains($"{Pki}/{fault.Path}", refused.Error.ToString(), StringComparison.Ordinal));
        Assert.Equal([Hosts[0].Name, Hosts[2].Name], refused.Members);
        Assert.Equal(manifest, Host.Root("stat -c '%i %Y %s' /etc/kubernetes/manifests/etcd.yaml"));

        IReadOnlyList<EtcdMemberFiles> fixedByInstall = Run<EtcdMemberFiles>("$topology | Copy-EtcdMemberFiles -StagingPath $staging");
        EtcdMemberFiles host = Assert.Single(fixedByInstall, m => m.Status != EtcdChange.Unchanged);
        Assert.Equal(Host.Name, host.Member.Name);
        Assert.All(
            faults, fault => Assert.Contains(host.Steps, s => s.Target == $"{Pki}/{fault.Path}" && s.Change != EtcdChange.Unchanged));
        Assert.Equal([true], Run<bool>($"{Check} -Quiet"));
        Assert.All(
            Run<EtcdStaticPod>("$topology | Install-EtcdStaticPod -StagingPath $staging"),
            p => Assert.Equal(EtcdChange.Unchanged, p.Status));
    }

    private string Staged(LabHost host, string name) => Path.Combine(Cluster.Staging, host.Name, "pki", name);

    // Certificates for the same topology from another CA.
    private string ForeignStaging()
    {
        string folder = Path.Combine(Cluster.Folder, "foreign-staging");
        Session.Set("foreign", folder);
        Run("$topology | New-EtcdCertificateSet -StagingPath $foreign").RequireNoErrors();
        return folder;
    }
}
