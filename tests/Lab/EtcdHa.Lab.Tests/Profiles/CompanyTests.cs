using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Runbooks;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Profiles;

/// <summary>The ordinary runbooks on a cluster that was built by the guide, in a company's network.</summary>
[RealStabilityPeriod]
public sealed class CompanyTests : IDisposable
{
    private readonly CompanyNetwork _company = new();

    [LabFact]
    [Integration]
    public void A_cluster_is_taken_over_and_backed_up_and_a_rollback_is_previewed_without_a_change_on_the_hosts()
    {
        string[] before = ReadHosts();

        _company.Succeed("Import-EtcdCluster etcd0.corp.test -Name prod | Export-EtcdTopology ./etcd.yaml");
        EtcdAction listing = _company.Status().NextSteps.Single(step => step.Command?.Contains("-AddControlPlane") == true);
        Wording.Mentions(listing.Description, "the name that you use with ssh");
        _company.Succeed("Import-EtcdCluster ./etcd.yaml -AddControlPlane k8s.corp.test");
        ScriptResult preview = _company.Succeed(
            "Backup-EtcdCluster ./etcd.yaml ./backups | Restore-EtcdCluster ./etcd.yaml -ClusterName prod -Rollback -WhatIf");

        Assert.DoesNotContain(preview.Warnings, warning => warning.Contains("initial-cluster-token", StringComparison.Ordinal));
        Assert.Equal(before, ReadHosts());
        _company.RequireWorking();

        string[] ReadHosts() => [.. _company.Hosts.Take(3).Select(host => host.Fingerprint() + host.Processes())];
    }

    [LabFact]
    public void The_runbooks_work_from_the_take_over_to_the_rollback()
    {
        using (RunbookRun runbook = _company.Open("take-over.md"))
        {
            runbook.RunUntil("no host has changed");
            runbook.RunToEnd();
        }

        using (RunbookRun runbook = _company.Open("check-health.md"))
        {
            runbook.RunUntil("etcd on infra2 is down");
        }

        using (RunbookRun runbook = _company.Open("host-maintenance.md"))
        {
            runbook.RunUntil("infra2 reboots");
            LabEnvironment.Lab("off", "infra2");
            LabEnvironment.Lab("on", "infra2");
            runbook.RunToEnd();
        }

        _company.Succeed("Update-EtcdCluster ./etcd.yaml -EtcdVersion 3.5.30");
        _company.RequireWorking();

        _company.ControlPlane.Kubectl("create configmap in-the-backup");
        _company.Succeed("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=etcd-backup -keyout backup.key -out backup.crt 2>$null");
        using (RunbookRun runbook = _company.Open("backup.md"))
        {
            runbook.RunToEnd();
        }

        _company.ControlPlane.Kubectl("delete configmap in-the-backup");
        using (RunbookRun runbook = _company.Open("rollback.md"))
        {
            runbook.RunUntil("the rollback is finished");
        }

        _company.ControlPlane.Kubectl("get configmap in-the-backup");
        _company.Succeed("Backup-EtcdCluster ./etcd.yaml ./backups");
        _company.RequireWorking();
    }

    public void Dispose() => _company.Dispose();
}
