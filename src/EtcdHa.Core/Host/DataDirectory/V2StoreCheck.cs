using System.Globalization;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// Shell scripts that check a stopped member's data for keys written by etcd v2 clients. etcd 3.6 does not start with such keys.
/// </summary>
internal static class V2StoreCheck
{
    /// <summary>The exit code if v2 keys were found. The script has then put the old manifest back.</summary>
    public const int HasContent = 75;

    /// <summary>The timeout of <c>etcdutl check v2store</c>, which reads the member's write-ahead log.</summary>
    public static readonly TimeSpan Time = TimeSpan.FromMinutes(5);

    private const string Program = "run etcdutl check v2store";

    /// <summary>Returns a script that fails if the etcd image has no etcdutl with the <c>check v2store</c> command.</summary>
    /// <param name="runner">From <see cref="EtcdTools.Functions"/>.</param>
    public static string Find(string runner) => $"{runner}{Program} --help > /dev/null\n";

    /// <summary>
    /// Runs after <see cref="MoveAsideScript.Stop"/>, and installs the new manifest unless etcdutl finds v2 keys. If etcdutl fails for
    /// another reason, the script prints <c>check-failed|</c> and the error.
    /// </summary>
    /// <param name="data">The data directory, which the container mounts at <c>/work</c>.</param>
    /// <param name="log">The write-ahead log directory. It must be correct: if etcdutl finds no log there, it reports no v2 keys.</param>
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
