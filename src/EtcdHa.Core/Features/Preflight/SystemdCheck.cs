using EtcdHa.Core.Host;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>systemd must be process 1: the page has it run the kubelet.</summary>
internal sealed class SystemdCheck : IHostCheck
{
    public HostQuery Query(PreflightSubject subject) => new("""
        printf 'init|%s\n' "$(cat /proc/1/comm)"
        printf 'systemd|%s\n' "$(systemctl --version 2>/dev/null | head -n 1)"
        """);

    public IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer)
    {
        string version = answer.Value("systemd") is { Length: > 0 } told ? told : "systemd";
        yield return answer.Value("init") switch
        {
            "systemd" => Pass(EtcdHostCheckKind.Systemd, $"{version} is process 1", version),
            null or "" => Unknown(EtcdHostCheckKind.Systemd, "what process 1 is"),
            var other => Error(
                EtcdHostCheckKind.Systemd, $"process 1 is {other}, not systemd",
                "Use a host that systemd started: the kubelet is a systemd unit here, as on the page."),
        };
    }
}
