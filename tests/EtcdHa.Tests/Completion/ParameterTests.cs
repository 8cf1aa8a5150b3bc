using System.Management.Automation;
using EtcdHa.Completion;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Completion;

/// <summary>A cmdlet with the parameters under test.</summary>
[Cmdlet(VerbsDiagnostic.Test, "Parameter")]
public sealed class TestParameterCommand : PSCmdlet
{
    [Parameter]
    [KeyAlgorithmTransformation]
    public EtcdKeyAlgorithm KeyAlgorithm { get; set; }

    [Parameter]
    [DurationTransformation]
    public TimeSpan Duration { get; set; }

    [Parameter]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    public string KubernetesVersion { get; set; } = "";

    protected override void ProcessRecord()
    {
        WriteObject(KeyAlgorithm);
        WriteObject(Duration);
    }
}

public sealed class ParameterTests : IDisposable
{
    private readonly PowerShellSession _session = new(import: true, typeof(TestParameterCommand));

    public void Dispose() => _session.Dispose();

    [Theory]
    [InlineData("RSA-2048", EtcdKeyAlgorithm.Rsa2048)]
    [InlineData("rsa-4096", EtcdKeyAlgorithm.Rsa4096)]
    [InlineData("ECDSA-P384", EtcdKeyAlgorithm.EcdsaP384)]
    [InlineData("EcdsaP256", EtcdKeyAlgorithm.EcdsaP256)]
    public void A_key_algorithm_is_accepted_by_its_kubeadm_name_or_its_enum_name(string text, EtcdKeyAlgorithm expected) =>
        Assert.Equal(expected, _session.Invoke($"Test-Parameter -KeyAlgorithm '{text}'").RequireNoErrors().Output[0].BaseObject);

    [Fact]
    public void An_invalid_key_algorithm_is_refused_and_the_error_lists_the_valid_names() =>
        Assert.Contains("ECDSA-P256", Refusal("Test-Parameter -KeyAlgorithm DSA"));

    [Theory]
    [InlineData("8760h", "365.00:00:00")]
    [InlineData("10s", "00:00:10")]
    [InlineData("1h30m", "01:30:00")]
    [InlineData("00:00:10", "00:00:10")]
    [InlineData("365.00:00:00", "365.00:00:00")]
    [InlineData("365d", "365.00:00:00")]
    [InlineData("1d12h", "1.12:00:00")]
    public void A_duration_is_accepted_in_kubeadm_format_and_in_TimeSpan_format(string text, string expected) =>
        Assert.All(
            new[] { text, $"'{text}'", $"([TimeSpan] '{expected}')" },
            argument => Assert.Equal(
                TimeSpan.Parse(expected, null),
                _session.Invoke($"Test-Parameter -Duration {argument}").RequireNoErrors().Output[1].BaseObject));

    [Theory]
    [InlineData("30")]
    [InlineData("'30'")]
    [InlineData("1.5")]
    [InlineData("(365)")]
    [InlineData("([long] 10)")]
    public void A_duration_without_a_unit_is_refused_because_PowerShell_would_count_ticks(string argument) =>
        Wording.Approve(Refusal($"Test-Parameter -Duration {argument}"));

    [Theory]
    [InlineData("99999999d")]
    [InlineData("99999999999d")]
    [InlineData("10675199d24h")]
    public void A_duration_that_is_too_long_is_refused_and_the_error_quotes_it(string text) =>
        Assert.Contains($"'{text}' is too long", Refusal($"Test-Parameter -Duration {text}"), StringComparison.Ordinal);

    [Fact]
    public void Kubernetes_versions_complete_newest_first()
    {
        string[] all = Complete("Test-Parameter -KubernetesVersion ");
        Assert.True(all.Length > 3);
        Assert.All(all, version => Assert.Matches(@"^v1\.\d+\.\d+$", version));
        Assert.Equal(all.OrderByDescending(version => Version.Parse(version[1..])), all);
        Assert.Equal(all.Where(v => v.StartsWith("v1.34", StringComparison.Ordinal)), Complete("Test-Parameter -KubernetesVersion 1.34"));
    }

    private string Refusal(string script) => Assert.Single(_session.Invoke(script).Errors).Exception.Message;

    private string[] Complete(string line)
    {
        using var shell = PowerShell.Create(_session.Runspace);
        return [.. CommandCompletion.CompleteInput(line, line.Length, null, shell).CompletionMatches.Select(match => match.CompletionText)];
    }
}
