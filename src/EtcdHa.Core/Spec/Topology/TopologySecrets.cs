namespace EtcdHa.Core.Spec.Topology;

/// <summary>Finds and removes the secrets that a topology's SSH targets can hold in memory. Topology files never contain secrets.</summary>
internal static class TopologySecrets
{
    /// <summary>Checks whether any SSH target in a topology has a password or passphrase.</summary>
    public static bool AreIn(EtcdTopology topology)
        => topology.Members.Any(m => m.SshTarget is EtcdSshTarget target && AreIn(target)) || (topology.Ssh.JumpHost ?? []).Any(AreIn)
            || topology.ControlPlaneHosts().Any(AreIn);

    /// <summary>
    /// Returns a copy of an SSH target without its passwords and key passphrase. The secrets of its jump hosts are not removed.
    /// </summary>
    internal static EtcdSshTarget Without(EtcdSshTarget target)
        => target with { Password = null, SudoPassword = null, KeyPassphrase = null };

    private static bool AreIn(EtcdSshTarget target) =>
        target.Password is not null || target.SudoPassword is not null || target.KeyPassphrase is not null
            || (target.JumpHost ?? []).Any(AreIn);
}
