using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>The settings in effect on a host. They can differ from the topology if another operator has changed the host.</summary>
/// <param name="Schedule">Null if the host has no backup timer.</param>
internal sealed record AppliedSettings(bool HasCaKey, EtcdBackupScheduleSettings? Schedule)
{
    /// <summary>Null if no installation has recorded its settings on the host.</summary>
    public SettingsRecord? Record { get; init; }

    public static AppliedSettings None { get; } = new(HasCaKey: false, Schedule: null);

    public static HostQuery<AppliedSettings> Query(EtcdTopology topology, EtcdMember member)
    {
        string key = member.PathOf(topology, KubeadmCertificates.CaKeyFile);
        return new(
            $"[ ! -f {PosixShell.Quote(key)} ] || echo 'has-ca-key|'\n{SettingsRecord.Script}{BackupTimerState.SettingsScript}",
            answer => new(answer.Value("has-ca-key") is not null, BackupTimerState.ReadSettings(answer))
            {
                Record = SettingsRecord.Read(answer),
            });
    }
}
