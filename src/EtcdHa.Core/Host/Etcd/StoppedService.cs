using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>The settings with which systemd would start an etcd service that is not running.</summary>
/// <param name="Version">Null if the program did not report it.</param>
internal sealed partial record StoppedService(string Unit, ServiceSettings Service, string WorkingDirectory, string? Version)
{
    public EtcdCommandLine Settings => EtcdCommandLine.Read(Service.All.Select(setting => $"--{setting.Name}={setting.Value}"), [], []);

    /// <summary>The settings of the next start of each unit that runs etcd, by the unit's name.</summary>
    public static HostQuery<IReadOnlyDictionary<string, EtcdCommandLine>> AllQuery { get; } = new(
        $$"""
        {{Functions}}
        {{EtcdUnit.FilesFunction}}
        for file in $(etcd_unit_files); do
            case $file in *@.service) ;; *) describe_unit "${file##*/}" ;; esac
        done
        """.ReplaceLineEndings("\n"),
        answer => answer.Values("stopped-unit").Distinct().ToDictionary(unit => unit, unit => Read(unit, answer).Settings));

    private static string Functions => ServiceSettings.Functions + "\n" + ShellScript.Load("stopped-unit.sh");

    // Root runs no program that another user could have replaced.
    public static HostQuery<StoppedService> Query(string unit) => new(
        $$"""
        {{Functions}}
        describe_unit {{PosixShell.Quote(unit)}}
        printf 'stopped-folder|%s\n' "$(show WorkingDirectory)"
        program=$(words | head -n 1)
        if [ "${program##*/}" = etcd ] && [ "$(stat -L -c %u -- "$program")" = 0 ] && [ "$(head -c 2 -- "$program")" != '#!' ]; then
            timeout 10 "$program" --version | sed -n 's/^etcd Version: \([0-9.]*\).*/stopped-version|\1/p'
        fi
        """.ReplaceLineEndings("\n"),
        answer => Read(unit, answer));

    private static StoppedService Read(string unit, HostAnswer answer)
    {
        // A later definition replaces an earlier one, and the command line can refer to the variables.
        string[] variables = [.. Lines($"stopped-variables-{unit}").Reverse()];
        IEnumerable<string> words = Lines($"stopped-words-{unit}").Select(word => Reference().Replace(word, ValueOf));
        return new(
            unit, ServiceSettings.Read(words, variables, ServiceSettings.Decode(answer.Value($"stopped-config-{unit}"))),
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
