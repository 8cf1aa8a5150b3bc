using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Test-EtcdHost on the hosts of a running cluster.</summary>
public sealed class BuiltHostPreflightTests(LabCluster cluster) : LabTest(cluster)
{
    private LabHost Host => Hosts[1];

    [LabFact]
    public void A_running_cluster_passes_preflight_and_nothing_is_changed()
    {
        string[] files = [.. Hosts.Select(h => h.Fingerprint())];
        string[] processes = [.. Hosts.Select(h => h.Processes())];

        EtcdHostCheck[] rows = Check();

        Assert.DoesNotContain(rows, r => r.Severity >= EtcdCheckSeverity.Warning);
        Assert.Equal(9, rows.Count(r => r is { Check: EtcdHostCheckKind.Port, Severity: EtcdCheckSeverity.Passed, Value: not null }));
        Assert.Equal(12, rows.Count(r => r is { Check: EtcdHostCheckKind.Reachability, Severity: EtcdCheckSeverity.Passed }));
        Assert.All(rows.Where(r => r.Check == EtcdHostCheckKind.DataDirectory), r => Assert.Equal(EtcdDataOwner.ThisMember, r.Value));
        Assert.All(rows.Where(r => r.Check == EtcdHostCheckKind.Certificates), r => Assert.IsType<DateTimeOffset>(r.Value));
        Assert.All(rows.Where(r => r.Check == EtcdHostCheckKind.Manifest), r => Assert.Equal("exists and matches the topology", r.Finding));
        Assert.Equal(processes, Hosts.Select(h => h.Processes()));
        Assert.Equal(WithoutDirectoryTimes(files), WithoutDirectoryTimes([.. Hosts.Select(h => h.Fingerprint())]));
        RequireHealthy();
    }

    [LabFact]
    public void A_changed_cgroup_driver_of_the_runtime_is_an_error()
    {
        using IDisposable flipped = Host.Inject("/usr/lib/etcdha-lab/era default containerd cgroupfs", "/usr/lib/etcdha-lab/era default");
        EtcdHostCheck error = Assert.Single(Check(), r => r.Severity == EtcdCheckSeverity.Error);
        Assert.Equal((Host.Name, EtcdHostCheckKind.CgroupDriver, "CgroupDriverMismatch"), (error.Member.Name, error.Check, error.ErrorId));
        Assert.Matches("kubelet.* systemd.* Containerd.* cgroupfs", error.Finding);
    }

    [LabFact]
    public void A_configured_kubelet_that_is_not_running_is_an_error()
    {
        using IDisposable stopped = Host.Inject("systemctl stop kubelet", "systemctl start kubelet");
        EtcdHostCheck error = Assert.Single(Check(), r => r.Severity == EtcdCheckSeverity.Error);
        Assert.Equal((Host.Name, EtcdHostCheckKind.Kubelet), (error.Member.Name, error.Check));
    }

    [LabFact]
    public void The_CA_of_another_cluster_on_a_host_is_an_error()
    {
        const string Path = "/etc/kubernetes/pki/etcd/ca.crt";
        using IDisposable other = Host.Inject($"cp -p {Path} /root/ca.crt.kept", $"mv /root/ca.crt.kept {Path}");
        Host.Write(
            Path,
            Run<string>(
                "$null = $topology | New-EtcdCertificateAuthority -StagingPath $staging/../other-ca; "
                + "[IO.File]::ReadAllText(\"$staging/../other-ca/pki/etcd/ca.crt\")").Single());

        EtcdHostCheck[] wrong = [.. Check().Where(r => r.Severity >= EtcdCheckSeverity.Warning)];

        Assert.All(wrong, r => Assert.Equal((Host.Name, EtcdHostCheckKind.Certificates), (r.Member.Name, r.Check)));
        Assert.Contains(
            wrong, r => r.Severity == EtcdCheckSeverity.Error && r.Finding == "differs from the CA in the staging folder: etcd/ca.crt");
    }

    // A probe file that is created and deleted changes the time of its directory. etcd itself writes to none of these paths.
    private static string[] WithoutDirectoryTimes(IEnumerable<string> fingerprints)
        => [.. fingerprints.SelectMany(f => f.Split('\n'))
            .Select(l => l.Split(' '))
            .Select(f => f is [_, "d", ..] ? string.Join(' ', f[..4]) : string.Join(' ', f))];

    private EtcdHostCheck[] Check()
        => [.. Run<EtcdHostCheck>("$topology | Test-EtcdHost -Detailed -StagingPath $staging -SkipDiskLatency")];
}
