using System.Management.Automation;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Renews the certificates of a running cluster. Each test leaves certificates that match the topology.</summary>
public sealed class UpdateCertificateTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Update = "$topology | Update-EtcdCertificate -StagingPath $staging";
    private const string OnHost = "/etc/kubernetes/pki/";

    private static readonly string[] Leaves = ["etcd/server", "etcd/peer", "etcd/healthcheck-client", "apiserver-etcd-client"];

    [LabFact]
    public async Task All_certificates_are_renewed_with_a_new_key_algorithm_and_SAN_and_no_write_fails()
    {
        string[] processes = Processes();
        string own = Run<string>("$topology.EncryptionAlgorithm.ToString()").Single();
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        Renew("");
        Renew("-EncryptionAlgorithm RSA-2048");
        Assert.All(Hosts, host => Assert.Contains("rsaEncryption", Shown(host, 2379), StringComparison.Ordinal));
        Renew($"-EncryptionAlgorithm {own} -AddSan etcd.example.com");
        Assert.All(Hosts, host => Assert.Contains("DNS:etcd.example.com", Shown(host, 2379), StringComparison.Ordinal));
        Assert.All(Hosts, host => Assert.Contains("etcd.example.com", host.Root("cat ~ubuntu/kubeadmcfg.yaml"), StringComparison.Ordinal));
        Renew($"-EncryptionAlgorithm {own}");

        WatchReport seen = observer.Seen();
        TestContext.Current.TestOutputHelper?.WriteLine(seen.ToString());
        Assert.True(seen is { MinHealthy: 3, FailedWrites: 0 }, seen.ToString());
        Assert.Equal(processes, Processes());
        Assert.Equal([true], Run<bool>("$topology | Compare-EtcdCluster -StagingPath $staging -Quiet"));
    }

    [LabFact]
    public void When_all_certificates_have_expired_they_are_renewed_over_SSH_without_a_restart()
    {
        string[] processes = Processes();
        foreach (LabHost host in Hosts)
        {
            foreach (string leaf in Leaves)
            {
                Expire(host, leaf);
            }
        }

        Assert.Equal([false], Run<bool>("$topology | Test-EtcdClusterHealth -StagingPath $staging -Quiet"));
        EtcdCertificateRenewal[] rows = [.. Run<EtcdCertificateRenewal>(Update + " -Within 1d")];

        Assert.Equal(12, rows.Length);
        Assert.All(rows, row => Assert.True(row.OldNotAfter < DateTimeOffset.UtcNow));
        RequireHealthy();
        Assert.Equal(processes, Processes());
    }

    [LabFact]
    public void A_member_with_an_expired_peer_certificate_is_not_restarted_until_it_is_renewed()
    {
        Expire(Hosts[1], "etcd/peer");
        Assert.Equal([true], Run<bool>("$topology | Test-EtcdClusterHealth -StagingPath $staging -Quiet"));

        Outcome refused = Outcome.Of(Run($"$topology | Restart-EtcdMember -StagingPath $staging -Member {Hosts[1].Name} -Confirm:$false"));
        refused.RequireOneError("PeerCertificateExpired", Hosts[1].Name);

        Assert.Equal("etcd/peer", Assert.Single(Run<EtcdCertificateRenewal>(Update + " -Within 1d")).Name);
        RequireHealthy();
    }

    // The etcd container does not see a new mount over the folder, so it keeps reading the old files.
    [LabFact]
    public void A_member_that_still_presents_its_old_certificate_stops_the_renewal()
    {
        string[] others = Others();
        using (Hosts[0].Inject(
            "cp -a /etc/kubernetes/pki /run/other-pki && mount --bind /run/other-pki /etc/kubernetes/pki",
            "umount /etc/kubernetes/pki; rm -rf /run/other-pki"))
        {
            ScriptResult result = Run(Update);
            Assert.Equal(
                ["CertificateNotReloaded", "MemberSkipped", "MemberSkipped"], result.ErrorIds);
            Assert.Empty(result.As<EtcdCertificateRenewal>());
        }

        Assert.Equal(others, Others());
        Renew("");

        string[] Others() => [.. Hosts.Skip(1).Select(h => h.Sha256(OnHost + "etcd/server.crt"))];
    }

    [LabFact]
    public void A_new_key_beside_the_old_certificate_is_detected_and_the_certificate_is_reissued()
    {
        string[] processes = Processes();
        Hosts[1].Root($"openssl ecparam -name prime256v1 -genkey -noout -out {OnHost}etcd/peer.key");

        EtcdCertificateRenewal row = Assert.Single(Run<EtcdCertificateRenewal>(Update + " -Within 30d"));

        Assert.Equal((Hosts[1].Name, "etcd/peer", row.SerialNumber), (row.Member.Name, row.Name, row.ServedSerialNumber));
        Assert.Equal(processes, Processes());
        RequireHealthy();
    }

    [LabFact]
    public void A_renewal_is_refused_if_the_peer_source_address_of_a_host_is_not_in_its_SANs()
    {
        string before = Hosts[1].Sha256(OnHost + "etcd/peer.crt");
        using (Hosts[1].Inject(
            $"ip address add 10.9.0.9/32 dev lo && ip route add {Hosts[0].Address}/32 dev $(ip -o route get {Hosts[0].Address} "
                + $"| sed 's/.* dev \\([^ ]*\\).*/\\1/') src 10.9.0.9",
            $"ip route del {Hosts[0].Address}/32 || :; ip address del 10.9.0.9/32 dev lo || :"))
        {
            Outcome refused = Outcome.Of(Run(Update));
            Assert.StartsWith("PeerSourceAddressNotInSan,", refused.Error.FullyQualifiedErrorId, StringComparison.Ordinal);
            Assert.Contains("10.9.0.9", refused.Error.ErrorDetails.RecommendedAction, StringComparison.Ordinal);
        }

        Assert.Equal(before, Hosts[1].Sha256(OnHost + "etcd/peer.crt"));
        RequireHealthy();
    }

    [LabFact]
    public void A_signed_peer_certificate_without_client_usage_is_refused_until_it_is_signed_again()
    {
        string member = $" -Member {Hosts[0].Name}";
        string signed = Directory.CreateDirectory(Path.Combine(Cluster.Folder, "signed")).FullName;
        string take = $"$topology | Import-EtcdCertificate -StagingPath $staging -Path '{signed}/*.crt' -Force";
        string key = Path.Combine(Cluster.Staging, "pki/etcd/ca.key");
        string elsewhere = Path.Combine(Cluster.Folder, "ca.key");
        File.WriteAllText(Path.Combine(signed, "one.ext"), "extendedKeyUsage=serverAuth\n");
        File.Move(key, elsewhere);
        try
        {
            Run<EtcdCertificateRequest>("$topology | New-EtcdCertificateRequest -StagingPath $staging" + member);
            EtcdCertificateRequest[] requests = [.. Run<EtcdCertificateRequest>(Update + member)];
            Assert.Equal(4, requests.Length);
            foreach (EtcdCertificateRequest request in requests)
            {
                Sign(request, request.Name == "etcd/peer" ? $"-extfile '{signed}/one.ext'" : "");
            }

            ErrorRecord refused = Assert.Single(Run(take).Errors);
            Assert.StartsWith("CertificateRejected,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
            Assert.Contains("etcd-peer.crt", refused.ToString(), StringComparison.Ordinal);
            Assert.Contains("client", refused.ToString(), StringComparison.Ordinal);
            Sign(requests.First(request => request.Name == "etcd/peer"), "");
            Run(take).RequireNoErrors();
            Assert.Equal(4, Run<EtcdCertificateRenewal>(Update + member).Count);
        }
        finally
        {
            File.Move(elsewhere, key);
            foreach (string file in Directory.GetFiles(Cluster.Staging, "*.csr", SearchOption.AllDirectories))
            {
                File.Delete(file);
            }
        }

        RequireHealthy();

        void Sign(EtcdCertificateRequest request, string more)
            => LocalProgram.Run(
                "sh",
                [
                    "-c",
                    $"openssl x509 -req -in '{request.Path}' -CA '{Cluster.Staging}/pki/etcd/ca.crt' -CAkey '{elsewhere}' "
                        + $"-days 365 -copy_extensions copy {more}"
                        + $" -out '{signed}/{request.Name.Replace('/', '-')}.crt'",
                ],
                null,
                TimeSpan.FromSeconds(20)).RequireSuccess();
    }

    [LabFact]
    public void The_API_server_certificate_is_renewed_and_checked_against_every_member_from_its_host()
    {
        using var staged = StagedTopologyFile.WithControlPlane(Cluster.Staging, Hosts[2]);
        ScriptResult result = Run(Update + $" -Member {Hosts[2].Name} -Name apiserver-etcd-client").RequireNoErrors();

        object[] rows = [.. result.As<object>()];
        EtcdCertificateRenewal[] renewed = [.. rows.OfType<EtcdCertificateRenewal>()];
        Assert.Equal(2, renewed.Length);
        Assert.Equal((renewed[0].OldSerialNumber, renewed[0].SerialNumber), (renewed[1].OldSerialNumber, renewed[1].SerialNumber));
        EtcdEndpointHealth[] answers = [.. rows.OfType<EtcdEndpointHealth>()];
        Assert.Equal(Hosts.Count, answers.Length);
        Assert.All(answers, row => Assert.Equal((true, $"ubuntu@{Hosts[2].Address}"), (row.Healthy, row.From)));
    }

    private void Expire(LabHost host, string leaf)
    {
        string staged = Path.Combine(Cluster.Staging, host.Name, "pki", leaf);
        string expired = Reissued.By(Cluster.Staging, staged, DateTimeOffset.UtcNow.AddDays(-30), DateTimeOffset.UtcNow.AddDays(-1));
        File.WriteAllText(staged + ".crt", expired);
        host.Write(OnHost + leaf + ".crt", expired);
    }

    private void Renew(string how)
    {
        EtcdCertificateRenewal[] rows = [.. Run<EtcdCertificateRenewal>($"{Update} {how}")];
        Assert.Equal(12, rows.Length);
        foreach (LabHost host in Hosts)
        {
            foreach ((int port, string name) in ((int, string)[])[(2379, "etcd/server"), (2380, "etcd/peer")])
            {
                EtcdCertificateRenewal row = Assert.Single(rows, r => r.Member.Name == host.Name && r.Name == name);
                string shown = Shown(host, port);
                Assert.Contains(Serial(row.SerialNumber), shown, StringComparison.OrdinalIgnoreCase);
                Assert.DoesNotContain(Serial(row.OldSerialNumber!), shown, StringComparison.OrdinalIgnoreCase);
                Assert.Contains("Verify return code: 0 (ok)", shown, StringComparison.Ordinal);
            }
        }
    }

    // OpenSSL omits the leading zero byte that marks a serial number as positive.
    private static string Serial(string number)
        => "serial=" + (number.StartsWith("00", StringComparison.Ordinal) ? number[2..] : number) + "\n";

    // The handshake and certificate that OpenSSL sees on a port.
    private string Shown(LabHost host, int port)
    {
        string connect =
            $"openssl s_client -connect {host.Address}:{port} -CAfile '{Cluster.Staging}/pki/etcd/ca.crt' "
            + $"-verify_ip {host.Address} < /dev/null 2>&1";
        return LocalProgram.Run(
            "sh",
            ["-c", $"seen=$({connect}); printf '%s\\n' \"$seen\"; printf '%s\\n' \"$seen\" | openssl x509 -noout -serial -text"],
            null,
            TimeSpan.FromSeconds(20)).Output;
    }

    private string[] Processes() => [.. Hosts.Select(h => h.Processes())];
}
