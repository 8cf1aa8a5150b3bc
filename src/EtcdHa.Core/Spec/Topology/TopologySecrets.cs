namespace EtcdHa.Core.Spec.Topology;

/// <summary>The secrets that SSH targets of a topology may hold in memory. No file does.</summary>
internal static class TopologySecrets
{
    /// <summary>Tells whether any target of a topology holds a password or passphrase.</summary>
    public static bool AreIn(EtcdTopology topology)
        => topology.Members.Any(m => m.SshTarget is EtcdSshTarget target && AreIn(target)) || (topology.Ssh.JumpHost ?? []).Any(AreIn)
            || topology.ControlPlaneHosts().Any(AreIn);

    /// <summary>The same target without its secrets; its jump hosts keep theirs.</summary>
    internal static EtcdSshTarget Without(EtcdSshTarget target)
        => target with { Password = null, SudoPassword = null, KeyPassphrase = null };

    private static bool AreIn(EtcdSshTarget target) =>
        target.Password is not null || target.SudoPassword is not null || target.KeyPassphrase is not null
            || (target.JumpHost ?? []).Any(AreIn);
}
