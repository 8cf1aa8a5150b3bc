namespace EtcdHa.Tests.Commands;

public sealed class GetEtcdMemberIdentityTests : CommandTest
{
    [Fact]
    public void The_staged_topology_gives_one_identity_per_member()
    {
        Run(Stage);
        EtcdMemberIdentity[] rows = All<EtcdMemberIdentity>("Get-EtcdMemberIdentity");
        Assert.Equal(["infra0", "infra1", "infra2"], rows.Select(r => r.Member.Name));
        Assert.Equal(["https://10.0.0.6:2379", "https://10.0.0.7:2379", "https://10.0.0.8:2379"], rows.Select(r => r.ClientUrl));
        Assert.Single(rows.Select(r => (r.ClusterId, r.StagingPath)).Distinct());
        Assert.Equal(3, rows.Select(r => r.MemberId).Distinct().Count());
        Assert.Equal(3, Run("Get-EtcdMemberIdentity | New-EtcdCertificateSet").Output.Count);
    }

    [Fact]
    public void The_cluster_ID_is_the_same_from_the_pipeline_the_file_and_the_staging_folder()
    {
        Run(Stage + $"$topology | Export-EtcdTopology ./etcd.yaml; $anew = {Topology}");
        string id = One<string>("(Get-EtcdMemberIdentity)[0].ClusterId");
        Assert.Equal(id, One<string>("($topology | Get-EtcdMemberIdentity)[0].ClusterId"));
        Assert.Equal(id, One<string>("($anew | Get-EtcdMemberIdentity)[0].ClusterId"));
        Assert.Equal(id, One<string>("(Get-EtcdMemberIdentity -Path ./*.yaml)[0].ClusterId"));
    }

    [Fact]
    public void Piped_member_results_count_as_one_cluster() =>
        Assert.Equal(3, Run(Stage + "$topology | New-EtcdCertificateSet | Get-EtcdMemberIdentity").Output.Count);

    [Fact]
    public void A_topology_without_a_token_yet_gives_a_warning_and_no_IDs()
    {
        Run($"{Topology} | Export-EtcdTopology ./etcd.yaml -NoSchema");
        Folder.Write(
            "etcd.yaml",
            string.Join('\n', File.ReadAllLines(Folder["etcd.yaml"]).Where(l => !l.Contains("Token", StringComparison.Ordinal))) + "\n");
        Engine.ScriptResult result = Run("Get-EtcdMemberIdentity -Path ./etcd.yaml");
        Assert.Contains("initial-cluster-token", Assert.Single(result.Warnings), StringComparison.Ordinal);
        Assert.All(result.As<EtcdMemberIdentity>(), row => Assert.Null(row.MemberId ?? row.ClusterId));
        Assert.Single(Folder.Tree());
    }

    [Fact]
    public void A_staging_folder_without_a_topology_is_refused() =>
        Assert.Contains(
            Folder["etcd-staging"],
            Refusal("Get-EtcdMemberIdentity", "StagingTopologyMissing", "GetEtcdMemberIdentity").ErrorDetails.Message,
            StringComparison.Ordinal);

    [Fact]
    public void A_missing_file_is_an_error_and_the_next_file_is_still_read()
    {
        Run(
            $"{Topology.Replace("ECDSA-P256", "ECDSA-P256 -InitialClusterToken t", StringComparison.Ordinal)} "
            + $"| Export-EtcdTopology ./etcd.yaml");
        Engine.ScriptResult result = Session.Invoke("Get-EtcdMemberIdentity -Path ./nothing.yaml, ./etcd.yaml");
        Assert.StartsWith("PathNotFound", Assert.Single(result.Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal(3, result.Output.Count);
    }
}
