using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Renewals of one member that fail or are interrupted.</summary>
public sealed class RenewalRollbackTests(LabCluster cluster) : StopTest(cluster)
{
    private const string Update = "$topology | Update-EtcdCertificate -StagingPath $staging";
    private const string Files = "find /etc/kubernetes/pki -type f -printf '%p %m %u ' -exec sha256sum {} ';' | sort";
    private const string WaitForEmptyKey = "while [ -s /etc/kubernetes/pki/etcd/server.key ]; do sleep 0.1; done";

    // With an empty server key, etcd fails every handshake on its client port.
    private const string EmptyKey = ": > \"$3\"";

    [LabFact]
    public void A_member_that_does_not_serve_its_new_certificate_gets_the_old_certificates_and_keys_back()
    {
        string before = Hosts[0].Root(Files);
        using (BeforePlacingServerKey(EmptyKey))
        {
            ScriptResult result = Run(Update + " -HealthTimeout 5");

            Assert.Equal(["RenewalVerificationFailed", "MemberSkipped", "MemberSkipped"], result.ErrorIds);
            Assert.Contains("put back, and the member serves them", result.Errors[0].ToString(), StringComparison.Ordinal);
        }

        Assert.Equal(before, Hosts[0].Root(Files));
        RequireHealthy();
        RenewAgain();
    }

    [LabFact]
    public void A_stop_during_the_verification_puts_the_old_certificates_and_keys_back()
    {
        string before = Hosts[0].Root(Files);
        using (BeforePlacingServerKey(EmptyKey))
        {
            Stop(Update + " -HealthTimeout 300", () => Hosts[0].Root(WaitForEmptyKey + "; sleep 3"));
        }

        Assert.Equal(before, Hosts[0].Root(Files));
        RequireNoKeptKeys();
        RenewAgain();
    }

    [LabFact]
    public void A_failed_copy_leaves_no_copy_of_the_old_keys()
    {
        using (BeforePlacingServerKey("exit 1"))
        {
            Assert.NotEmpty(Run(Update).Errors);
        }

        RequireNoKeptKeys();
        RenewAgain();
    }

    [LabFact]
    public void After_a_kill_during_the_verification_the_next_renewal_repairs_the_member_and_deletes_the_old_keys()
    {
        using (BeforePlacingServerKey(EmptyKey))
        using (OperatorFolder other = OperatorFolder.Import(Path.Combine(Cluster.Folder, "killed")))
        {
            other.RunAndKill("T | Update-EtcdCertificate -HealthTimeout 300", Hosts[0], "[ ! -s /etc/kubernetes/pki/etcd/server.key ]");
            other.Succeed("T | Unlock-EtcdHost");
        }

        RenewAgain();
    }

    private IDisposable BeforePlacingServerKey(string command) => Hosts[0].Inject(
        $"""
        cat > /usr/local/bin/mv <<'END'
        #!/bin/sh
        case "$*" in */.etcdha.*/etcd/server.key) {command} ;; esac
        exec /usr/bin/mv "$@"
        END
        chmod 755 /usr/local/bin/mv
        """,
        "rm -f /usr/local/bin/mv");

    private void RenewAgain()
    {
        Assert.Equal(4, Run<EtcdCertificateRenewal>($"{Update} -Member {Hosts[0].Name}").Count);
        RequireHealthy();
        RequireNoKeptKeys();
    }

    private void RequireNoKeptKeys() => Assert.Empty(Hosts[0].Root("find /run/etcdha* -name server.key"));
}
