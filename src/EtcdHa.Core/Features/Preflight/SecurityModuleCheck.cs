using EtcdHa.Core.Host;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>SELinux and AppArmor: only told. What they deny shows in <see cref="WritablePathCheck"/>.</summary>
internal sealed class SecurityModuleCheck : IHostCheck
{
    public HostQuery Query(PreflightSubject subject) => new("""
        if [ -r /sys/fs/selinux/enforce ]; then printf 'selinux|%s\n' "$(cat /sys/fs/selinux/enforce)"; fi
        if [ -r /sys/module/apparmor/parameters/enabled ]; then printf 'apparmor|%s\n' "$(cat /sys/module/apparmor/parameters/enabled)"; fi
        """);

    public IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.SecurityModule;
        yield return (answer.Value("selinux"), answer.Value("apparmor")) switch
        {
            ("1", _) => Inform(
                Kind, "SELinux enforces; etcd needs its label on the data directory if the container runtime has SELinux on",
                "When etcd is denied its files: ausearch -m avc -ts recent.") with
            { Value = "SELinux enforcing" },
            ("0", _) => Pass(Kind, "SELinux is permissive", "SELinux permissive"),
            (_, "Y") => Pass(Kind, "AppArmor is on", "AppArmor"),
            _ => Pass(Kind, "neither SELinux nor AppArmor is on", "none"),
        };
    }
}
