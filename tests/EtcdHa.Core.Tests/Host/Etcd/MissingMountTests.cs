using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Tests.Host.Etcd;

public sealed class MissingMountTests
{
    [Theory]
    [InlineData("/var/lib/etcd", "/etc/fstab", "mount -- /var/lib/etcd")]
    [InlineData("/var/lib/etcd", "/etc/systemd/system/var-lib-etcd.mount", "systemctl start var-lib-etcd.mount")]
    [InlineData("/etcd-data", @"/etc/systemd/system/etcd\x2ddata.mount", @"systemctl start 'etcd\x2ddata.mount'")]
    public void The_mount_command_fits_the_file_that_configures_the_mount(string point, string source, string expected)
    {
        MissingMount mount = new(point, source);

        Assert.Equal(expected, mount.MountCommand);
        Assert.Contains(expected, mount.Refusal("host", new("infra0", "10.0.0.6")).RecommendedAction, StringComparison.Ordinal);
    }
}
