using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>The settings with which systemd would start an etcd service that is not running.</summary>
/// <param name="Version">Null if the program did not report it.</param>
internal sealed partial record StoppedService(string Unit, ServiceSettings Service, string WorkingDirectory, string? Version)
{
    public EtcdCommandLine Settings => EtcdCommandLine.Read(Service.All.Select(setting => $"--{setting.Name}={setting.Value}"), [], []);

    // Root runs no program that another user could have replaced.
    public static HostQuery<StoppedService> Query(string unit) => new(
        $$"""
        {{ServiceSettings.Functions}}
        show() { systemctl show -p "$1" -- {{PosixShell.Quote(unit)}} | sed 's/^[^=]*=//'; }
        words() { show ExecStart | sed 's/.* argv\[\]=//; s/ ; .*//' | tr ' ' '\n'; }
        variables() {
            show Environment | tr ' ' '\n'
            show EnvironmentFiles | while read -r file _; do regular_text "$file"; echo; done
        }
        printf 'stopped-words|%s\n' "$(words | encoded)"
        printf 'stopped-variables|%s\n' "$(variables | sed -n '/^"*ETCD_/p' | encoded)"
        printf 'stopped-folder|%s\n' "$(show WorkingDirectory)"
        file=$({ words; variables; } | tr -d '"' | config_file)
        [ -z "$file" ] || printf 'stopped-config|%s\n' "$(regular_text "$file" | encoded)"
        program=$(words | head -n 1)
        if [ "${program##*/}" = etcd ] && [ "$(stat -L -c %u -- "$program")" = 0 ] && [ "$(head -c 2 -- "$program")" != '#!' ]; then
            timeout 10 "$program" --version | sed -n 's/^etcd Version: \([0-9.]*\).*/stopped-version|\1/p'
        fi
        """.ReplaceLineEndings("\n"),
        answer => Read(unit, answer));

    private static StoppedService Read(string unit, HostAnswer answer)
    {
        // A later definition replaces an earlier one, and the command line can refer to the variables.
        string[] variables = [.. Lines("stopped-variables").Reverse()];
        IEnumerable<string> words = Lines("stopped-words").Select(word => Reference().Replace(word, ValueOf));
        return new(
            unit, ServiceSettings.Read(words, variables, ServiceSettings.Decode(answer.Value("stopped-config"))),
            answer.Value("stopped-folder")?.TrimStart('-', '!') is ['/', ..] folder ? folder.TrimEnd('/') : "",
            answer.Value("stopped-version"));

        IEnumerable<string> Lines(string row)
            => string.Concat((ServiceSettings.Decode(answer.Value(row)) ?? "").Split('"', '\'')).Split('\n');

        string ValueOf(Match reference)
            => variables.Select(one => one.Split('=', 2)).FirstOrDefault(pair => pair[0] == reference.Groups[1].Value)?[^1] ?? "";
    }

    [GeneratedRegex(@"\$\{?(\w+)\}?")]
    private static partial Regex Reference();
}
