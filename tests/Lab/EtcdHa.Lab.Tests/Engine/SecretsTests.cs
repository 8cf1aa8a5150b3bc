using System.Management.Automation;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>
/// Runs the guide's steps, a plan, an install and a report with all streams turned on. They use sudo passwords, an encrypted key and
/// failing logins. No password, passphrase or key may appear in a stream, the transcript, a host's processes, logs or journals, or a
/// workstation file other than a key file.
/// </summary>
[Collection<OwnCluster>]
public sealed class SecretsTests(OwnClusters clusters) : IDisposable
{
    private const string Passphrase = "passphrase-of-the-key-7461";
    private const string Wrong = "wrong-password-9932";

    private readonly LabSession _session = new();
    private readonly List<string> _recorded = [];

    [LabFact]
    public void No_secret_appears_in_any_output_process_log_or_file()
    {
        string work = clusters.Reset();
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        Prepare(work, hosts);
        using var observer = new ProcessWatch(hosts[1]);
        using IDisposable controlPlane = hosts[2].Inject("rm -rf /etc/control-plane", "rm -rf /etc/control-plane");
        RunGuideSteps();
        PlanRunAndReport(hosts[1]);
        Failures();
        _session.Run("Stop-Transcript").RequireNoErrors();

        string processes = observer.Seen();
        Assert.Contains("sudo -k -S", processes, StringComparison.Ordinal);
        string transcript = File.ReadAllText(Path.Combine(work, "transcript"));
        string output = string.Join('\n', [.. _recorded, .. _session.HostLines]);
        Assert.All([transcript, output], text => Assert.Contains("connecting to operator@", text, StringComparison.Ordinal));

        string[] secrets =
        [
            .. new[] { LabEnvironment.OperatorPassword, Passphrase, Wrong }.SelectMany(Secrets.OfPassword),
            .. Secrets.OfKeys(Path.Combine(work, "files")),
            .. Secrets.OfFile(LabEnvironment.Key),
            .. Secrets.OfFile(Path.Combine(work, "encrypted-key")),
        ];
        Secrets.RequireAbsent("what was said", output, secrets);
        Secrets.RequireAbsent("the transcript", transcript, secrets);
        Secrets.RequireAbsent("a process", processes, secrets);
        Assert.All(hosts, host => Secrets.RequireAbsent(
            host.Name,
            host.Root(
                "cat /var/lib/etcdha/runs/*; journalctl --no-pager -q -o cat; "
                + "cat /run/etcdha/* /var/log/auth.log /var/log/sudo* 2>/dev/null || :; ls -laR /tmp /var/tmp 2>/dev/null || :"),
            secrets));
        string[] files =
            [.. Directory.EnumerateFiles(work, "*", SearchOption.AllDirectories).Where(f => !f.EndsWith("key", StringComparison.Ordinal))];
        Assert.All(["report.json", "report.html"], name => Assert.Contains(Path.Combine(work, name), files));
        Assert.All(files, file => Secrets.RequireAbsent(file, File.ReadAllText(file), secrets));
    }

    public void Dispose() => _session.Dispose();

    private void Prepare(string work, IReadOnlyList<LabHost> hosts)
    {
        Directory.CreateDirectory(work);
        string key = Path.Combine(work, "encrypted-key");
        File.Copy(LabEnvironment.Key, key);
        File.SetUnixFileMode(key, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        LocalProgram.Run("ssh-keygen", ["-q", "-p", "-P", "", "-N", Passphrase, "-f", key], null, TimeSpan.FromSeconds(20))
            .RequireSuccess();
        _session.Set("work", work);
        _session.Set("staging", Path.Combine(work, "files"));
        _session.Set("hosts", hosts);
        _session.Set("key", key);
        _session.Set("knownHosts", LabEnvironment.KnownHosts);
        _session.Set("passphrase", LabEnvironment.Secure(Passphrase));
        _session.Set("sudo", LabEnvironment.Secure(LabEnvironment.OperatorPassword));
        _session.Set("wrong", LabEnvironment.Secure(Wrong));
        _session.Set("login", new PSCredential("operator", LabEnvironment.Secure(LabEnvironment.OperatorPassword)));
        _session.Set("wrongLogin", new PSCredential("operator", LabEnvironment.Secure(Wrong)));
        _session.Run("Start-Transcript \"$work/transcript\"").RequireNoErrors();
        RunAndRecord("""
            $VerbosePreference = $DebugPreference = $InformationPreference = 'Continue'
            $say = @{ Verbose = $true; Debug = $true }
            $with = $say + @{ KeyPassphrase = $passphrase; SudoPassword = $sudo }
            $lab = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY @say
            $settings = @{ SshUser = 'operator'; KnownHostsFile = $knownHosts; KubernetesVersion = $lab.KubernetesVersion
                ImageTag = $lab.ImageTag; EncryptionAlgorithm = 'ECDSA-P256'; InitialClusterToken = 'secrets' }
            $members = $hosts | New-EtcdMember
            $members | New-EtcdTopology @settings | ForEach-Object { $byPassword = $_; $_ }
            $members | New-EtcdTopology @settings -IdentityFile $key | ForEach-Object { $topology = $_; $_ }
            """);
    }

    private void RunGuideSteps() => RunAndRecord("""
        $topology | Test-EtcdHost -StagingPath $staging -SkipDiskLatency @with
        $topology | Install-EtcdKubeletService @with
        $topology | New-EtcdKubeadmConfig -StagingPath $staging @say | New-EtcdCertificateAuthority @say |
            New-EtcdCertificateSet @say | ForEach-Object { $topology = $_.Topology; $_ }
        $topology | Copy-EtcdMemberFiles -StagingPath $staging @with
        $topology | Test-EtcdMemberFiles -StagingPath $staging @with
        $topology | Install-EtcdStaticPod -StagingPath $staging @with
        $topology | Test-EtcdClusterHealth -StagingPath $staging -Wait -Timeout 120 @say
        $topology | Test-EtcdClusterHealth -StagingPath $staging -ThroughSsh @with
        """);

    // Give the host a wrong key, which a plan could print and an install replaces.
    private void PlanRunAndReport(LabHost host)
    {
        host.Root("cp /etc/kubernetes/pki/etcd/peer.key /etc/kubernetes/pki/etcd/server.key");
        RunAndRecord("""
            $plan = $topology | Get-EtcdPlan -StagingPath $staging @with
            $plan; $plan.Step
            $run = $topology |
                Install-EtcdCluster -StagingPath $staging -SkipPreflight -Confirm:$false -KubeletTimeout 120 -HealthTimeout 240 @with
            $run; $run.Phases; $run.Details
            $detailed = $run | Get-EtcdCluster -Detailed -StagingPath $staging @with
            $detailed
            'Html', 'Json' | ForEach-Object { $detailed | Export-EtcdStatus -Format $_ -Path "$work/report.$($_.ToLower())" -PassThru }
            $topology | Install-EtcdCluster -StagingPath $staging -SkipPreflight -Confirm:$false @with
            $byPassword | Get-EtcdRunJournal -StagingPath $staging -Credential $login -SudoPassword $sudo @say
            $topology | Copy-EtcdClientFiles -StagingPath $staging -SshTarget "operator@$($hosts[2].Address)" `
                -CertificatesDir /etc/control-plane @with
            """);
    }

    // Errors print more details than successful commands do.
    private void Failures()
    {
        RunAndRecord(
            "$topology | Test-EtcdMemberFiles -StagingPath $staging -KeyPassphrase $passphrase -SudoPassword $wrong @say",
            "SudoPassword");
        RunAndRecord("$topology | Test-EtcdMemberFiles -StagingPath $staging -KeyPassphrase $wrong -SudoPassword $sudo @say", "Ssh");
        RunAndRecord("$topology | Get-EtcdPlan -StagingPath $staging -KeyPassphrase $passphrase -SudoPassword $wrong @say", "");
        RunAndRecord("$byPassword | Get-EtcdRunJournal -StagingPath $staging -Credential $wrongLogin -SudoPassword $sudo @say", "Ssh");
        RunAndRecord(
            "$Error | ForEach-Object "
            + "{ \"$_ $($_.Exception) $($_.ErrorDetails) $($_.ErrorDetails.RecommendedAction) $($_.ScriptStackTrace)\"; $_.TargetObject }");
    }

    // Runs a script, displays its output as the console would, and keeps every stream.
    private void RunAndRecord(string script, string? error = null)
    {
        ScriptResult result = _session.Run($". {{ {script} }} | ForEach-Object {{ $_ | Out-Default; $_ }}", TimeSpan.FromMinutes(4));
        Assert.True(result.Terminating is null, $"{result.Terminating} {string.Join("; ", result.Errors)}");
        bool hasErrors = result.Errors.Count > 0;
        bool expectsErrors = error is not null;
        Assert.True(hasErrors == expectsErrors, string.Join("; ", result.Errors));
        Assert.All(result.Errors, e => Assert.StartsWith(error!, e.FullyQualifiedErrorId, StringComparison.Ordinal));
        _recorded.AddRange(result.Output.Where(o => o is not null).SelectMany(o => o.BaseObject.GetType().GetProperties()
            .Where(p => p.GetIndexParameters().Length == 0).Select(p => $"{p.Name}={p.GetValue(o.BaseObject)}").Append(o.ToString())));
        _recorded.AddRange([.. result.Verbose, .. result.Debug, .. result.Warnings, .. result.Information.Select(i => $"{i.MessageData}")]);
        _recorded.AddRange(result.Errors.Select(e => $"{e} {e.Exception} {e.ErrorDetails?.RecommendedAction} {e.TargetObject}"));
        _recorded.AddRange(result.Progress.Select(p => $"{p.Activity} {p.StatusDescription} {p.CurrentOperation}"));
    }
}
