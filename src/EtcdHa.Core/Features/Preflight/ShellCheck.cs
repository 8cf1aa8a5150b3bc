using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>The programs every script of a later step uses. That this one runs at all proves login, shell and sudo.</summary>
internal sealed class ShellCheck : IHostCheck
{
    private static readonly string[] Tools =
    [
        "chmod", "chown", "cut", "date", "dd", "find", "grep", "id", "ln", "mkdir", "mv", "rm", "sed", "sha256sum", "stat", "sync",
        "systemctl", "tail", "timeout", "tr",
    ];

    public HostQuery Query(PreflightSubject subject) => new($$"""
        for tool in {{PosixShell.Join(Tools)}}; do command -v "$tool" >/dev/null || printf 'tool-missing|%s\n' "$tool"; done
        echo 'tools|'
        """.ReplaceLineEndings("\n"));

    public IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer)
    {
        string[] missing = answer.Values("tool-missing");
        yield return answer.Value("tools") is null ? Unknown(EtcdHostCheckKind.Shell, "which programs it has")
            : missing.Length == 0 ? Pass(EtcdHostCheckKind.Shell, "runs scripts, and the programs they use are there")
            : Error(
                EtcdHostCheckKind.Shell, $"not on the host: {string.Join(", ", missing)}",
                "Install them; they come with coreutils, findutils, grep, sed and systemd.");
    }
}
