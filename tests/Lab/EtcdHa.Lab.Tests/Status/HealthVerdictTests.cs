using EtcdHa.Lab.Tests.Lab;
using static EtcdHa.Lab.Tests.Lab.MemberData;

namespace EtcdHa.Lab.Tests;

[Collection<OwnCluster>]
public sealed class HealthVerdictTests(OwnClusters clusters)
{
    // A wait that runs to its end exceeds the limit of the script.
    private const string Wait = "Test-EtcdClusterHealth -Timeout 600";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    [LabFact]
    public void A_wait_that_cannot_succeed_ends_with_the_reason()
    {
        using var folder = OperatorFolder.Create(clusters.Reset());
        folder.Succeed("T | Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet | Copy-EtcdMemberFiles");

        folder.Succeed("T | Install-EtcdStaticPod -Member infra0");
        RequireEnd($"T | {Wait} -Member infra0", "1 of 3 members are installed", "TooFewMembersStarted");

        folder.Succeed("T | Install-EtcdStaticPod -Member infra1");
        RequireEnd($"T | {Wait}", "infra2: etcd is stopped or not installed");

        folder.Succeed($"T | Install-EtcdStaticPod -Member infra2; T | {Wait}");
        folder.Succeed("New-EtcdTopology other=10.0.0.9 | New-EtcdKubeadmConfig -StagingPath ./other | New-EtcdCertificateAuthority");
        RequireEnd($"T | {Wait} -CaPath ./other/pki/etcd/ca.crt", "certificate");

        Parallel.ForEach(Hosts.Skip(1), host => host.Root($"rm {Manifest}; while pgrep -x etcd; do sleep 0.1; done"));
        RequireEnd($"T | {Wait} -Member infra0", "infra1, infra2: etcd is stopped");

        void RequireEnd(string script, string reason, string id = "WaitCannotSucceed")
        {
            var error = Assert.Single(folder.Run(script, Limit).Errors);
            Assert.StartsWith(id + ",", error.FullyQualifiedErrorId, StringComparison.Ordinal);
            Assert.Contains(reason, error.Exception.Message, StringComparison.Ordinal);
        }
    }

    [LabFact]
    public void Members_that_each_run_a_cluster_of_their_own_fail_the_check()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        WhileStopped([Hosts[0]], $"""
            rm -rf /var/lib/etcd/member
            sed -i 's/state=existing/state=new/; s,initial-cluster=.*,initial-cluster=infra0=https://{Hosts[0].Address}:2380,' \
                /var/tmp/etcd.yaml
            """);
        Hosts[0].Settle();

        EtcdEndpointHealth[] rows = [.. folder.Run("T | Test-EtcdClusterHealth").As<EtcdEndpointHealth>()];

        Assert.Equal([false, false, false], rows.Select(row => row.Healthy));
        Assert.All(rows, row => Assert.Contains("different cluster IDs", row.Error, StringComparison.Ordinal));
    }

    [LabFact]
    public async Task Writes_compactions_and_a_member_that_catches_up_raise_no_alarm()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        Task writing = Task.WhenAll(Hosts.Take(2).Select(host => Task.Run(() => host.Ctl($$"""
            rm -f /run/enough
            (until [ -e /run/enough ]; do ctl put load 1 -w fields | sed -n 's/"Revision" : //p' | while read -r revision; do
                ctl compact $revision || :; done; done) > /dev/null 2>&1 &
            pki=/etc/kubernetes/pki/etcd
            until [ -e /run/enough ]; do
                curl -sZ --cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key -d '{"key":"YQ==","value":"YQ=="}' \
                    'https://{{host.Address}}:2379/v3/kv/put?[1-300]' > /dev/null || :
            done
            wait
            """))));
        List<EtcdEndpointHealth> rows = [];
        try
        {
            for (int round = 0; round < 2; round++)
            {
                WhileStopped([Hosts[2]], "sleep 3");
                rows.AddRange(
                    folder.Run("T | Test-EtcdClusterHealth -Wait; 1..10 | % { T | Test-EtcdClusterHealth }").As<EtcdEndpointHealth>());
            }
        }
        finally
        {
            Parallel.ForEach(Hosts, host => host.Root("touch /run/enough"));
            await writing;
        }

        Assert.Equal(66, rows.Count);
        Assert.True(rows[^1].RaftIndex > rows[0].RaftIndex + 500, "The writers were too slow.");
        Assert.DoesNotContain(rows, row => row.Error.Contains("differs", StringComparison.Ordinal));
    }
}
