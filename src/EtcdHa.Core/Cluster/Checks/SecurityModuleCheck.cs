using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Reports the state of SELinux and AppArmor for information only. <see cref="WritablePathCheck"/> detects the writes that they deny.
/// </summary>
internal sealed class SecurityModuleCheck : IHostCheck
{
    public HostQuery Query(CheckSubject subject) => new("""
        if [ -r /sys/fs/selinux/enforce ]; then printf 'selinux|%s\n' "$(cat /sys/fs/selinux/enforce)"; fi
        if [ -r /sys/module/apparmor/parameters/enabled ]; then printf 'apparmor|%s\n' "$(cat /sys/module/apparmor/parameters/enabled)"; fi
        """);

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.SecurityModule;
        yield return (answer.Value("selinux"), answer.Value("apparmor")) switch
        {
            ("1", _) => Inform(
                Kind, "SELinux is enforcing; if the container runtime uses SELinux, the data directory needs a label that etcd can access",
                "If etcd is denied access to its files, run 'ausearch -m avc -ts recent' to list the recent SELinux denials.") with
            { Value = "SELinux enforcing" },
            ("0", _) => Pass(Kind, "SELinux is permissive", "SELinux permissive"),
            (_, "Y") => Pass(Kind, "AppArmor is enabled", "AppArmor"),
            _ => Pass(Kind, "neither SELinux nor AppArmor is enabled", "none"),
        };
    }
}
