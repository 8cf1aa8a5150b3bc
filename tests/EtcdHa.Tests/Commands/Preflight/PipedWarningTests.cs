using EtcdHa.Commands;

namespace EtcdHa.Tests.Commands;

/// <summary>The warnings among the results of Test-EtcdHost, which the next cmdlet consumes.</summary>
public sealed class PipedWarningTests : CommandTest
{
    private const string Finding = "the registry is unreachable";

    private readonly EtcdHostCheck[] _checks;

    public PipedWarningTests()
    {
        EtcdTopology topology = One<EtcdTopology>("New-EtcdTopology a=192.0.2.6, b=192.0.2.7, c=192.0.2.8 -KubernetesVersion v1.36.3");
        _checks = [.. topology.Members.Select(member => new EtcdHostCheck
        {
            Topology = topology,
            Member = member,
            StagingPath = One<string>("Join-Path $PWD.Path etcd-staging"),
            HostName = "ubuntu@" + member.Name,
            Check = EtcdHostCheckKind.Image,
            Severity = member.Name == "c" ? EtcdCheckSeverity.Information : EtcdCheckSeverity.Warning,
            Finding = Finding,
            Remedy = "Run Install-EtcdImage.",
        })];
        Session.Runspace.SessionStateProxy.SetVariable("checks", _checks);
    }

    [Theory]
    [InlineData("$checks | New-EtcdKubeadmConfig | New-EtcdCertificateSet")]
    [InlineData("New-EtcdKubeadmConfig $checks")]
    public void The_cmdlet_that_consumes_the_results_shows_each_warning_once(string script)
    {
        string warning = Assert.Single(Run(script).Warnings);

        Wording.Mentions(warning, "ubuntu@a, ubuntu@b:", Finding, "Install-EtcdImage");
    }

    [Theory]
    [InlineData("ubuntu@a, ubuntu@b: Image: " + Finding + ". Run Install-EtcdImage.", true)]
    [InlineData("ubuntu@b: in other words, " + Finding, true)]
    [InlineData("ubuntu@a: DiskLatency /var/lib/etcd: 31 ms", true)]
    [InlineData("ubuntu@a, ubuntu@c: Image: " + Finding, false)]
    [InlineData("ubuntu@a: Image: another problem", false)]
    [InlineData(Finding, false)]
    public void A_later_cmdlet_of_the_pipeline_repeats_no_problem_and_hides_no_other(string later, bool isRepeated)
    {
        EtcdHostCheck slowDisk =
            _checks[0] with { Check = EtcdHostCheckKind.DiskLatency, Finding = "25 ms", Value = TimeSpan.FromMilliseconds(25) };
        using (PipedHostWarnings first = new())
        {
            first.Add([.. _checks, slowDisk]);
            using PipedHostWarnings second = new();

            Assert.Equal(isRepeated, second.IsRepeatedBy(later));
        }

        using PipedHostWarnings ofNextPipeline = new();
        Assert.False(ofNextPipeline.IsRepeatedBy(later));
    }

    [Fact]
    public void A_warning_can_stop_the_pipeline_before_its_first_change()
    {
        Session.Invoke("try { $checks | New-EtcdKubeadmConfig -WarningAction Stop } catch { }");

        Assert.False(Directory.Exists(_checks[0].StagingPath));
    }
}
