using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Checks that a host has the standard programs that EtcdHa's shell scripts use. Running this check also shows that the SSH login, the
/// shell and sudo work.
/// </summary>
internal sealed class ShellCheck : IHostCheck
{
    private static readonly string[] Tools =
    [
        "chmod", "chown", "cut", "date", "dd", "find", "grep", "head", "id", "ln", "mkdir", "mv", "od", "rm", "sed", "sha256sum", "stat",
        "sync", "systemctl", "tail", "timeout", "tr",
    ];

    // The last line shows that the script ran to its end.
    public HostQuery Query(CheckSubject subject) => new($$"""
        for tool in {{PosixShell.Join(Tools)}}; do command -v "$tool" >/dev/null || printf 'tool-missing|%s\n' "$tool"; done
        echo 'tools|'
        """.ReplaceLineEndings("\n"));

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        string[] missing = answer.Values("tool-missing");
        if (answer.Value("tools") is null)
        {
            yield return Unknown(EtcdHostCheckKind.Shell, "which programs are installed");
        }
        else if (missing.Length == 0)
        {
            yield return Pass(EtcdHostCheckKind.Shell, "the shell works, and all required programs are installed");
        }
        else
        {
            yield return Error(
                EtcdHostCheckKind.Shell, $"required programs are missing: {string.Join(", ", missing)}",
                "Install the missing programs. They are in the coreutils, findutils, grep, sed and systemd packages.");
        }
    }
}
