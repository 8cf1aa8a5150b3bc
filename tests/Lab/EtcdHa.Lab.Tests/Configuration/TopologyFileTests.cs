using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>The operator's file gets the cluster's identity, and the printed commands name that file.</summary>
[Collection<OwnCluster>]
public sealed class TopologyFileTests(OwnClusters clusters)
{
    [LabFact]
    public void The_file_of_an_exported_variable_gets_the_identity_that_most_hosts_have()
    {
        using var folder = OperatorFolder.Create(clusters.Reset());
        folder.Succeed("""
            $t = T; $t.Path = $null; Remove-Item ./etcd.yaml
            $t | Export-EtcdTopology ./etcd.yaml
            $t | Install-EtcdCluster -SkipPreflight
            """);
        string[] identity = IdentityIn(folder.TopologyFile);
        Assert.Equal(2, identity.Length);

        RemoveIdentity(folder.TopologyFile);
        folder.Succeed("Install-EtcdCluster ./etcd.yaml -WhatIf");
        Assert.Empty(IdentityIn(folder.TopologyFile));
        folder.Succeed("Install-EtcdCluster ./etcd.yaml");
        Assert.Equal(identity, IdentityIn(folder.TopologyFile));

        RemoveIdentity(folder.TopologyFile);
        RemoveIdentity(folder.Staging + "/topology.yaml");
        folder.Run("$t = T; 1, 2 | ForEach-Object { $t.Members[$_].Ssh = \"127.0.0.1:$_\" }; $t | Start-EtcdMember -Member infra0");
        Assert.Empty(IdentityIn(folder.TopologyFile));
        folder.Succeed("Register-EtcdBackupSchedule ./etcd.yaml");
        Assert.Equal(identity, IdentityIn(folder.TopologyFile));
    }

    [LabFact]
    public void The_printed_download_of_a_missing_CA_key_names_the_file_and_keeps_its_edits()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        File.Delete(folder.Staging + "/pki/etcd/ca.key");
        File.AppendAllText(folder.TopologyFile, "serverCertSANs: [etcd.example.com]\n");
        string edited = File.ReadAllText(folder.TopologyFile);

        string command = CompanyPki.CommandsOf(folder.Run("New-EtcdCertificateSet ./etcd.yaml -Reissue").Errors[0])[0];
        folder.Succeed(command);

        Assert.Equal($"Import-EtcdCluster '{folder.TopologyFile}' -IncludeCaKey", command);
        Assert.Equal(edited, File.ReadAllText(folder.TopologyFile));
        folder.Succeed("New-EtcdCertificateSet ./etcd.yaml -Reissue");
    }

    private static string[] IdentityIn(string file) => [.. File.ReadAllLines(file).Where(IsIdentity)];

    private static void RemoveIdentity(string file) => File.WriteAllLines(file, File.ReadAllLines(file).Where(line => !IsIdentity(line)));

    private static bool IsIdentity(string line) => line.Split(':')[0] is "clusterId" or "clusterUid";
}
