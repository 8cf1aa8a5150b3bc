using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Tests.Configuration.Topology;

public sealed class BackupScheduleEditTests
{
    [Theory]
    [InlineData(null, 7)]
    [InlineData(0, 0)]
    [InlineData(30, 30)]
    public void A_new_schedule_keeps_a_week_of_daily_backups_by_default(int? given, int expected)
        => Assert.Equal(expected, new BackupScheduleEdit { KeepLast = 4, KeepDaily = given }.ApplyTo(null).KeepDaily);

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void An_existing_schedule_keeps_its_retention(int daily)
    {
        EtcdBackupScheduleSettings saved = new() { KeepDaily = daily };

        Assert.Equal(saved, new BackupScheduleEdit().ApplyTo(saved));
        Assert.Equal(saved, new BackupScheduleEdit { KeepDaily = daily }.ApplyTo(saved));
    }

    [Fact]
    public void A_new_schedule_with_declined_encryption_is_read_back_from_the_topology_file()
    {
        EtcdBackupScheduleSettings schedule = new BackupScheduleEdit { CopyCommand = "rclone", EncryptionCertificate = "" }.ApplyTo(null);

        string text = TopologyFile.Write(Samples.Guide() with { BackupSchedule = schedule });

        Assert.Equal(schedule, TopologyFile.Read(text, "etcd.yaml").BackupSchedule);
    }

    [Fact]
    public void Declining_encryption_without_a_copy_command_adds_no_copy()
        => Assert.Null(new BackupScheduleEdit { EncryptionCertificate = "" }.ApplyTo(null).Copy);
}
