using System.Management.Automation;
using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>
/// Members with DNS names that only the hosts can resolve. /etc/hosts stands for DNS. As on Debian, a host's own name is 127.0.1.1.
/// </summary>
[Collection<OwnCluster>]
public sealed partial class DnsNameTests(OwnClusters clusters) : IDisposable
{
    private const string RemoveNames = "kept=$(grep -v etcd.test /etc/hosts); echo \"$kept\" > /etc/hosts";
    private const string UpdatePod = "cp /etc/hosts /proc/$(pgrep -x etcd)/root/etc/hosts";

    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts(4);

    private static string Repair => $"T | Repair-EtcdMember -Member infra2 -Address {Hosts[3].Address}";

    [LabFact]
    public void A_replacement_is_refused_before_any_change_until_every_peer_resolves_the_name_to_the_new_host()
    {
        using OperatorFolder folder = Create(clusters.Reset() + "/operator");
        PointInfra2At(Hosts[3]);
        ScriptResult test = folder.Run("T | Test-EtcdHost -SkipDiskLatency");
        EtcdHostCheck failed = Assert.Single(test.As<EtcdHostCheck>(), row => !row.Passed);
        Assert.Equal((EtcdHostCheckKind.DnsName, "infra2"), (failed.Check, failed.Member.Name));

        PointInfra2At(Hosts[2]);
        folder.Succeed("T | Install-EtcdCluster; T | Stop-EtcdMember -Member infra2");
        string members = Hosts[0].Ctl("ctl member list");

        RequireRefusal(folder, $"infra2.etcd.test resolves to {Hosts[2].Address} on infra0, infra1");

        // The running pods still have the old file.
        PointInfra2At(Hosts[3]);
        string advice = RequireRefusal(folder, $"to {Hosts[2].Address} for the running etcd on infra0, infra1");
        Assert.Equal(members, Hosts[0].Ctl("ctl member list"));
        foreach (Match step in Step().Matches(advice))
        {
            Hosts.Single(host => host.Name == step.Groups["host"].Value).Root(step.Groups["command"].Value);
        }

        folder.Succeed(Repair);
        Assert.Equal(EtcdClusterState.Ok, Status(folder).State);
    }

    [LabFact]
    public void The_status_of_an_unfinished_replacement_names_a_stale_record_and_shows_the_new_address()
    {
        using OperatorFolder folder = Create(clusters.Reset() + "/operator");
        PointInfra2At(Hosts[2]);
        folder.Succeed("T | Install-EtcdCluster -SkipPreflight; T | Stop-EtcdMember -Member infra2");
        PointRunningPeersAt(Hosts[3]);
        folder.RunAndKill(Repair, Hosts[3], "[ -e /etc/kubernetes/pki/etcd/ca.crt ]");
        folder.Succeed("T | Unlock-EtcdHost");
        Hosts[3].Root("rm -f /run/etcdha/lock");

        PointRunningPeersAt(Hosts[2]);

        EtcdClusterStatus status = Status(folder);
        string view = folder.Succeed("T | Get-EtcdCluster | Out-String -Width 200").As<string>().Single();
        Assert.True(status.Findings.Any(finding => finding.Id == EtcdFindingId.DnsNameWrong), view);
        Assert.Matches($@"infra2 +{Regex.Escape(Hosts[3].Address)} ", view);
        Assert.DoesNotContain("<new host>", view, StringComparison.Ordinal);

        PointRunningPeersAt(Hosts[3]);
        folder.Succeed(status.NextSteps.Single(step => step.Cmdlet == "Repair-EtcdMember").Command);
        Assert.Equal(EtcdClusterState.Ok, Status(folder).State);
    }

    [LabFact]
    public void A_cluster_of_the_guide_is_imported_although_the_workstation_cannot_resolve_its_names()
    {
        string root = clusters.Reset();
        PointInfra2At(Hosts[2]);
        using (OperatorFolder builder = Create(root + "/builder"))
        {
            builder.StartAsInGuide();
        }

        Hosts[1].Root($"""
            mv {MemberData.Manifest} /run/edited
            while pgrep -x etcd; do sleep 0.1; done
            sed -i -E 's,(--listen-(peer|client)-urls=https://){Hosts[1].Address},\10.0.0.0,' /run/edited
            mv /run/edited {MemberData.Manifest}
            """);
        Hosts[1].Settle();

        using var folder = OperatorFolder.Import(root + "/operator");

        Assert.DoesNotContain("assume", folder.ImportWarnings, StringComparison.Ordinal);
        Assert.Equal(
            Hosts.Take(3).Select(host => $"{host.Address} {host}.etcd.test"),
            folder.Succeed("(T).Members | ForEach-Object { \"$($_.Address) $($_.DnsName)\" }").As<string>());
        folder.Succeed("T | Import-EtcdCluster -Refresh; T | Backup-EtcdCluster ./backups");
        Assert.Equal(3, Status(folder).Quorum.Healthy);

        // etcd keeps its connections, so the members stay healthy.
        PointRunningPeersAt(Hosts[3]);
        Assert.Contains(Status(folder).Findings, finding => finding is { Id: EtcdFindingId.DnsNameWrong, Members: ["infra2"] });
    }

    public void Dispose()
    {
        if (LabEnvironment.IsUp)
        {
            Parallel.ForEach(Hosts, host => host.Root(RemoveNames));
        }
    }

    private static OperatorFolder Create(string path) => OperatorFolder.Create(
        path, string.Join(", ", Hosts.Take(3).Select(host => $"(New-EtcdMember {host} {host.Address} -DnsName {host}.etcd.test)")));

    private static void PointInfra2At(LabHost target) => Parallel.ForEach(Hosts, host =>
    {
        IEnumerable<string> lines = new[] { Hosts[0], Hosts[1], target }
            .Select((owner, index) => $"{(owner == host ? "127.0.1.1" : owner.Address)} infra{index}.etcd.test");
        host.Root($"{RemoveNames}; echo '{string.Join('\n', lines)}' >> /etc/hosts");
    });

    private static void PointRunningPeersAt(LabHost target)
    {
        PointInfra2At(target);
        Parallel.ForEach(Hosts.Take(2), host => host.Root(UpdatePod));
    }

    private static string RequireRefusal(OperatorFolder folder, string finding)
    {
        ErrorRecord error = folder.Run(Repair).Errors[0];
        string text = $"{error.Exception.Message}\n{error.ErrorDetails.RecommendedAction}";
        Assert.True(text.Contains(finding, StringComparison.Ordinal), text);
        Assert.Contains("nothing was changed", text, StringComparison.Ordinal);
        Assert.DoesNotContain("firewall", text, StringComparison.Ordinal);
        return text;
    }

    private static EtcdClusterStatus Status(OperatorFolder folder)
        => folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();

    [GeneratedRegex(@"On (?<host>\w+), run:\s+(?<command>sudo cp .*)")]
    private static partial Regex Step();
}
