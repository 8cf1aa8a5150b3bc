using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Real sudo with a password, as the user operator on infra1.</summary>
public sealed class SudoTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Check = "$other | Test-EtcdMemberFiles -StagingPath $staging";

    // sudo reads this file after the lab's own, so its rules take precedence.
    private const string Sudoers = "/etc/sudoers.d/zz-lab-test";

    private LabHost Host => Hosts[1];

    [LabFact]
    public void Every_step_works_with_a_sudo_that_asks_for_a_password()
    {
        Use(LabEnvironment.OperatorPassword);
        using var observer = new ProcessWatch(Host);
        Assert.All(Run<EtcdKubeletService>("$other | Install-EtcdKubeletService"), r => Assert.Equal(EtcdChange.Unchanged, r.Status));
        Assert.Equal(3, Run<EtcdMemberFiles>("$other | Copy-EtcdMemberFiles -StagingPath $staging").Count);
        Assert.All(Run<EtcdFileCheck>(Check), r => Assert.True(r.Passed, string.Join(", ", r.Findings)));
        Assert.All(
            Run<EtcdStaticPod>("$other | Install-EtcdStaticPod -StagingPath $staging"), r => Assert.Equal(EtcdChange.Unchanged, r.Status));
        Assert.Equal("operator:operator", Host.Root("stat -c %U:%G /home/operator/kubeadmcfg.yaml; rm /home/operator/kubeadmcfg.yaml"));

        // While all this ran, no process of the host showed the password, and no log has it.
        string seen = observer.Seen();
        Assert.Contains("sudo -k -S", seen, StringComparison.Ordinal);
        IEnumerable<string> secrets = Secrets.OfPassword(LabEnvironment.OperatorPassword);
        Secrets.RequireAbsent("a process", seen, secrets);
        Secrets.RequireAbsent(
            "a log", Host.Root("journalctl --no-pager -q -o cat; cat /var/log/auth.log /var/log/sudo* 2>/dev/null || :"), secrets);
    }

    [LabTheory]
    [InlineData("Defaults:operator timestamp_timeout=0")]
    [InlineData("Defaults:operator timestamp_timeout=60, timestamp_type=global")]
    [InlineData("operator ALL=(ALL:ALL) NOPASSWD: ALL")]
    [InlineData("Defaults:operator !use_pty")]
    [InlineData("Defaults:operator use_pty, lecture=always, log_output, passprompt=\"who? \", passprompt_override")]
    [InlineData("Defaults:operator env_reset, !env_keep")]
    [InlineData("Defaults:operator badpass_message=\"no\", passwd_tries=1")]
    [InlineData("Defaults:operator pwfeedback, insults")]
    public void A_sudo_password_works_with_every_sudoers_prompt_setting(string sudoers)
    {
        using IDisposable fault = Inject(sudoers);
        Use(LabEnvironment.OperatorPassword);
        Assert.All(
            Run<EtcdFileCheck>($"{Check} -Member {Host.Name}").Where(c => !c.Path.EndsWith("kubeadmcfg.yaml", StringComparison.Ordinal)),
            r => Assert.True(r.Passed, string.Join(", ", r.Findings)));
    }

    [LabTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_sudo_IO_log_contains_no_key_that_is_written_or_read(bool asksForPassword)
    {
        const string key = "/etc/kubernetes/pki/etcd/healthcheck-client.key";
        using IDisposable written = Host.Inject($"rm {key}", "rm -rf /var/log/sudo-io");
        using IDisposable readHere = Hosts[0].Inject($"mv {key} /run/lab-key", $"mv /run/lab-key {key}");
        using IDisposable fault = Inject("Defaults log_input, log_output, use_pty");
        if (asksForPassword)
        {
            Use(LabEnvironment.OperatorPassword);
        }
        else
        {
            Session.Set("other", Cluster.Topology);
        }

        Assert.Contains(
            Run<EtcdMemberFiles>($"$other | Copy-EtcdMemberFiles -StagingPath $staging -Member {Host.Name}"), f => f.Changed > 0);
        DirectoryInfo none = Directory.CreateTempSubdirectory("etcdha-lab-");
        Session.Set("none", none.FullName);
        Assert.Equal(
            3, Run<EtcdQuorum>("($other | Get-EtcdCluster -StagingPath $none -ThroughSsh -Timeout 30).Quorum").Single().Members.Count);
        none.Delete(recursive: true);

        string recorded = Host.Root("find /var/log/sudo-io -type f -exec zcat -f {} +");
        Assert.Contains("/proc/$2/fd/3", recorded, StringComparison.Ordinal);
        Secrets.RequireAbsent("sudo's log", recorded, Secrets.OfKeys(Cluster.Staging));
    }

    [LabTheory]
    [InlineData("Defaults:operator requiretty", "SudoTerminalRequired")]
    [InlineData("operator ALL=(ALL:ALL) /usr/bin/true", "SudoNotAllowed", true)]
    [InlineData("", "SudoNotAllowed", true)]
    public void Each_sudo_refusal_has_its_own_error_and_changes_nothing(string sudoers, string id, bool isOnlyRule = false)
    {
        using IDisposable fault = Inject(sudoers, isOnlyRule);
        RequireRefused(LabEnvironment.OperatorPassword, id);
    }

    [LabTheory]
    [InlineData("")]
    [InlineData("Defaults:operator insults")]
    [InlineData("Defaults:operator badpass_message=\"no\", passwd_tries=9")]
    public void A_wrong_password_counts_once_against_the_account(string sudoers)
    {
        // pam_faillock locks an account after several failures, and counts an unanswered prompt as a failure.
        using IDisposable locks = Host.Inject("""
            cp /etc/pam.d/sudo /run/lab-pam-sudo
            cat > /etc/pam.d/sudo <<'END'
            auth required pam_faillock.so preauth
            auth sufficient pam_unix.so
            auth [default=die] pam_faillock.so authfail
            account required pam_faillock.so
            account required pam_unix.so
            session required pam_unix.so
            END
            """, "faillock --user operator --reset; cp /run/lab-pam-sudo /etc/pam.d/sudo");
        using IDisposable fault = Inject(sudoers);
        using var observer = new ProcessWatch(Host);
        RequireRefused("wrong-s3cret", "SudoPasswordIncorrect");

        // One command, one attempt.
        Assert.Equal("1", Host.Root("faillock --user operator | grep -c sudo"));
        Secrets.RequireAbsent("a process", observer.Seen(), Secrets.OfPassword("wrong-s3cret"));
        Secrets.RequireAbsent("a log", Host.Root("journalctl --no-pager -q -o cat"), Secrets.OfPassword("wrong-s3cret"));
    }

    [LabFact]
    public void An_account_that_PAM_rejects_is_an_error_and_nothing_is_changed()
    {
        using IDisposable fault = Host.Inject(
            "cp /etc/pam.d/sudo /run/lab-pam-sudo; "
                + "sed -i '1i account [success=ignore default=die] pam_succeed_if.so quiet user != operator' /etc/pam.d/sudo",
            "cp /run/lab-pam-sudo /etc/pam.d/sudo");
        RequireRefused(LabEnvironment.OperatorPassword, "SudoAccountRejected");
    }

    private void RequireRefused(string password, string id)
    {
        string before = Host.Fingerprint();
        Use(password);
        Outcome outcome = Outcome.Of(Run("$other | Copy-EtcdMemberFiles -StagingPath $staging"));
        outcome.RequireOneError(id, Host.Name);
        Assert.Equal([Hosts[0].Name, Hosts[2].Name], outcome.Members);
        Secrets.RequireAbsent("the error", outcome.Error.ToString() + outcome.Error.Exception, Secrets.OfPassword(password));
        Assert.Equal(before, Host.Fingerprint());
    }

    private void Use(string password)
    {
        EtcdSshTarget target = new(Host.Address, 22, "operator") { SudoPassword = LabEnvironment.Secure(password) };
        EtcdMember[] members = [.. Cluster.Topology.Members.Select(m => m.Name == Host.Name ? m with { Ssh = target } : m)];
        Session.Set("other", Cluster.Topology with { Members = members });
    }

    private IDisposable Inject(string sudoers, bool isOnlyRule = false) => Host.Inject(
        $"printf '%s\\n' '{sudoers}' > {Sudoers}; chmod 0440 {Sudoers}; "
            + $"{(isOnlyRule ? "sed -i 's/^operator/#operator/' /etc/sudoers.d/etcdha-lab; " : "")}visudo -cq",
        $"rm -f {Sudoers}; sed -i 's/^#operator/operator/' /etc/sudoers.d/etcdha-lab");
}
