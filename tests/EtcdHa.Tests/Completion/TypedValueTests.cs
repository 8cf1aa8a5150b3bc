using System.Globalization;
using System.Management.Automation;
using EtcdHa.Completion;
using EtcdHa.Tests.Commands;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Completion;

/// <summary>Numbers without quotes, whose suffix PowerShell takes for a type, and dates in the operator's culture.</summary>
public sealed class TypedValueTests() : CommandTest(typeof(TestParameterCommand))
{
    private const string New = "New-EtcdTopology infra0=10.0.0.6 -KubernetesVersion v1.33.13";

    [Theory]
    [InlineData("7d", "7d")]
    [InlineData("7D", "7d")]
    [InlineData("1.5d", "1.5d")]
    [InlineData("-7d", "-7d")]
    [InlineData("10s", "10s")]
    [InlineData("-10s", "-10s")]
    [InlineData("500us", "500us")]
    [InlineData("1y", "1y")]
    [InlineData("'10ms'", "10ms")]
    [InlineData("5l", "5")]
    [InlineData("5u", "5")]
    [InlineData("5ul", "5")]
    [InlineData("5uy", "5")]
    [InlineData("5n", "5")]
    [InlineData("2KB", "2048")]
    [InlineData("8GB", "8589934592")]
    [InlineData("1.5GB", "1610612736")]
    [InlineData("-1MB", "-1048576")]
    [InlineData("1.5PB", "1688849860263936")]
    [InlineData("0.5", "0.5")]
    public void A_value_in_a_hashtable_keeps_its_unit(string typed, string expected)
    {
        string[] values = All<string>($$"""
            (New-EtcdMember infra0 10.0.0.6 -ExtraArgs @{ 'log-level' = {{typed}} }).ExtraArgs.Value
            ({{New}} -ExtraArgs ([pscustomobject] @{ Name = 'log-level'; Value = {{typed}} })).ExtraArgs.Value
            ({{New}} -ExtraEnvs @{ A = {{typed}} }).ExtraEnvs.Value
            ({{New}} -ExtraEnvs @{ Name = 'A'; Value = {{typed}} }).ExtraEnvs.Value
            ({{New}} -ExtraEnvs @{ Name = 'A'; Value = {{typed}} }, @{ B = {{typed}} }).ExtraEnvs.Value
            """);

        Assert.Equal(Enumerable.Repeat(expected, 6), values);
    }

    [Theory]
    [InlineData("-ExtraArgs @{ 'grpc-keepalive-timeout' = 0.5s }")]
    [InlineData("-KubeletSettings @{ syncFrequency = 0.5s }")]
    public void A_fraction_that_PowerShell_has_rounded_to_zero_is_refused(string argument)
        => Wording.Mentions(Assert.Single(Session.Invoke($"{New} {argument}").Errors), "quotes");

    [Fact]
    public void Days_and_seconds_without_quotes_give_the_same_warning_as_with_quotes()
    {
        ScriptResult result = Run(New + " -ExtraArgs @{ 'auto-compaction-retention' = 7d; 'grpc-keepalive-timeout' = 10s }");

        Assert.Equal(
            ["auto-compaction-retention=7d", "grpc-keepalive-timeout=10s"],
            result.As<EtcdTopology>().Single().ExtraArgs.Select(argument => argument.ToString()).Order());
        Assert.Single(result.Warnings, warning => warning.Contains("auto-compaction-retention=7d", StringComparison.Ordinal));
    }

    [Fact]
    public void A_kubelet_setting_with_a_unit_is_text_and_any_other_number_stays_a_number() => Assert.Equal(
        """{"maxPods":20,"syncFrequency":"10s","x":{"age":["7d"],"size":1688849860263936}}""",
        One<EtcdTopology>(New + " -KubeletSettings @{ syncFrequency = 10s; maxPods = 20; x = @{ age = @(7d); size = 1.5PB } }")
            .Kubelet.Settings);

    [Fact]
    public void A_hashtable_of_parameters_keeps_its_units()
    {
        EtcdTopology topology = One<EtcdTopology>(
            "New-EtcdTopology @{ Name = 1d; Address = '10.0.0.6'; SshPort = [ushort] 2222 } "
            + "-Ssh @{ ConnectTimeout = 10s; CommandTimeout = 1d }");

        Assert.Equal(("1d", 2222), (topology.Members[0].Name, topology.Members[0].Ssh!.Port));
        Assert.Equal((TimeSpan.FromSeconds(10), TimeSpan.FromDays(1)), (topology.Ssh.ConnectTimeout, topology.Ssh.CommandTimeout));
    }

    [Theory]
    [InlineData("30d", "30.00:00:00")]
    [InlineData("30D", "30.00:00:00")]
    [InlineData("1.5d", "1.12:00:00")]
    [InlineData("-2d", "-2.00:00:00")]
    [InlineData("10s", "00:00:10")]
    [InlineData("10S", "00:00:10")]
    [InlineData("500us", "00:00:00.0005")]
    public void A_duration_has_its_unit_as_an_argument_in_a_variable_and_in_a_splatted_hashtable(string typed, string expected)
    {
        ScriptResult result = Run($$"""
            Test-Parameter -Duration {{typed}}
            $duration = {{typed}}; Test-Parameter -Duration $duration
            $all = @{ Duration = {{typed}} }; Test-Parameter @all
            """);

        Assert.Equal(Enumerable.Repeat(TimeSpan.Parse(expected, null), 3), result.As<object>().OfType<TimeSpan>());
    }

    [Theory]
    [InlineData("1y")]
    [InlineData("(1y)")]
    [InlineData("1M")]
    [InlineData("1KB")]
    [InlineData("'.'")]
    public void A_timeout_with_an_unknown_unit_is_not_read_as_seconds(string typed) => Wording.Mentions(
        Assert.Single(Session.Invoke($"New-EtcdSshTarget infra0 -ConnectTimeout {typed}").Errors), "is not a duration");

    [Theory]
    [InlineData("de-DE", "07.01.2027 10:30")]
    [InlineData("de-DE", "7. Januar 2027 10:30")]
    [InlineData("de-DE", "2027-01-07 10:30")]
    [InlineData("en-GB", "07/01/2027 10:30")]
    [InlineData("nl-NL", "7-1-2027 10:30")]
    [InlineData("en-US", "1/7/2027 10:30 AM")]
    [InlineData("ja-JP", "2027/01/07 10:30")]
    [InlineData("th-TH", "7/1/2570 10:30")]
    [InlineData("th-TH", "2027-01-07 10:30")]
    [InlineData("ar-SA", "2027-01-07T10:30")]
    [InlineData("", "01/07/2027 10:30")]
    public void A_date_is_read_in_the_current_culture_or_in_ISO_format(string culture, string typed)
        => Assert.Equal(new DateTime(2027, 1, 7, 10, 30, 0), Since(culture, typed).DateTime);

    [Theory]
    [InlineData("de-DE", "13.12.2026")]
    [InlineData("de-DE", "13/12/2026")]
    [InlineData("en-US", "December 13, 2026")]
    public void A_date_needs_no_time(string culture, string typed)
        => Assert.Equal(new DateTime(2026, 12, 13), Since(culture, typed).DateTime);

    // "$(Get-Date)" has the month first in every culture.
    [Theory]
    [InlineData("de-DE", "01/07/2027 10:30:00")]
    [InlineData("en-US", "07.01.2027 10:30")]
    [InlineData("en-US", "13.12.2026 10:30")]
    [InlineData("de-DE", "yesterday")]
    public void A_date_in_the_form_of_another_culture_is_refused(string culture, string typed) => Wording.Mentions(
        Assert.Throws<ArgumentTransformationMetadataException>(() => Since(culture, typed)).Message, typed, culture, "yyyy-MM-dd");

    [Theory]
    [InlineData("1.5h", 1.5)]
    [InlineData("-2d", 48)]
    [InlineData("1d12h", 36)]
    [InlineData("1.02:00:00", 26)]
    public void An_age_is_not_taken_for_a_date(string typed, double hours)
    {
        DateTimeOffset earliest = DateTimeOffset.UtcNow.AddHours(-hours);

        Assert.InRange(Since("de-DE", typed), earliest, DateTimeOffset.UtcNow.AddHours(-hours));
    }

    private static DateTimeOffset Since(string culture, string typed)
    {
        CultureInfo before = CultureInfo.CurrentCulture;
        CultureInfo.CurrentCulture = CultureInfo.GetCultureInfo(culture);
        try
        {
            return (DateTimeOffset)new TimeOrAgeAttribute().Transform(null!, typed)!;
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }
}
