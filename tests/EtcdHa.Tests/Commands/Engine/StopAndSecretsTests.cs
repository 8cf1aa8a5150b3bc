using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class StopAndSecretsTests : CommandTest
{
    [Integration]
    [Fact]
    public void Ctrl_C_during_key_generation_returns_at_once_and_leaves_no_partial_certificate_set()
    {
        Run($"$null = {Topology} | New-EtcdCertificateAuthority");
        Run(
            "$topology = 0..6 | ForEach-Object { New-EtcdMember \"infra$_\" \"10.0.0.$($_ + 6)\" } "
            + "| New-EtcdTopology -EncryptionAlgorithm RSA-3072");
        using PowerShell shell = Session.Create("$topology | New-EtcdCertificateSet");
        IAsyncResult running = shell.BeginInvoke();
        Assert.False(running.AsyncWaitHandle.WaitOne(200));
        HangGuard.Run(shell.Stop);
        Assert.Equal(PSInvocationState.Stopped, shell.InvocationStateInfo.State);

        // Each member has a complete set or no files, so the next run succeeds.
        Assert.All(
            Enumerable.Range(0, 7).Select(i => Folder[$"etcd-staging/infra{i}"]).Where(Directory.Exists),
            member => Assert.Equal(9, Directory.GetFiles(member, "*", SearchOption.AllDirectories).Length));
        Assert.Contains(Enumerable.Range(0, 7), i => !Directory.Exists(Folder[$"etcd-staging/infra{i}"]));
        Run("$topology = $topology.Members | New-EtcdTopology -EncryptionAlgorithm ECDSA-P256");
        Assert.Equal(EtcdChange.Created, One<EtcdCertificateSet>("$topology | New-EtcdCertificateSet -Member infra6").Status);
    }

    [Fact]
    public void No_private_key_appears_in_any_stream()
    {
        Run("$VerbosePreference = 'Continue'; $DebugPreference = 'Continue'; $InformationPreference = 'Continue'");
        string[] scripts =
        [
            $"($topology = {Topology})",
            "$topology | Export-EtcdTopology ./etcd.yaml -PassThru -Verbose -Debug",
            "$topology | New-EtcdKubeadmConfig -Verbose -Debug",
            "$topology | New-EtcdCertificateAuthority -StagingPath other -Verbose -Debug",
            "Import-EtcdCertificateAuthority -StagingPath etcd-staging ./other/pki/etcd/ca.crt ./other/pki/etcd/ca.key -Verbose -Debug",
            "Import-EtcdCertificateAuthority -StagingPath etcd-staging ./other/pki/etcd/ca.crt -Verbose -Debug "
                + "-Key (Get-Content ./other/pki/etcd/ca.key -Raw | ConvertTo-SecureString -AsPlainText)",
            "$topology | New-EtcdCertificateSet -Verbose -Debug",
            "$topology | New-EtcdCertificateSet -Reissue -Verbose -Debug",
            "$topology | Copy-EtcdMemberFiles -WhatIf -Verbose -Debug",
            "Remove-EtcdStaging ./other -All -AllowCaKeyLoss -Confirm:$false -PassThru -Verbose -Debug",
        ];
        var shown = new List<string>();
        foreach (ScriptResult result in scripts.Select(Session.Invoke))
        {
            result.RequireNoErrors();
            shown.AddRange(result.Output.SelectMany(o => o.BaseObject.GetType().GetProperties()
                .Where(p => p.GetIndexParameters().Length == 0)
                .Select(p => $"{p.Name}={p.GetValue(o.BaseObject)}").Append(o.ToString())));
            shown.AddRange([.. result.Verbose, .. result.Debug, .. result.Warnings, .. result.Information.Select(i => $"{i.MessageData}")]);
        }

        shown.AddRange(Session.Host.Lines);
        Assert.Contains(
            shown, text => text.Contains("server.key", StringComparison.Ordinal) || text.Contains("server.crt", StringComparison.Ordinal));
        string[] secrets = [.. Directory.EnumerateFiles(Folder["etcd-staging"], "*.key", SearchOption.AllDirectories)
            .SelectMany(f => File.ReadAllLines(f))
            .Where(l => l.Length > 30)];
        Assert.NotEmpty(secrets);
        Assert.DoesNotContain(
            shown,
            text => text.Contains("PRIVATE KEY", StringComparison.Ordinal) || secrets.Any(s => text.Contains(s, StringComparison.Ordinal)));
    }
}
