using System.Globalization;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// Shell scripts that check a stopped member's data for keys written by etcd v2 clients. etcd 3.6 does not start with such keys.
/// </summary>
internal static class V2StoreCheck
{
    /// <summary>
    /// The exit code which means that <c>etcdutl check v2store</c> found etcd v2 keys in the member's data. The script that runs this check
    /// restores the member's old manifest before it exits with this code.
    /// </summary>
    public const int HasContent = 75;

    /// <summary>The timeout of <c>etcdutl check v2store</c>, which reads the member's write-ahead log.</summary>
    public static readonly TimeSpan Time = TimeSpan.FromMinutes(5);

    private const string Program = "run etcdutl check v2store";

    /// <summary>Returns a script that fails if the etcd image has no etcdutl with the <c>check v2store</c> command.</summary>
    /// <param name="runner">The shell code that runs a program from the etcd image with the data directory mounted, from
    /// <see cref="EtcdTools.Functions"/>.</param>
    public static string Find(string runner) => $"{runner}{Program} --help > /dev/null\n";

    /// <summary>
    /// Returns a script that runs etcdutl to look for etcd v2 keys in a stopped member's data. If no v2 keys are found, the script installs
    /// the member's new manifest. If etcdutl fails without reporting v2 keys, the script prints <c>check-failed|</c> followed by etcdutl's
    /// error. Run the script after the member has been stopped with <see cref="MoveAsideScript.Stop"/>.
    /// </summary>
    /// <param name="data">The data directory, which is mounted at <c>/work</c> in the etcdutl container.</param>
    /// <param name="log">The member's write-ahead log directory. This path must be correct: if etcdutl finds no log there, it wrongly
    /// reports that there are no v2 keys.</param>
    public static string Run(string runner, string manifest, string data, string log) => "back_at_end\n" + runner + string.Create(
        CultureInfo.InvariantCulture, $$"""
        if ! tool_output=$({{Program}} --data-dir /work{{Option(data.TrimEnd('/'), log)}} 2>&1); then
            case $tool_output in
                *'custom content'* | *'custom v2 content'*) exit {{HasContent}} ;;
                *) printf 'check-failed|%s\n' "$(printf %s "$tool_output" | tr '\n|' '  ')" ;;
            esac
        fi
        { printf %s {{PosixShell.Quote(manifest)}} > "$out.new" && sync -- "$out.new"; } || { rm -f -- "$out.new"; exit 74; }
        mv -fT -- "$out.new" "$out"
        back

        """).ReplaceLineEndings("\n");

    private static string Option(string data, string log)
        => log == data + "/member/wal" || !log.StartsWith(data + "/", StringComparison.Ordinal) ? ""
            : " --wal-dir " + PosixShell.Quote("/work" + log[data.Length..]);
}
