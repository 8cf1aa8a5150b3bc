using EtcdHa.Core.Tests.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh;

internal static class TestConfig
{
    /// <summary>Resolves a host for a user whose ssh_config has this text.</summary>
    public static ResolvedSshTarget Resolve(string text, EtcdSshTarget? target = null)
    {
        string home = Path.Combine(Path.GetTempPath(), "no-such-home");
        SshEnvironment environment = new("me", home, Path.Combine(home, "system_known_hosts"), _ => true)
        {
            ConfigFiles = new FakeSshConfigFiles { [Path.Combine(home, ".ssh", "config")] = text },
        };
        return new SshTargetResolver(environment).Resolve(target ?? new("host"));
    }
}
