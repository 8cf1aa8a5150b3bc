using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>
/// The settings that are actually in effect on a host. They can differ from the topology if another operator has changed the host since the
/// topology was written.
/// </summary>
/// <param name="HasCaKey">Whether the host has the CA's private key.</param>
/// <param name="Schedule">The schedule of the host's backup timer; null if it has none.</param>
internal sealed record AppliedSettings(bool HasCaKey, EtcdBackupScheduleSettings? Schedule)
{
    public static AppliedSettings None { get; } = new(HasCaKey: false, Schedule: null);

    public static HostQuery<AppliedSettings> Query(EtcdTopology topology, EtcdMember member)
    {
        string key = member.PathOf(topology, KubeadmCertificates.CaKeyFile);
        return new(
            $"[ ! -f {PosixShell.Quote(key)} ] || echo 'has-ca-key|'\n{ScheduledBackups.SettingsScript}",
            answer => new(answer.Value("has-ca-key") is not null, ScheduledBackups.ReadSettings(answer)));
    }
}
