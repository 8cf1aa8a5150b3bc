using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Test-EtcdHost with unreachable hosts. The lab tests cover the checks on real hosts.</summary>
public sealed class TestEtcdHostTests : CommandTest
{
    // Nothing listens on ports 7 to 9, so connections are refused at once.
    private const string Unreachable =
        "$topology = 0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"192.0.2.$($_ + 6)\" -SshTarget \"ubuntu@127.0.0.1:$($_ + 7)\" } "
        + "| New-EtcdTopology;";

    [Fact]
    public void Each_unreachable_host_is_a_result_with_a_reason_and_a_remedy()
    {
        ScriptResult result = Session.Invoke(Unreachable + "$topology | Test-EtcdHost");

        Assert.Equal(["TestFailed"], result.ErrorIds);
        EtcdHostCheck[] rows = [.. result.Output.Select(o => (EtcdHostCheck)o.BaseObject)];
        Assert.Equal(["infra0", "infra1", "infra2"], rows.Select(r => r.Member.Name));
        Assert.All(rows, r => Assert.True(
            r is { Check: EtcdHostCheckKind.Ssh, Severity: EtcdCheckSeverity.Error, ErrorId.Length: > 0, Remedy.Length: > 0 }, r.Finding));
        Assert.All(rows, r => Assert.Contains("127.0.0.1", r.HostName, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("| Out-Null", true)]
    [InlineData("-ErrorAction Stop", true)]
    public void The_error_repeats_the_findings_only_if_the_results_may_not_be_shown(string rest, bool repeats)
    {
        string message = One<string>(
            $"{Unreachable} try {{ $null = $topology | Test-EtcdHost -ErrorVariable failed 2>$null {rest} }} "
            + "catch { $failed = $_ }; \"$failed\"");

        Assert.Contains("infra2", message, StringComparison.Ordinal);
        Assert.Equal(repeats, message.Contains("127.0.0.1", StringComparison.Ordinal));
    }

    [Fact]
    public void Quiet_gives_one_Boolean_for_all_clusters()
        => Assert.Equal(
            [false],
            Run(
                Unreachable
                + "$other = New-EtcdMember other 192.0.2.9 -SshTarget 'ubuntu@127.0.0.1:9' | New-EtcdTopology; "
                + "$topology, $other | Test-EtcdHost -Quiet").As<bool>());

    [Fact]
    public void Results_can_be_filtered_by_comparing_their_severity()
        => Assert.Equal(
            ["infra1"],
            Run(
                Unreachable
                + "$topology | Test-EtcdHost -Member infra1 -ErrorAction Ignore | Where-Object { $_.Severity -ge 'Warning' } "
                + "| ForEach-Object { $_.Member.Name }")
                .Output.Select(o => o.ToString()));
}
