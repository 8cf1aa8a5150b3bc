using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

public sealed class LoginShellTests(LabCluster cluster) : LabTest(cluster)
{
    private LabHost Host => Hosts[1];

    [LabFact]
    public void Output_from_shell_startup_files_does_not_break_any_step()
    {
        using (Host.Inject("""
            cp -a /home/ubuntu/.bashrc /run/lab-bashrc
            {
                echo 'echo "Welcome to infra1! path|file|root:root|600"; printf "no line end"; echo "a warning" >&2; cd /tmp'
                cat /run/lab-bashrc
            } > /home/ubuntu/.bashrc
            """, "cat /run/lab-bashrc > /home/ubuntu/.bashrc; touch -r /run/lab-bashrc /home/ubuntu/.bashrc; rm /run/lab-bashrc"))
        {
            Assert.Contains("Welcome", Host.Root("true"), StringComparison.Ordinal);
            RequireWorks();
        }
    }

    [LabFact]
    public void A_login_shell_that_is_not_POSIX_does_not_break_any_step()
    {
        // Outside single quotes, this shell accepts only plain words, which csh, fish and sh all read alike.
        using (Host.Inject("""
            cat > /usr/local/bin/oddsh <<'END'
            #!/bin/bash
            [ "$1" = -c ] || exit 64
            outside=$(sed "s/'[^']*'//g" <<< "$2")
            case $outside in *'$'* | *'`'* | *'<'* | *'>'* | *'&'* | *'|'* | *';'* | *'('*)
                echo "oddsh: syntax error: $2" >&2; exit 2 ;;
            esac
            echo 'odd shell at your service'
            exec /bin/bash -c "$2"
            END
            chmod 0755 /usr/local/bin/oddsh
            usermod -s /usr/local/bin/oddsh ubuntu
            """, "usermod -s /bin/bash ubuntu; rm /usr/local/bin/oddsh"))
        {
            RequireWorks();
        }
    }

    [LabTheory]
    [InlineData("077")]
    [InlineData("000")]
    public void The_umask_and_locale_of_the_user_do_not_affect_file_modes_or_results(string umask)
    {
        const string File = "/etc/kubernetes/pki/apiserver-etcd-client";
        using (Host.Inject($$"""
            cp -a /home/ubuntu/.bashrc /run/lab-bashrc
            {
                echo 'umask {{umask}}; export LANG=de_DE.UTF-8 LC_ALL=tr_TR.UTF-8 LANGUAGE=fr POSIXLY_CORRECT=1 IFS=/'
                cat /run/lab-bashrc
            } > /home/ubuntu/.bashrc
            rm {{File}}.crt {{File}}.key
            """, "cat /run/lab-bashrc > /home/ubuntu/.bashrc; touch -r /run/lab-bashrc /home/ubuntu/.bashrc; rm /run/lab-bashrc"))
        {
            Assert.Single(
                Run<EtcdMemberFiles>("$topology | Copy-EtcdMemberFiles -StagingPath $staging"), f => f.Status != EtcdChange.Unchanged);
            Assert.Equal("644 root:root\n600 root:root", Host.Root($"stat -c '%a %U:%G' {File}.crt {File}.key"));
            RequireWorks();
        }
    }

    private void RequireWorks()
    {
        Assert.All(Run<EtcdKubeletService>("$topology | Install-EtcdKubeletService"), r => Assert.Equal(EtcdChange.Unchanged, r.Status));
        Assert.All(
            Run<EtcdMemberFiles>("$topology | Copy-EtcdMemberFiles -StagingPath $staging"),
            r => Assert.Equal(EtcdChange.Unchanged, r.Status));
        Assert.All(
            Run<EtcdFileCheck>("$topology | Test-EtcdMemberFiles -StagingPath $staging"),
            r => Assert.True(r.Passed, string.Join(", ", r.Findings)));
        Assert.All(
            Run<EtcdStaticPod>("$topology | Install-EtcdStaticPod -StagingPath $staging"),
            r => Assert.Equal(EtcdChange.Unchanged, r.Status));
        Assert.Equal([true], Run<bool>("$topology | Test-EtcdClusterHealth -StagingPath $staging -Quiet -ThroughSsh"));
    }
}
