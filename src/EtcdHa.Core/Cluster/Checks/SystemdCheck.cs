using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks that systemd is process 1, because the kubeadm HA etcd guide runs the kubelet as a systemd unit.</summary>
internal sealed class SystemdCheck : IHostCheck
{
    public HostQuery Query(CheckSubject subject) => new("""
        printf 'init|%s\n' "$(cat /proc/1/comm)"
        printf 'systemd|%s\n' "$(systemctl --version 2>/dev/null | head -n 1)"
        """);

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        string version = answer.Value("systemd") is { Length: > 0 } value ? value : "systemd";
        yield return answer.Value("init") switch
        {
            "systemd" => Pass(EtcdHostCheckKind.Systemd, $"{version} is process 1", version),
            null or "" => Unknown(EtcdHostCheckKind.Systemd, "the name of process 1"),
            var other => Error(
                EtcdHostCheckKind.Systemd, $"process 1 is {other}, not systemd",
                "Use a host that boots with systemd. EtcdHa runs the kubelet as a systemd unit, as the kubeadm HA etcd guide does."),
        };
    }
}
