using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>The control plane hosts and the backup schedule in a topology. No host is contacted.</summary>
public sealed class RecordedSettingsTests : CommandTest
{
    private const string Head = """
        apiVersion: etcdha/v1
        kind: EtcdTopology
        kubernetesVersion: v1.36.3
        members: [{name: infra0, address: 192.0.2.6}]

        """;

    [Fact]
    public void The_control_plane_and_the_backup_schedule_survive_an_export_and_an_import()
    {
        Folder.Write("etcd.yaml", Head + """
            controlPlane: [ubuntu@192.0.2.10, {host: cp2, identityFile: [key]}]
            controlPlaneCertificatesDir: /etc/pki/
            backupSchedule: {interval: 30m}
            """);

        EtcdTopology topology =
            One<EtcdTopology>("Import-EtcdTopology etcd.yaml | Export-EtcdTopology copy.yaml; Import-EtcdTopology copy.yaml");

        Assert.Equal(["ubuntu@192.0.2.10", "cp2"], topology.ControlPlane!.Select(h => h.ToString()));
        Assert.Equal([Folder["key"]], topology.ControlPlane![1].IdentityFile);
        Assert.Equal("/etc/pki", topology.ControlPlaneCertificatesDir);
        Assert.Equal(new EtcdBackupScheduleSettings { Interval = TimeSpan.FromMinutes(30), KeepLast = 8 }, topology.BackupSchedule);
    }

    [Fact]
    public void A_variable_that_is_older_than_its_file_gets_the_recorded_settings()
    {
        Folder.Write("etcd.yaml", Head + "controlPlane: [cp1]\nbackupSchedule: {interval: 1h}");
        Run("$held = Import-EtcdTopology etcd.yaml");
        Folder.Write("etcd.yaml", Head + "controlPlane: [cp1, cp2]");

        EtcdTopology used = One<EtcdKubeadmConfig>("$held | New-EtcdKubeadmConfig").Topology;

        Assert.Equal(["cp1", "cp2"], used.ControlPlane!.Select(h => h.Host));
        Assert.Null(used.BackupSchedule);
    }

    [Fact]
    public void A_topology_without_a_file_gets_the_staged_settings()
    {
        Run($"{Topology} | New-EtcdKubeadmConfig");
        File.AppendAllText(Folder["etcd-staging/topology.yaml"], "controlPlane: [cp1]\nbackupSchedule: {keepLast: 3}\n");

        // A cmdlet that records these settings also updates the hidden copy.
        File.Copy(Folder["etcd-staging/topology.yaml"], Folder["etcd-staging/.topology.yaml.orig"], overwrite: true);

        EtcdTopology used = All<EtcdKubeadmConfig>($"{Topology} -ControlPlane cp2 | New-EtcdKubeadmConfig")[0].Topology;

        Assert.Equal(["cp1", "cp2"], used.ControlPlane!.Select(h => h.Host));
        Assert.Equal(3, used.BackupSchedule?.KeepLast);
    }

    [Theory]
    [InlineData("backupSchedule: {interval: 7h}", "BackupScheduleInvalid")]
    [InlineData("backupSchedule: {keepLast: 0}", "BackupScheduleInvalid")]
    [InlineData("controlPlane: [a@cp, b@CP:22]", "ControlPlaneHostDuplicate")]
    [InlineData("controlPlaneCertificatesDir: pki", "PathNotAbsolute")]
    public void An_invalid_setting_is_refused(string line, string errorId)
    {
        Folder.Write("etcd.yaml", Head + line);
        Refusal("Import-EtcdTopology etcd.yaml", errorId, "ImportEtcdTopology");
    }

    [Theory]
    [InlineData("Copy-EtcdClientFiles")]
    [InlineData("Test-EtcdExternalConfig")]
    [InlineData("Update-EtcdExternalConfig")]
    public void A_command_for_the_control_plane_refuses_a_topology_without_one(string command)
        => Refusal($"{WithoutSsh} | {command}", "ControlPlaneNotListed", command.Replace("-", "", StringComparison.Ordinal));

    [Fact]
    public void Another_certificates_directory_for_some_control_plane_hosts_is_refused() => Refusal(
        $"{Topology} -ControlPlane 192.0.2.10 | Copy-EtcdClientFiles 192.0.2.11 -CertificatesDir /etc/pki",
        "ControlPlaneDirectoryMismatch", "CopyEtcdClientFiles");

    [Fact]
    public void Registering_a_backup_schedule_for_only_some_members_is_refused()
        => Refusal($"{WithoutSsh} | Register-EtcdBackupSchedule -Member infra0", "AllMembersRequired", "RegisterEtcdBackupSchedule");

    [Fact]
    public void The_status_has_a_note_when_no_control_plane_host_is_listed()
    {
        ScriptResult result = Run($"{Topology} | Get-EtcdCluster -SkipHostCheck");

        EtcdClusterStatus status = Assert.Single(result.As<EtcdClusterStatus>());
        Assert.False(status.IsControlPlaneChecked);
        string note = Assert.Single(status.Notes, note => note.Contains("-AddControlPlane", StringComparison.Ordinal));
        Assert.Contains(
            "skipped checks", Run($"{Topology} | Get-EtcdCluster -SkipHostCheck | Out-String").Text(), StringComparison.Ordinal);
        Assert.DoesNotContain(note, status.Problems);
    }
}
