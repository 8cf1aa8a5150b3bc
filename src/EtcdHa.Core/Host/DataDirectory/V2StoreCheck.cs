using System.Globalization;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>Shell text that looks, while a member is stopped, for what clients of etcd 2 left in its data: etcd 3.6 does not start with
/// it.</summary>
internal static class V2StoreCheck
{
    /// <summary>Exit status: there is some; the old manifest is in its place.</summary>
    public const int HasContent = 75;

    /// <summary>Time it may take: it reads the log.</summary>
    public static readonly TimeSpan Time = TimeSpan.FromMinutes(5);

    private const string Program = "run etcdutl check v2store";

    /// <summary>Fails where the image has no tool that can look.</summary>
    /// <param name="runner">Made by <see cref="ImagePuller.RunnerOf"/>, for the data directory.</param>
    public static string Find(string runner) => $"{runner}{Program} --help > /dev/null\n";

    /// <summary>Looks after <see cref="AsideScript.Stop"/>, and has the member start with another manifest where nothing was found. Prints
    /// <c>untold|why</c> where the tool does not tell.</summary>
    /// <param name="data">The data directory, which the runner has as <c>/restore</c>.</param>
    /// <param name="log">The directory of the write-ahead log. Where etcdutl does not find it, it finds nothing wrong.</param>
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
