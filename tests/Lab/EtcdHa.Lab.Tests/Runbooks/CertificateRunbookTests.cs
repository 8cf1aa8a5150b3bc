using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Runbooks;

public sealed class CertificateRunbookTests(OwnClusters clusters) : RunbookTest(clusters)
{
    private const string Client = "apiserver-etcd-client";

    private static readonly string[] Leaves = ["etcd/server", "etcd/peer", "etcd/healthcheck-client", Client];

    [LabFact]
    public void Renew_expiring_and_expired_certificates()
    {
        Install();
        string[] processes = [.. Members.Select(host => host.Processes())];
        ExpireIn(days: 7);
        using RunbookRun runbook = Open("renew-certificates.md");

        runbook.RunUntil("all certificates have expired");
        RequireRenewed();
        ExpireIn(days: -1);

        runbook.RunToEnd();
        RequireRenewed();
        Assert.Equal(processes, Members.Select(host => host.Processes()));
    }

    [LabFact]
    public void Rotate_the_CA()
    {
        const string Ca = Pki + "/etcd/ca.crt";
        Install();
        using IDisposable apiServer = StartApiServer();
        string oldCa = Members[0].Root("cat " + Ca);
        using RunbookRun runbook = Open("rotate-ca.md");

        runbook.RunUntil("the members trust both CAs");
        Assert.All(Members, host => Assert.Equal("2", host.Root("grep -c BEGIN " + Ca)));

        runbook.RunToEnd();
        string newCa = Assert.Single(Members.Append(ControlPlane).Select(host => host.Root("cat " + Ca)).Distinct());
        Assert.DoesNotContain(oldCa, newCa, StringComparison.Ordinal);
        RequireCluster(Members);
        RequireControlPlaneAccess();
        RequireApiServerUses(Members);
    }

    [LabFact]
    public void Use_a_company_CA()
    {
        const string Ca = Pki + "/etcd/ca.crt";
        using RunbookRun runbook = Open("company-ca.md");
        runbook.Section("Get a subordinate CA").RunToEnd();
        Succeed("sh ./request.sh 2>$null");
        Assert.True(File.Exists(Workstation.Folder + "/etcd-ca.csr"));

        var company = new CompanyPki(Workstation.Folder);
        Describe();
        runbook.Section("Install with the CA key").RunToEnd();
        Assert.Equal(company.Text("etcd-ca.crt").Trim(), company.Text("etcd-staging/pki/etcd/ca.crt").Trim());
        Directory.Delete(Workstation.Staging, recursive: true);

        runbook.Section("Install without the CA key").RunUntil("the requests are signed");
        company.SignRequests();
        runbook.RunToEnd();
        InstallDescribed();
        Assert.All(Members, host => Assert.Equal(company.Text("etcd-ca.crt").Trim(), host.Root("cat " + Ca)));

        company.IssueCa("next", hasNewKey: true);
        using IDisposable apiServer = StartApiServer();
        runbook.Section("Rotate to your own CA").RunToEnd();
        Assert.All(Members, host => Assert.Contains(company.Text("next.crt").Trim(), host.Root("cat " + Ca), StringComparison.Ordinal));
        RequireCluster(Members);
        RequireControlPlaneAccess();
    }

    [LabFact]
    public void Remove_the_root_of_the_company_from_a_running_cluster()
    {
        var company = new CompanyPki(Workstation.Folder);
        company.StageCa();
        Install();
        company.TrustRoot(Members.Append(ControlPlane));
        Succeed("Restart-EtcdMember ./etcd.yaml -Confirm:$false");
        using IDisposable apiServer = StartApiServer();
        Assert.Equal("Ok", Succeed("(Get-EtcdCluster ./etcd.yaml).State.ToString()").Text());

        // The laptop stands for a client that depends on the root.
        MemberData.LoseHost(Members[2]);
        Succeed("""
            Import-EtcdCertificateAuthority ./etcd-ca.crt ./etcd-ca.key -Topology ./etcd.yaml -ReplaceCa
            Import-EtcdCluster ./etcd.yaml -Refresh -Confirm:$false
            Repair-EtcdMember ./etcd.yaml -Member infra2 -Confirm:$false
            """);
        Assert.All(Members, host => Assert.True(company.CanLaptopWrite(host)));
        using RunbookRun runbook = Open("trusted-cas.md");

        runbook.RunUntil("the script has run on all hosts");
        foreach (LabHost host in Members.Append(ControlPlane))
        {
            host.Write("/run/trust-only.sh", company.Text("trust-only.sh"));
            host.Write("/run/wrong.crt", company.Text("root.crt"));
            host.Write("/run/etcd-ca.crt", company.Text("etcd-ca.crt"));
            host.Root($"cd /run; if sh trust-only.sh wrong.crt; then exit 1; fi; [ $(grep -c BEGIN {Pki}/etcd/ca.crt) = 2 ]");
            host.Root("cd /run; sh trust-only.sh etcd-ca.crt");
        }

        runbook.RunToEnd();
        Assert.All(Members, host => Assert.False(company.CanLaptopWrite(host)));
        Assert.Empty(Succeed("(Get-EtcdCluster ./etcd.yaml).Findings | Where-Object Id -Match 'CaTrusted|Stale'").Output);
        Assert.Empty(Succeed("Compare-EtcdCluster ./etcd.yaml").Output);
        RequireCluster(Members);
        RequireControlPlaneAccess();
    }

    [LabFact]
    public void Recover_from_a_break_in()
    {
        const string Ca = Pki + "/etcd/ca.crt";
        LabHost[] members = [Members[0], Members[1], Spare];
        Install();
        using IDisposable apiServer = StartApiServer();
        string oldCa = Members[0].Root("cat " + Ca);
        using RunbookRun runbook = Open("break-in.md");

        runbook.RunUntil("infra2 is disconnected");
        using (Faults.Unplugged(Members[2]))
        {
            AwaitLeader();
            runbook.RunToEnd();
        }

        Assert.All(members, host => Assert.DoesNotContain(oldCa, host.Root("cat " + Ca), StringComparison.Ordinal));
        RequireCluster(members);
        RequireApiServerUses(members);
    }

    [LabTheory]
    [InlineData("")]
    [InlineData("-ExcludeCaKey")]
    public void Keep_the_CA_key_and_the_sudo_password_in_a_vault(string parameters)
    {
        Install("-ImageTag 3.5.30-0 " + parameters);
        ExpireIn(days: 7);
        string[] secrets = [.. Secrets.OfKeys(Workstation.Staging + "/pki"), .. Secrets.OfPassword(LabEnvironment.OperatorPassword)];

        // The user operator needs a password for sudo.
        string topology = File.ReadAllText(Workstation.TopologyFile);
        File.WriteAllText(Workstation.TopologyFile, topology.Replace("ubuntu", "operator", StringComparison.Ordinal));
        RequireRenewalFails("SudoPasswordRequired");

        // The lab cannot install SecretManagement.
        Workstation.Session.Set("typedPassword", LabEnvironment.OperatorPassword);
        Succeed("""
            $vault = @{}
            function Set-Secret([string] $Name, [securestring] $SecureStringSecret) { $vault[$Name] = $SecureStringSecret.Copy() }
            function Get-Secret([string] $Name) { $vault[$Name].Copy() }
            function Read-Host { ConvertTo-SecureString $typedPassword -AsPlainText }
            """);
        using RunbookRun runbook = Open("secrets.md");

        string printed = runbook.RunUntil("the CA key is only in the vault");
        RequireRenewalFails("CaKeyMissing");

        printed += runbook.RunToEnd();
        RequireRenewed();
        Secrets.RequireAbsent("The output", printed, secrets);
        Assert.All(
            Directory.GetFiles(Workstation.Folder, "*", SearchOption.AllDirectories),
            file => Secrets.RequireAbsent(file, File.ReadAllText(file), secrets));

        void RequireRenewalFails(string errorId) => Assert.StartsWith(
            errorId + ",",
            Succeed("try { Update-EtcdCertificate ./etcd.yaml -ErrorAction Stop } catch { $_.FullyQualifiedErrorId }").Text(),
            StringComparison.Ordinal);
    }

    // Changes the dates of every leaf certificate: in the staging folder, on the members and on the control plane host.
    private void ExpireIn(int days)
    {
        DateTimeOffset end = DateTimeOffset.UtcNow.AddDays(days);
        foreach (LabHost host in Members)
        {
            foreach (string leaf in Leaves)
            {
                string staged = $"{Workstation.Staging}/{host.Name}/pki/{leaf}";
                string certificate = Reissued.By(Workstation.Staging, staged, end.AddDays(-365), end);
                File.WriteAllText(staged + ".crt", certificate);
                host.Write($"{Pki}/{leaf}.crt", certificate);
            }
        }

        foreach (string file in new[] { Client + ".crt", Client + ".key" })
        {
            ControlPlane.Write($"{Pki}/{file}", File.ReadAllText($"{Workstation.Staging}/infra0/pki/{file}"));
        }
    }

    private void RequireRenewed()
    {
        Assert.All(Members, host => host.Root(string.Join('\n', Leaves.Select(IsValidFor300Days))));
        ControlPlane.Root(IsValidFor300Days(Client));
        RequireCluster(Members);
        RequireControlPlaneAccess();

        static string IsValidFor300Days(string leaf) => $"openssl x509 -noout -checkend {300 * 86400} -in {Pki}/{leaf}.crt";
    }
}
