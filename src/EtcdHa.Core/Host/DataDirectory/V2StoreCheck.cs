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
    /// <summary>The exit code if v2 data was found. The old manifest has been put back.</summary>
    public const int HasContent = 75;

    /// <summary>The timeout of the check, which reads the write-ahead log.</summary>
    public static readonly TimeSpan Time = TimeSpan.FromMinutes(5);

    private const string Program = "run etcdutl check v2store";

    /// <summary>Returns a script that fails if the image has no etcdutl with the <c>check v2store</c> command.</summary>
    /// <param name="runner">The result of <see cref="ImagePuller.RunnerOf"/> for the data directory.</param>
    public static string Find(string runner) => $"{runner}{Program} --help > /dev/null\n";

    /// <summary>
    /// Returns a script that runs the check after <see cref="MoveAsideScript.Stop"/>, and installs the new manifest unless v2 data was found.
    /// Prints <c>untold|why</c> if etcdutl fails for another reason.
    /// </summary>
    /// <param name="data">The data directory, which the runner mounts at <c>/restore</c>.</param>
    /// <param name="log">The write-ahead log directory. If etcdutl cannot find the log, it reports no v2 data.</param>
    public static string Run(string runner, string manifest, string data, string log) => "back_at_end\n" + runner + string.Create(
        CultureInfo.InvariantCulture, $$"""
        if ! said=$({{Program}} --data-dir /restore{{Option(data.TrimEnd('/'), log)}} 2>&1); then
            case $said in
                *'custom content'* | *'custom v2 content'*) exit {{HasContent}} ;;
                *) printf 'untold|%s\n' "$(printf %s "$said" | tr '\n|' '  ')" ;;
            esac
        fi
        { printf %s {{PosixShell.Quote(manifest)}} > "$out.new" && sync -- "$out.new"; } || { rm -f -- "$out.new"; exit 74; }
        mv -fT -- "$out.new" "$out"
        back

        """).ReplaceLineEndings("\n");

    private static string Option(string data, string log)
        => log == data + "/member/wal" || !log.StartsWith(data + "/", StringComparison.Ordinal) ? ""
            : " --wal-dir " + PosixShell.Quote("/restore" + log[data.Length..]);
}
