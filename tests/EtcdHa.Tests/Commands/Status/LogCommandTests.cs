using System.IO.Compression;
using EtcdHa.Completion;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Get-EtcdLog and the support bundle with hosts that refuse the connection. The lab tests have real hosts.</summary>
public sealed class LogCommandTests : CommandTest
{
    private const string Export = "$status | Export-EtcdStatus -Format SupportBundle";

    public LogCommandTests() => Run(
        "$topology = 1..3 | ForEach-Object { New-EtcdMember \"infra$_\" \"192.0.2.$_\" -SshTarget \"127.0.0.1:$_\" } | New-EtcdTopology");

    [Theory]
    [InlineData("")]
    [InlineData("-Since 15m -Level Warning -Previous")]
    [InlineData("-Since (Get-Date) -Wait")]
    public void Each_unreachable_host_is_a_non_terminating_error(string options)
    {
        ScriptResult result = Session.Invoke($"$topology | Get-EtcdLog {options}");

        Assert.Null(result.Terminating);
        Assert.Equal(3, result.Errors.Count);
        Wording.Mentions(string.Join('\n', result.Errors), "infra1", "infra2", "infra3");
    }

    [Fact]
    public void Since_takes_a_time_or_an_age()
    {
        var since = new TimeOrAgeAttribute();
        DateTimeOffset before = DateTimeOffset.UtcNow.AddHours(-2);

        Assert.InRange((DateTimeOffset)since.Transform(null!, "2h")!, before, DateTimeOffset.UtcNow.AddHours(-2));
        Assert.Equal(new DateTimeOffset(2026, 1, 2, 1, 0, 0, TimeSpan.Zero), since.Transform(null!, "2026-01-02T03:00+02:00"));
        Assert.Equal(new DateTimeOffset(DateTime.Today.AddHours(10.5)), since.Transform(null!, "10:30"));
        Assert.NotEmpty(Session.Invoke("@() | Get-EtcdLog -Since 15").Errors);
    }

    [Fact]
    public void Wait_refuses_a_second_cluster() => Refusal(
        "$topology, (New-EtcdMember other 192.0.2.9 -SshTarget 127.0.0.1:4 | New-EtcdTopology) | Get-EtcdLog -Wait",
        "WaitNeedsOneCluster",
        "GetEtcdLog");

    [Fact]
    public void A_bundle_without_hosts_is_private_names_the_hosts_and_replaces_a_file_only_with_Force()
    {
        Run("$status = $topology | Get-EtcdCluster -SkipHostCheck");
        Folder.Write("a.zip", "older");
        Refusal($"{Export} -Path ./a.zip", "FileAlreadyExists", "ExportEtcdStatus");
        Run($"{Export} -Path ./a.zip -Force -WhatIf");
        Assert.Equal("older", File.ReadAllText(Folder["a.zip"]));

        Assert.NotNull(Session.Invoke($"{Export} -Path ./a.zip -Force -ErrorAction Stop").Terminating);

        using ZipArchive zip = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(Folder.Path)));
        Assert.Equal(["journal.json", "omissions.txt", "report.html", "status.json", "status.txt"], zip.Entries.Select(e => e.FullName));
        using var omissions = new StreamReader(zip.GetEntry("omissions.txt")!.Open());
        Wording.Mentions(omissions.ReadToEnd(), "infra1", "infra2", "infra3");
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Folder["a.zip"]));
        }
    }

    [Theory]
    [InlineData("-Format SupportBundle", "BundlePathRequired")]
    [InlineData("-Format SupportBundle -Path ./a.zip", "SingleClusterRequired")]
    public void An_export_with_unusable_arguments_is_refused(string options, string id)
        => Refusal($"@() | Export-EtcdStatus {options}", id, "ExportEtcdStatus");

    // The documentation recommends $PSDefaultParameterValues for the login. PowerShell then binds it to every call.
    [Fact]
    public void A_default_sudo_password_does_not_refuse_an_export_that_needs_no_login()
    {
        ScriptResult result = Session.Invoke("""
            $PSDefaultParameterValues['*-Etcd*:SudoPassword'] = [securestring]::new()
            @() | Export-EtcdStatus -Format Json -Path ./a.json
            """);

        Assert.DoesNotContain("ParameterHasNoEffect", result.ErrorIds);
    }

    [Fact]
    public void No_login_parameter_selects_a_parameter_set()
    {
        ScriptResult result = Session.Invoke("""
            Get-Command -Module EtcdHa -PipelineVariable command | ForEach-Object { $_.Parameters.Values } |
                Where-Object Name -in Credential, SudoPassword, KeyPassphrase |
                Where-Object { $_.ParameterSets.Keys -notcontains '__AllParameterSets' } | ForEach-Object { "$command -$($_.Name)" }
            """);

        Assert.Empty(result.RequireNoErrors().Output);
    }
}
