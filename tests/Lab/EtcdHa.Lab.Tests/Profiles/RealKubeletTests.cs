using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Profiles;

/// <summary>What <c>build.ps1 -Task Lab</c> needs from the lab on other machines.</summary>
[Collection<OwnCluster>]
public sealed class RealKubeletTests(OwnClusters clusters)
{
    // On cgroup v2, a cgroup with a process of its own passes no controller to its children, and a kubelet then exits.
    [LabFact]
    public void No_cgroup_above_a_host_has_a_process_even_after_a_reboot()
    {
        Assert.SkipUnless(LabEnvironment.Driver == "nspawn", "needs the nspawn driver");
        LabHost host = LabEnvironment.Hosts()[0];
        string root = File.ReadLines("/proc/mounts").Select(line => line.Split(' ')).First(mount => mount[2] == "cgroup2")[1];
        string lab = $"{root}/etcdha-lab-{LabEnvironment.Network}";
        RequireNoProcess();

        string firstStart = StartOfInit();
        host.Root("systemd-run --quiet --on-active=1 systemctl reboot");
        string start = LabClock.Poll(120, StartOfInit, time => time.Length > 0 && time != firstStart);

        Assert.NotEmpty(start);
        Assert.NotEqual(firstStart, start);
        RequireNoProcess();

        string StartOfInit() => host.WithNewLogins.TryRoot("cut -d' ' -f22 /proc/1/stat").Output;

        void RequireNoProcess()
        {
            string nspawn = Directory.EnumerateDirectories($"{lab}/{host.Name}", "supervisor", SearchOption.AllDirectories).Single();
            for (string cgroup = Path.GetDirectoryName(nspawn)!; cgroup != root; cgroup = Path.GetDirectoryName(cgroup)!)
            {
                Assert.Empty(File.ReadAllLines(cgroup + "/cgroup.procs"));
            }
        }
    }

    [LabFact]
    public void A_real_kubelet_that_starts_a_pod_is_kept_without_a_message()
    {
        using var lab = RealLab.Start();

        Assert.Equal("", TryRealKubelet());

        LabEnvironment.Hosts()[0].Root("command -v kubeadm; [ ! -e /etc/kubernetes/manifests/probe.yaml ]");
    }

    // The stand-in uses neither program. Without containerd the kubelet exits, and without runc it runs but starts no pod.
    [LabTheory]
    [InlineData("containerd")]
    [InlineData("runc")]
    public void If_the_real_kubelet_does_not_start_one_line_says_so_and_a_cluster_is_built_with_the_stand_in(string program)
    {
        using var lab = RealLab.Start();
        string seed = $"{LabEnvironment.Home}/machines/{LabEnvironment.Network}/{LabEnvironment.Hosts()[0].Name}/seed/usr";
        string folder = Directory.CreateDirectory(seed + (program == "runc" ? "/sbin" : "/bin")).FullName;
        File.CreateSymbolicLink($"{folder}/{program}", "/usr/bin/false");
        string output;
        try
        {
            output = TryRealKubelet();
        }
        finally
        {
            Directory.Delete(seed, recursive: true);
        }

        Assert.Matches(@"\AUsing the stand-in kubelet, because the real kubelet did not start.*\n\z", output);
        using var cluster = OperatorFolder.BuildByGuide(clusters.Reset());
    }

    private static string TryRealKubelet()
        => LocalProgram.Run(LabEnvironment.Command, ["try", "real"], null, TimeSpan.FromMinutes(10)).RequireSuccess().Output;
}
