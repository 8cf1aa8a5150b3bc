using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

public sealed class StagingRemovalTests(LabCluster cluster) : LabTest(cluster)
{
    [LabFact]
    public void No_private_key_stays_on_the_workstation_and_the_hosts_can_still_be_checked()
    {
        string copy = Path.Combine(Cluster.Folder, "staging-to-remove");
        WorkstationFiles.Copy(Cluster.Staging, copy);
        Session.Set("copy", copy);

        string[] removed = [.. Run<string>("Remove-EtcdStaging $copy -Confirm:$false -PassThru").Order(StringComparer.Ordinal)];

        Assert.Equal(
            Directory.EnumerateFiles(Cluster.Staging, "*.key", SearchOption.AllDirectories)
                .Select(f => Path.Combine(copy, Path.GetRelativePath(Cluster.Staging, f))).Order(StringComparer.Ordinal),
            removed);
        Assert.Equal(13, removed.Length);
        Assert.DoesNotContain(
            Directory.EnumerateFiles(copy, "*", SearchOption.AllDirectories),
            f => File.ReadAllText(f).Contains("PRIVATE KEY", StringComparison.Ordinal));
        Assert.Equal([true], Run<bool>("$topology | Test-EtcdMemberFiles -StagingPath $copy -Quiet"));
    }

    [LabFact]
    public void The_CA_key_stays_if_the_host_that_should_have_it_has_lost_it()
    {
        const string Key = "/etc/kubernetes/pki/etcd/ca.key";
        string copy = Path.Combine(Cluster.Folder, "staging-with-the-last-key");
        WorkstationFiles.Copy(Cluster.Staging, copy);
        Session.Set("copy", copy);
        LabHost holder = LabEnvironment.Hosts()[0];
        holder.Root($"mv {Key} /root/ca.key");
        try
        {
            Assert.Equal(12, Run<string>("Remove-EtcdStaging $copy -Confirm:$false -PassThru").Count);
        }
        finally
        {
            holder.Root($"mv /root/ca.key {Key}");
        }

        Assert.Equal([copy + "/pki/etcd/ca.key"], Directory.GetFiles(copy, "*.key", SearchOption.AllDirectories));
    }
}
