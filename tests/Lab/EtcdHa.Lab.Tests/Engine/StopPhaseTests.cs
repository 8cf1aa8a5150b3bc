using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>
/// Presses Ctrl+C at each stage of the work on a host. The prompt must return, the remote processes must exit (also those of root), and no
/// final path may hold a partial file. A wrapper on the host sleeps to hold each stage open.
/// </summary>
public sealed class StopPhaseTests(LabCluster cluster) : StopTest(cluster)
{
    private const string Copy = "$topology | Copy-EtcdMemberFiles -StagingPath $staging";

    [LabFact]
    public void Ctrl_C_returns_while_sshd_authenticates_the_login()
    {
        // Restart sshd, because a reload returns before sshd listens again.
        using IDisposable slow = Host.Inject("""
            printf '#!/bin/sh\nexec sleep 647\n' > /usr/local/bin/lab-keys; chmod 0755 /usr/local/bin/lab-keys
            printf '%s\n' 'AuthorizedKeysCommand /usr/local/bin/lab-keys' 'AuthorizedKeysCommandUser root' \
                'Match User operator' 'AuthorizedKeysFile none' > /etc/ssh/sshd_config.d/zz-lab-test.conf
            systemctl restart ssh
            """,
            "rm -f /etc/ssh/sshd_config.d/zz-lab-test.conf /usr/local/bin/lab-keys; systemctl restart ssh; pkill -f '^sleep 647' || :");
        Use(new EtcdSshTarget(Host.Address, 22, "operator"));
        Stop("$other | Test-EtcdMemberFiles -StagingPath $staging", () => Wait("sleep 647"));
    }

    [LabFact]
    public void Ctrl_C_returns_and_stops_sudo_while_sudo_checks_a_password()
    {
        using IDisposable slow = Host.Inject("""
            cp /etc/pam.d/sudo /run/lab-pam-sudo
            printf '#!/bin/sh\nexec sleep 653\n' > /usr/local/bin/lab-auth; chmod 0755 /usr/local/bin/lab-auth
            sed -i '1i auth required pam_exec.so quiet /usr/local/bin/lab-auth' /etc/pam.d/sudo
            """, "cp /run/lab-pam-sudo /etc/pam.d/sudo; rm -f /usr/local/bin/lab-auth; pkill -f '^sleep 653' || :");
        Use(new EtcdSshTarget(Host.Address, 22, "operator") { SudoPassword = LabEnvironment.Secure(LabEnvironment.OperatorPassword) });
        Stop("$other | Test-EtcdMemberFiles -StagingPath $staging", () => Wait("sleep 653"));
        RequireGone("^sudo -k -S");
    }

    [LabTheory]
    [InlineData("ubuntu")]
    [InlineData("operator")]
    public void Ctrl_C_returns_while_a_host_is_being_inspected(string user)
    {
        using IDisposable slow = Slow("systemctl", "*", 661);
        Use(user == "ubuntu"
            ? new EtcdSshTarget(Host.Address, 22, user)
            : new EtcdSshTarget(Host.Address, 22, user) { SudoPassword = LabEnvironment.Secure(LabEnvironment.OperatorPassword) });
        Stop("$other | Install-EtcdKubeletService", () => Wait("sleep 661"));

        // A password that has not been accepted yet is not tried again, even to kill a process. The sudo command exits by itself.
        if (user == "ubuntu")
        {
            RequireGone("^sleep 661");
        }
    }

    [LabTheory]
    [InlineData("ubuntu")]
    [InlineData("operator")]
    public void Ctrl_C_before_the_rename_keeps_the_old_file_and_leaves_no_temporary_file_or_lock(string user)
    {
        using IDisposable damaged = Damage();
        using IDisposable slow = Slow("sync", "*.etcdha.*", 667);
        Use(new EtcdSshTarget(Host.Address, 22, user) { SudoPassword = LabEnvironment.Secure(LabEnvironment.OperatorPassword) });
        Stop(Copy.Replace("$topology", "$other", StringComparison.Ordinal), () => Wait("sleep 667"));
        RequireGone("^sleep 667");
        Assert.Equal("damaged", Host.Root("cat /etc/kubernetes/pki/etcd/server.crt"));
        RequireNoTemporaryFile();
        RequireUnlocked();
    }

    [LabFact]
    public void A_stopped_run_is_not_recorded_as_completed_on_the_idle_hosts()
    {
        using IDisposable damaged = Damage();
        using IDisposable slow = Slow("sync", "*.etcdha.*", 669);

        Stop("$topology | Install-EtcdCluster -SkipPreflight -Confirm:$false -StagingPath $staging", () => Wait("sleep 669"));

        RequireGone("^sleep 669");
        RequireUnlocked();
        EtcdRunJournal run = Run<EtcdRunJournal>("$topology | Get-EtcdRunJournal -Member infra0 -StagingPath $staging")
            .SelectMany(r => r.Journals).First(r => r.Member is not null);
        Assert.Equal("Install-EtcdCluster", run.Command);
        Assert.NotEqual(EtcdRunState.Completed, run.State);
    }

    [LabFact]
    public void Ctrl_C_during_a_stalled_upload_keeps_the_old_file_and_leaves_no_temporary_file()
    {
        using IDisposable damaged = Damage();
        using IDisposable slow = Slow("sync", "*.etcdha.*", 671);

        // Use another user than the test does, because the test's own connection must stay usable.
        const string Sshd = "-f '^sshd.*operator@notty'";
        Use(new EtcdSshTarget(Host.Address, 22, "operator") { SudoPassword = LabEnvironment.Secure(LabEnvironment.OperatorPassword) });
        using (new InjectedFault(() => Host.Root($"pkill -CONT {Sshd} || :")))
        {
            Stop(Copy.Replace("$topology", "$other", StringComparison.Ordinal), () =>
            {
                Wait("sleep 671");
                Host.Root($"pkill -STOP {Sshd}");
            });
        }
        Assert.Equal("damaged", Host.Root("cat /etc/kubernetes/pki/etcd/server.crt"));
        Host.Root("pkill -f '^sleep 671' || :");
        RequireNoTemporaryFile();
    }

    [LabFact]
    public void Ctrl_C_between_two_renames_still_completes_all_renames()
    {
        using IDisposable crt = Damage();
        using IDisposable key = Damage("server.key");
        using IDisposable slow = Slow("mv", "*/etcd/server.*", 4);
        Stop(Copy, () => Wait("sleep 4$"));

        // Each rename sleeps, so wait for the temporary directory to disappear before checking that no sleep is left.
        RequireNoTemporaryFile();
        RequireGone("^sleep 4$");
        slow.Dispose();
        Assert.All(
            Run<EtcdFileCheck>($"$topology | Test-EtcdMemberFiles -StagingPath $staging -Member {Host.Name}"),
            r => Assert.True(r.Passed, string.Join(", ", r.Findings)));
    }

    private void RequireNoTemporaryFile()
    {
        Eventually(() => Host.Root("find /etc/kubernetes /etc/systemd /home -name '.etcdha*'").Length == 0, "a stage is left");
    }

    private void RequireUnlocked()
        => Eventually(() => Hosts.All(host => host.Root("cat /run/etcdha/lock 2>/dev/null || :").Length == 0), "a lock is left");

    private void RequireGone(string pattern) =>
        Eventually(
            () => Host.TryRoot($"pgrep -f '{pattern}'").Output.Length == 0,
            pattern + " goes on",
            () => Host.TryRoot("ps -eo pid,ppid,stat,etimes,args --forest").Output);

    private void Wait(string process) => Host.Root($"until pgrep -f '^{process}' > /dev/null; do sleep 0.05; done");

    private static void Eventually(Func<bool> condition, string otherwise, Func<string>? details = null)
        => Assert.True(LabClock.Poll(60, condition, holds => holds), otherwise + "\n" + details?.Invoke());

    private IDisposable Damage(string file = "server.crt") => Host.Inject(
        $"cp -p /etc/kubernetes/pki/etcd/{file} /run/lab-{file}; printf damaged > /etc/kubernetes/pki/etcd/{file}",
        $"cat /run/lab-{file} > /etc/kubernetes/pki/etcd/{file}; rm -f /run/lab-{file}");

    // Wraps a program on the host, so that it sleeps first if its arguments match.
    private IDisposable Slow(string program, string arguments, int seconds) => Faults.WrappedProgram(
        Host, program, $"case $* in {arguments}) sleep {seconds} ;; esac", $"pkill -f '^sleep {seconds}' || :");
}
