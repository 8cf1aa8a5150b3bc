namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Finds and removes the secrets that a topology's SSH targets can hold in memory. Topology files never contain secrets.</summary>
internal static class TopologySecrets
{
    public static bool AreIn(EtcdTopology topology)
        => topology.Members.Any(m => m.Ssh is EtcdSshTarget target && AreIn(target)) || (topology.Ssh.JumpHost ?? []).Any(AreIn)
            || topology.ControlPlaneHosts().Any(AreIn);

    /// <summary>The secrets of the target's jump hosts are not removed.</summary>
    internal static EtcdSshTarget Without(EtcdSshTarget target)
        => target with { Password = null, SudoPassword = null, KeyPassphrase = null };

    private static bool AreIn(EtcdSshTarget target)
    {
        bool hasSecret = target.Password is not null || target.SudoPassword is not null || target.KeyPassphrase is not null;
        return hasSecret || (target.JumpHost ?? []).Any(AreIn);
    }
}
