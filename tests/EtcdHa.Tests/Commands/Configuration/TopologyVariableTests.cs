using System.Management.Automation;

namespace EtcdHa.Tests.Commands;

/// <summary>Changes a setting through a variable, and saves the variable.</summary>
public sealed class TopologyVariableTests : CommandTest
{
    private const string New = "New-EtcdTopology a=10.0.0.6 -KubernetesVersion v1.36.3 -InitialClusterToken one";

    public TopologyVariableTests() => Run($"{New} | Export-EtcdTopology ./etcd.yaml; $t = Import-EtcdTopology ./etcd.yaml");

    [Theory]
    [InlineData("ExtraArgs", "ExtraArgs", "@{ 'quota-backend-bytes' = 8GB }")]
    [InlineData("ExtraArgs", "ExtraArgs", "@('--enable-pprof', 'log-level=warn')")]
    [InlineData("ExtraEnvs", "ExtraEnvs", "@{ GOMAXPROCS = 2 }")]
    [InlineData("ServerCertSans", "ServerCertSans", "'etcd.example.com'")]
    [InlineData("EncryptionAlgorithm", "EncryptionAlgorithm", "'ECDSA-P256'")]
    [InlineData("CertificateValidityPeriod", "CertificateValidityPeriod", "'90d'")]
    [InlineData("CertificateValidityPeriod", "CertificateValidityPeriod", "90d")]
    [InlineData("HealthCheckTimeout", "HealthCheckTimeout", "'10m'")]
    [InlineData("Ssh", "Ssh", "@{ UserName = 'ubuntu'; Port = 2222 }")]
    [InlineData("ControlPlane", "ControlPlane", "@('ops@cp0:2222', @{ HostName = 'cp1' })")]
    [InlineData("Kubelet.Settings", "KubeletSettings", "@{ failCgroupV1 = $false }")]
    public void A_property_takes_the_same_value_as_the_parameter(string property, string parameter, string value)
    {
        Run($"$t.{property} = {value}; $t | Export-EtcdTopology ./assigned.yaml");

        Run($"{New} -{parameter} {value} | Export-EtcdTopology ./new.yaml");

        Assert.Equal(File.ReadAllText(Folder["new.yaml"]), File.ReadAllText(Folder["assigned.yaml"]));
        Assert.NotEqual(File.ReadAllText(Folder["etcd.yaml"]), File.ReadAllText(Folder["assigned.yaml"]));
    }

    [Theory]
    [InlineData("$t.ExtraArgs['quota-backend-bytes'] = 8GB", "log-level=warn;metrics=basic;quota-backend-bytes=8589934592")]
    [InlineData("$t.ExtraArgs['--log-level'] = 'debug'", "log-level=debug;metrics=basic")]
    [InlineData("$t.ExtraArgs['log-level'] = $null", "metrics=basic")]
    [InlineData("$all = $t.ExtraArgs; $all['metrics'] = $null; $all['log-level'] = 'info'", "log-level=info")]
    [InlineData("$t.ExtraArgs += @{ 'enable-pprof' = $true }", "log-level=warn;metrics=basic;enable-pprof=true")]
    public void One_flag_is_changed_by_its_name_and_the_others_stay(string change, string expected)
    {
        Run("$t.ExtraArgs = 'log-level=warn', 'metrics=basic'");

        Run(change);

        Assert.Equal(expected, string.Join(';', One<EtcdTopology>("$t").ExtraArgs));
    }

    [Fact]
    public void A_change_of_one_variable_reaches_no_other_topology()
    {
        Run("$t.Kubelet.CgroupDriver = 'cgroupfs'; $t.Members[0].Kubelet.CgroupDriver = 'cgroupfs'; $t.Ssh.User = 'ops'");

        EtcdTopology other = One<EtcdTopology>("Import-EtcdTopology ./etcd.yaml");

        Assert.Equal((null, null, null), (other.Kubelet.CgroupDriver, other.Members[0].Kubelet.CgroupDriver, other.Ssh.User));
    }

    [Fact]
    public void A_flag_is_read_by_its_name_or_by_its_position()
    {
        Run("$t.ExtraArgs = 'log-level=warn', 'metrics=basic'");

        Assert.Equal("basic|log-level=warn|2", One<string>("$t.ExtraArgs['metrics'], $t.ExtraArgs[0], $t.ExtraArgs.Count -join '|'"));
    }

    [Fact]
    public void A_member_takes_the_same_values_as_its_cmdlet()
    {
        Run("$t.Members += @{ Name = 'b'; Address = '10.0.0.7' }; $t.Members[1].ExtraEnvs['GOGC'] = 50; $t.Members[1].Ssh = 'ops@b'");

        EtcdMember member = One<EtcdTopology>("$t").Members[1];

        Assert.Equal(("10.0.0.7", "GOGC=50", "ops"), (member.Address, string.Join(';', member.ExtraEnvs), member.Ssh?.User));
    }

    [Theory]
    [InlineData("$t.CertificateValidityPeriod = 90", "no unit")]
    [InlineData("$t.Members += @{ Name = 'b' }", "Address")]
    public void An_invalid_value_is_refused_with_its_cause_and_changes_nothing(string change, string cause)
    {
        string message = One<string>($"try {{ {change} }} catch {{ $_.Exception.Message }}");

        Wording.Mentions(message, cause);
        Assert.Equal(One<EtcdTopology>("Import-EtcdTopology ./etcd.yaml"), One<EtcdTopology>("$t"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("Add-Content ./etcd.yaml '# a comment', 'clusterId: 1234567890abcdef'")]
    public void A_variable_is_saved_to_its_own_file_again_and_again_without_Force(string meanwhile)
    {
        Run($"{meanwhile}; $t.ExtraArgs = 'log-level=warn'; $t | Export-EtcdTopology ./etcd.yaml");
        Run("$t.ServerCertSans += 'etcd.example.com'; $t | Export-EtcdTopology ./etcd.yaml");

        EtcdTopology saved = One<EtcdTopology>("Import-EtcdTopology ./etcd.yaml");
        Assert.Equal(("warn", "etcd.example.com"), (saved.ExtraArgs.Single().Value, saved.ServerCertSans.Single()));
        Assert.Equal(meanwhile.Length > 0, saved.ClusterId is not null);
    }

    [Fact]
    public void A_variable_does_not_undo_a_setting_that_its_file_got_later()
    {
        Run("Add-Content ./etcd.yaml 'serverCertSANs: [etcd.example.com]'; $t.ExtraArgs += 'log-level=warn'");

        ErrorRecord error = Refusal("$t | Export-EtcdTopology ./etcd.yaml", "FileAlreadyExists", "ExportEtcdTopology");

        Wording.Mentions(error.ErrorDetails.RecommendedAction, "Import-EtcdTopology");
        Assert.Contains("etcd.example.com", File.ReadAllText(Folder["etcd.yaml"]), StringComparison.Ordinal);
    }
}
