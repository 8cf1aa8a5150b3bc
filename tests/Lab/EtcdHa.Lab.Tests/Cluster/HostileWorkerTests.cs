using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>An attacker has root on a worker node whose host key is known, and wants a login from the operator.</summary>
[Collection<OwnCluster>]
public sealed class HostileWorkerTests(OwnClusters clusters)
{
    private const string Password = "-SudoPassword (ConvertTo-SecureString secret -AsPlainText)";

    private readonly LabHost _member = LabEnvironment.Hosts()[0];
    private readonly LabHost _worker = LabEnvironment.Hosts()[1];
    private readonly LabHost _controlPlane = LabEnvironment.Hosts()[2];

    [LabFact, Integration]
    public void The_status_logs_in_to_no_host_that_the_data_names_until_the_operator_lists_it()
    {
        using var folder = OperatorFolder.Build(clusters.Reset() + "/ops", $"{_member}={_member.Address}");
        _member.Ctl($$$"""
            ctl put /registry/pods/kube-system/kube-apiserver-x \
                '{"apiVersion":"v1","kind":"Pod","status":{"hostIP":"{{{_worker.Address}}}"}}'
            ctl put /registry/services/endpoints/default/kubernetes \
                '{"apiVersion":"v1","kind":"Endpoints","subsets":[{"addresses":[{"ip":"{{{_controlPlane.Address}}}"}]}]}'
            """);
        string workerLogins = Logins(_worker);
        string controlPlaneLogins = Logins(_controlPlane);

        EtcdClusterStatus status = Status(folder);

        Assert.Equal((workerLogins, controlPlaneLogins), (Logins(_worker), Logins(_controlPlane)));
        Assert.NotEqual(EtcdClusterState.Ok, status.State);
        Assert.DoesNotContain(_worker.Address, folder.Succeed("$shown | Out-String -Width 200").Text(), StringComparison.Ordinal);
        EtcdAction list = status.NextSteps.Single(step => step.Condition == EtcdActionCondition.ControlPlaneIsOfThisCluster);

        folder.Succeed(list.Command);

        Assert.Equal(controlPlaneLogins, Logins(_controlPlane));
        Assert.Contains(Status(folder).Findings, f => f.Id == EtcdFindingId.ApiServerNotReady && f.Members[0] == _controlPlane.Address);
        Assert.Equal(workerLogins, Logins(_worker));
        Assert.Empty(_controlPlane.Root("find /etc -name 'apiserver-etcd-client.*'"));
    }

    [LabFact]
    public void An_unlisted_learner_gets_a_login_only_from_an_import_and_a_password_only_with_consent()
    {
        using var folder = OperatorFolder.Build(clusters.Reset() + "/ops", $"{_member}={_member.Address}");
        _member.Ctl($"ctl member add x --learner --peer-urls=https://{_worker.Address}:2380");
        string logins = Logins(_worker);

        EtcdClusterStatus status = Status(folder);
        folder.Run($"T | Import-EtcdCluster -Refresh {Password} -Confirm:$false");

        Assert.Equal(logins, Logins(_worker));
        Assert.Equal(["Import-EtcdCluster", "Remove-EtcdMember"], status.NextSteps.Select(step => step.Cmdlet));

        folder.Succeed($"T | Import-EtcdCluster -Refresh {Password} -SharePassword");

        Assert.NotEqual(logins, Logins(_worker));
        Assert.Single(folder.Succeed("(T).Members").Output);
    }

    [LabFact]
    public void An_import_asks_once_before_it_sends_a_password_to_the_other_members()
    {
        using var owner = OperatorFolder.Build(clusters.Reset() + "/ops");
        using var folder = OperatorFolder.Empty(owner.Path + "-import");
        string import = $"Import-EtcdCluster {OperatorFolder.SshTarget(_member)} {Password}";
        string logins = Logins(_worker);

        Assert.Equal("PasswordSharingUnconfirmed", folder.ErrorOf($"{import} -Confirm:$false"));
        Assert.Equal(logins, Logins(_worker));
        Assert.False(Directory.Exists(folder.Staging));

        folder.Session.ConfirmAfter(() => Assert.Equal(logins, Logins(_worker)));
        ScriptResult result = folder.Succeed($"({import}).Members");

        Assert.Equal(3, result.Output.Count);
        Wording.Mentions(Assert.Single(folder.Questions), _worker.Address, _controlPlane.Address);
    }

    private static string Logins(LabHost host) => host.Root("journalctl --sync; journalctl -q --grep '^Accepted ' | wc -l");

    private static EtcdClusterStatus Status(OperatorFolder folder)
    {
        EtcdClusterStatus status =
            folder.Succeed($"($shown = T | Get-EtcdCluster -Timeout 60 {Password})").As<EtcdClusterStatus>().Single();
        TestContext.Current.TestOutputHelper?.WriteLine(folder.Succeed("$shown | Out-String -Width 200").Text());
        return status;
    }
}
