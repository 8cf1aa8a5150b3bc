using System.Globalization;
using System.Management.Automation;
using System.Security.Cryptography;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>An SSH or sudo failure is one error that names the host. That host is not changed, and the other hosts continue.</summary>
public sealed class RefusalTests(LabCluster cluster) : LabTest(cluster)
{
    private LabHost Host => Hosts[1];

    [LabFact]
    public void A_host_that_does_not_exist_is_refused_as_unreachable()
        => RequireRefused(new EtcdSshTarget("10.0.0.99", 22, "ubuntu"), "SshHostUnreachable");

    [LabFact]
    public void A_host_without_sshd_on_the_port_is_refused_as_unreachable()
        => RequireRefused(new EtcdSshTarget(Host.Address, 23, "ubuntu"), "SshHostUnreachable");

    [LabFact]
    public void A_host_that_does_not_answer_is_refused_with_a_connect_timeout()
    {
        using IDisposable dropped = Firewall.Drop($"ip daddr {Host.Address} tcp dport 22");
        RequireRefusedByAll(
            new EtcdSshTarget(Host.Address, 22, "ubuntu") { ConnectTimeout = TimeSpan.FromSeconds(2) }, "SshConnectTimeout");
    }

    [LabFact]
    public void A_host_that_rejects_the_SSH_key_is_an_authentication_error()
    {
        string key = Path.Combine(Cluster.Folder, "another-key");
        File.Delete(key);
        LocalProgram.Run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key], null, TimeSpan.FromSeconds(20)).RequireSuccess();
        RequireRefused(new EtcdSshTarget(Host.Address, 22, "ubuntu") { IdentityFile = [key] }, "SshAuthenticationFailed");
    }

    [LabFact]
    public void A_host_whose_key_is_unknown_is_refused()
        => RequireRefused(new EtcdSshTarget(Host.Address, 22, "ubuntu") { KnownHostsFile = [KnownHosts("none", "")] }, "SshHostKeyUnknown");

    [LabFact]
    public void A_host_whose_key_has_changed_is_refused()
    {
        string others = KnownLine(Hosts[2]);
        string file = KnownHosts("changed", $"{Host.Address} {others[(others.IndexOf(' ', StringComparison.Ordinal) + 1)..]}\n");
        string before = File.ReadAllText(file);
        foreach (EtcdHostKeyPolicy policy in new[] { EtcdHostKeyPolicy.Strict, EtcdHostKeyPolicy.AcceptNew })
        {
            RequireRefused(
                new EtcdSshTarget(Host.Address, 22, "ubuntu") { KnownHostsFile = [file], HostKeyPolicy = policy }, "SshHostKeyChanged");
        }

        ErrorRecord error = Outcome.Of(Run("$other | Copy-EtcdMemberFiles -StagingPath $staging")).Error;
        Assert.Contains(Fingerprint(Hosts[2]), error.ToString(), StringComparison.Ordinal);
        Assert.Contains(Fingerprint(Host), error.ToString(), StringComparison.Ordinal);
        Assert.Equal(before, File.ReadAllText(file));

        File.WriteAllText(file, KnownLine(Host) + "\n");
        Assert.Equal(3, Run<EtcdMemberFiles>("$other | Copy-EtcdMemberFiles -StagingPath $staging").Count);
    }

    [LabFact]
    public void A_host_whose_sudo_needs_a_password_is_refused_without_one()
        => RequireRefused(new EtcdSshTarget(Host.Address, 22, "operator"), "SudoPasswordRequired");

    [LabFact]
    public void A_host_with_a_pinned_key_needs_no_known_hosts_entry()
    {
        Use(new EtcdSshTarget(Host.Address, 22, "ubuntu")
        {
            KnownHostsFile = [KnownHosts("none", "")],
            HostKeyFingerprint = Fingerprint(Host),
        });
        Assert.Equal(3, Run<EtcdMemberFiles>("$other | Copy-EtcdMemberFiles -StagingPath $staging").Count);
    }

    // Sets $other to the cluster's topology, with another SSH target for infra1.
    private void Use(EtcdSshTarget target)
    {
        EtcdMember[] members = [.. Cluster.Topology.Members.Select(m => m.Name == Host.Name ? m with { Ssh = target } : m)];
        Session.Set("other", Cluster.Topology with { Members = members });
    }

    private void RequireRefused(EtcdSshTarget target, string id)
    {
        string[] before = [.. Hosts.Select(h => h.Fingerprint())];
        RequireRefusedByAll(target, id);
        Assert.Equal(before, Hosts.Select(h => h.Fingerprint()));
    }

    private void RequireRefusedByAll(EtcdSshTarget target, string id)
    {
        Use(target.ConnectTimeout is null ? target with { ConnectTimeout = TimeSpan.FromSeconds(10) } : target);
        foreach (string cmdlet in new[]
        {
            "Install-EtcdKubeletService",
            "Copy-EtcdMemberFiles -StagingPath $staging",
            "Test-EtcdMemberFiles -StagingPath $staging",
            "Install-EtcdStaticPod -StagingPath $staging",
        })
        {
            Outcome outcome = Outcome.Of(Run($"$other | {cmdlet}"));
            outcome.RequireOneError(id, Host.Name);
            Assert.Equal([Hosts[0].Name, Hosts[2].Name], outcome.Members);
            ForgiveFailedLogins(id);
        }

        Assert.Equal([false], Run("$other | Test-EtcdMemberFiles -StagingPath $staging -Quiet").As<bool>());
        ForgiveFailedLogins(id);
    }

    // After three failed logins, sshd blocks their source address for a while (PerSourcePenalties). A restart clears the penalty.
    private void ForgiveFailedLogins(string id)
    {
        if (id == "SshAuthenticationFailed")
        {
            Host.Root("systemctl restart ssh");
        }
    }

    private static string KnownLine(LabHost host)
        => File.ReadAllLines(LabEnvironment.KnownHosts).Single(l => l.StartsWith(host.Address + ",", StringComparison.Ordinal));

    // As ssh-keygen -l prints it.
    private static string Fingerprint(LabHost host)
        => "SHA256:" + Convert.ToBase64String(SHA256.HashData(Convert.FromBase64String(KnownLine(host).Split(' ')[2]))).TrimEnd('=');

    private string KnownHosts(string name, string content)
    {
        string file = Path.Combine(Cluster.Folder, string.Create(CultureInfo.InvariantCulture, $"known_hosts-{name}"));
        File.WriteAllText(file, content);
        return file;
    }
}
