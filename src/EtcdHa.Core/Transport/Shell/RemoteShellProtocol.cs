using System.Globalization;
using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// The wire format for running a script over SSH. The script is sent on standard input, so the command line reveals nothing about it.
/// Standard input carries base64 lines: first a wrapper script, then the script itself, then one line for each input of the script. The
/// wrapper prints markers on stdout and stderr before and after the script's output, and then prints the exit code. The markers let the
/// caller discard login messages and detect truncated output.
/// </summary>
internal static class RemoteShellProtocol
{
    /// <summary>
    /// The exit code if the host's shell has no built-in printf. Such a shell is refused, because an external printf program would expose
    /// its arguments in the process list.
    /// </summary>
    public const int UnsupportedShell = 121;

    /// <summary>
    /// Under sudo, EtcdHa's remote shell opens the SSH session's standard input through /proc. The shell prints this error message if that
    /// fails.
    /// </summary>
    public const string ProcInputUnavailable = "no input through /proc";

    /// <summary>The exit code if the login user is not root and sudo is disabled.</summary>
    public const int NotRoot = 123;

    /// <summary>
    /// The last word of the custom password prompt that EtcdHa passes to sudo. If the password is wrong, sudo prints the prompt a second
    /// time, so EtcdHa watches for the prompt to detect a wrong password. The full prompt ends with a newline, so that EtcdHa receives it
    /// immediately as a complete line.
    /// </summary>
    public const string Prompt = " asks";

    // The shell command that reads the first line of standard input, decodes it from base64, and runs it as a script. The shell's `read`
    // consumes a pipe one byte at a time, so the remaining input lines stay available to that script.
    private const string ReadFrame = """'read -r frame && eval "$(printf %s "$frame" | base64 -d)"'""";

    // The shell command that sudo runs as root to start a script. The command connects the script directly to the SSH session's stdin,
    // stdout and stderr, so that this data does not pass through sudo. The data may contain private keys, which sudo could write to its log
    // (see log_input and log_output in sudoers(5)). To make the direct connection possible, the shell that called sudo keeps the three
    // streams open as descriptors 3, 4 and 5. This command opens those descriptors through /proc.
    private const string Enter =
        $$"""'[ -r "/proc/$2/fd/3" ] || { echo "{{ProcInputUnavailable}}" >&2; exit 1; }; """
        + """echo "$1 began"; exec sh -c "$0" "$1" <"/proc/$2/fd/3" >"/proc/$2/fd/4" 2>"/proc/$2/fd/5" 3<&- 4>&- 5>&-'""";

    private const string ViaSudo = """exec 3<&0 4>&1 5>&2; sudo -n env LC_ALL=C sh -c "$1" "$0" "$2" "$$" </dev/null >/dev/null; exit""";

    // A shell loop that lets one root shell run several scripts. Each script runs in its own process, with the script's unique ID as an
    // argument. If a script leaves some of its input lines unread, the loop discards those lines instead of executing them. The loop exits
    // if it receives an incomplete script. The loop accepts scripts for only five seconds, counted from the arrival of the first script. If
    // a script arrives later, the loop exits without running that script.
    private const string Turns = PosixShell.Uptime + $$"""
        began=
        while read -r marker; do
            uptime
            [ "$up" -lt $((${began:=$up} + 5)) ] || exit 0
            sh -c {{ReadFrame}} "$marker" || exit
            until read -r line || exit 0; [ "$line" = "$marker" ]; do :; done
            printf '%s next\n' "$marker" >&2
            printf '%s next\n' "$marker"
        done
        """;

    /// <summary>
    /// Returns the SSH command line that runs a script. The script itself is sent on standard input. The command line contains the script's
    /// unique ID (<paramref name="marker"/>), so that <see cref="StopScript"/> can find the script's process. The command line must work in
    /// sh, bash, zsh, fish and csh. It therefore uses single quotes and has no backslash, newline or exclamation mark. If the SSH user is
    /// root, sudo is not called and need not be installed. If sudo needs a password, sudo is called by the wrapper script
    /// <see cref="SudoFrame"/> instead of by this command line.
    /// </summary>
    /// <param name="sudo">How to become root; null to run as the login user.</param>
    public static string Command(RemoteSudo? sudo, string marker)
    {
        string otherwise = sudo?.Mode == EtcdSudoMode.None ? $"exit {NotRoot}" : ViaSudo;
        return sudo is null or { SendsPassword: true }
            ? $"env LC_ALL=C sh -c {ReadFrame} {marker}"
            : $"""sh -c 'export LC_ALL=C; if [ "$(id -u)" = 0 ]; then exec sh -c "$0" "$2"; else {otherwise}; fi' """
                + $"{ReadFrame} {Enter} {marker}";
    }

    /// <summary>
    /// Returns a shell script that terminates the given EtcdHa scripts on the host. Each EtcdHa script is found by the unique ID (marker)
    /// in its command line. Its process group gets SIGTERM, followed by SIGKILL ten seconds later. If an EtcdHa script ignores SIGTERM, it
    /// does not get SIGKILL, because such a script is in a critical section and will exit by itself.
    /// </summary>
    /// <remarks>
    /// The SSH protocol has its own way to send signals, but sshd does not deliver those signals to processes that run as root under sudo.
    /// Before OpenSSH 9.8, sshd does not deliver them in sessions that logged in as root either.
    /// </remarks>
    /// <param name="wait">Whether to wait up to three seconds for the processes to clean up and exit.</param>
    public static string StopScript(IEnumerable<string> markers, bool wait = false) => HostProcesses.MarkedFunction(markers) + $$"""
        groups() {
            for pid in $(marked); do
                { stat=$(cat "/proc/$pid/stat"); } 2>/dev/null || continue
                set -- ${stat##*) }
                [ "$3" -le 1 ] || echo "$3"
            done
        }
        is_deaf() {
            for pid in $(marked); do
                if grep -q '^SigIgn:.*[4-7c-f]...$' "/proc/$pid/status" 2>/dev/null; then return 0; fi
            done
            return 1
        }
        send() { for group in $(groups); do kill "$1" "-$group" 2>/dev/null || :; done; }
        send -TERM
        [ -n "$(groups)" ] || exit 0
        ( trap '' HUP TERM; sleep 10; is_deaf || send -KILL ) </dev/null >/dev/null 2>&1 3<&- &
        {{(wait ? "for i in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15; do sleep 0.2; [ -n \"$(groups)\" ] || break; done" : ":")}}

        """.ReplaceLineEndings("\n");

    /// <summary>Encodes a script and its inputs as base64 lines for the standard input of an SSH command.</summary>
    /// <param name="marker">A random word of letters and digits that identifies this execution of the script.</param>
    /// <param name="passwordLine">The sudo password with a trailing newline; null if no password is needed.</param>
    /// <returns>The base64 lines. They contain the wrapper script (<see cref="Frame"/>), then the script itself, and then each of the
    /// script's inputs. If a sudo password is needed, two extra lines come first. They contain the script that calls sudo
    /// (<see cref="SudoFrame"/>) and the password.</returns>
    public static byte[] Encode(RemoteScript script, string marker, byte[]? passwordLine = null)
    {
        ReadOnlyMemory<byte>[] sudo = passwordLine is null ? [] : [Encoding.UTF8.GetBytes(SudoFrame(marker)), passwordLine];
        return Lines([.. sudo, .. Parts(script, marker)]);
    }

    /// <summary>
    /// Encodes a script as input for a root shell that runs several scripts in a row (<see cref="RootShell"/>). A line with the script's
    /// unique ID (marker) is added before and after the script.
    /// </summary>
    /// <param name="isFirst">Whether this is the first script for that shell. If so, the result starts with the code of the shell loop that
    /// reads and runs the scripts.</param>
    public static byte[] EncodeTurn(RemoteScript script, string marker, bool isFirst)
    {
        byte[] opening = isFirst ? Lines([Encoding.UTF8.GetBytes(Turns)]) : [];
        byte[] name = Encoding.ASCII.GetBytes(marker + "\n");
        byte[] parts = Lines(Parts(script, marker));
        byte[] lines = [.. opening, .. name, .. parts, .. name];

        // The script's inputs may be private keys.
        Array.Clear(parts);
        return lines;
    }

    /// <summary>Returns the line that a <see cref="RootShell"/> prints on stdout and stderr when it is ready for the next script.</summary>
    public static byte[] Terminator(string marker) => Encoding.ASCII.GetBytes($"{marker} next\n");

    private static ReadOnlyMemory<byte>[] Parts(RemoteScript script, string marker)
    {
        byte[] text = Encoding.UTF8.GetBytes(script.Text);
        return [Encoding.UTF8.GetBytes(Frame(marker, EncodedLength(text.Length) - 1)), text, .. script.Inputs];
    }

    // Encodes each of the given byte sequences as one base64 line. The bytes may contain a private key, so all lines are written directly
    // into a single buffer, without temporary copies. After the caller clears that buffer, no encoded copy of the key remains in memory.
    private static byte[] Lines(ReadOnlyMemory<byte>[] parts)
    {
        byte[] lines = new byte[parts.Sum(part => EncodedLength(part.Length))];
        int offset = 0;
        foreach (ReadOnlyMemory<byte> part in parts)
        {
            offset = WriteLine(part.Span, lines, offset);
        }

        return lines;
    }

    /// <summary>
    /// Returns whether a remote script has started, which means that sudo and the shell allowed it to run. The evidence is the start marker
    /// in the script's output.
    /// </summary>
    public static bool HasStarted(ReadOnlySpan<byte> stream, string marker) => stream.IndexOf(Begin(marker)) >= 0;

    /// <summary>
    /// Extracts a remote script's output from the stdout or stderr of its SSH command. The script's output is enclosed between a start
    /// marker line and an end marker line.
    /// </summary>
    /// <param name="content">The bytes between the two markers, or everything after the start marker if the end marker is missing.</param>
    /// <returns>The exit code that follows the end marker; null if the end marker is missing.</returns>
    public static int? Decode(ReadOnlySpan<byte> stream, string marker, out ReadOnlySpan<byte> content)
    {
        byte[] begin = Begin(marker);
        int start = stream.IndexOf(begin);
        content = start < 0 ? default : stream[(start + begin.Length)..];
        byte[] end = Encoding.ASCII.GetBytes($"\n{marker} end ");
        int stop = content.LastIndexOf(end);
        if (stop < 0)
        {
            return null;
        }

        ReadOnlySpan<byte> rest = content[(stop + end.Length)..];
        int newline = rest.IndexOf((byte)'\n');
        if (newline < 0 || !int.TryParse(rest[..newline], NumberStyles.None, CultureInfo.InvariantCulture, out int code))
        {
            return null;
        }

        content = content[..stop];
        return code;
    }

    /// <summary>Returns the line that precedes a script's output.</summary>
    public static byte[] Begin(string marker) => Encoding.ASCII.GetBytes($"{marker} begin\n");

    // Returns a wrapper script that reads EtcdHa's actual script from standard input and runs it on the host.
    // The wrapper moves standard input to descriptor 3, so that programs in the script cannot consume the remaining input lines.
    // The script runs in a subshell, so `exit`, a syntax error or `set -e` ends only the script and not the wrapper.
    // The script arrives as one long line, and the shell's `read` command is slow on long lines. The wrapper therefore uses dd to read the
    // part of the line that has already arrived, and uses `read` only for the remainder. Short scripts are read without dd, because dd in
    // old versions of uutils coreutils reads too many bytes if the block size is below 8 KiB.
    private static string Frame(string marker, int length) => $$"""
        umask 077
        LC_ALL=C; export LC_ALL
        PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin; export PATH
        cd /
        [ "$(command -v printf)" = printf ] || exit {{UnsupportedShell}}
        exec 3<&0 </dev/null
        input() {
            IFS= read -r input_line <&3 || { echo 'the connection broke before all input came' >&2; return 74; }
            printf %s "$input_line" | base64 -d
        }
        script=
        [ {{length}} -lt 8192 ] || script=$(dd bs={{length}} count=1 <&3 2>/dev/null)
        read -r rest <&3 && script=$script$rest && [ "${#script}" = {{length}} ] || exit 74
        printf '%s begin\n' {{marker}}
        printf '%s begin\n' {{marker}} >&2
        set +e
        ( set -eu; eval "$(printf %s "$script" | base64 -d)" )
        code=$?
        printf '\n%s end %s\n' {{marker}} "$code" >&2
        printf '\n%s end %s\n' {{marker}} "$code"
        exit 0
        """.ReplaceLineEndings("\n");

    // Returns a wrapper script that runs EtcdHa's actual script as root, for hosts on which sudo needs a password.
    // sudo reads the password from a separate pipe. The password therefore never reaches the actual script, even if sudo does not prompt.
    // If the password is wrong, sudo prompts again, and the wrapper kills sudo. An unprivileged user is allowed to kill sudo while sudo
    // waits for a password. The wrapper does not simply close the password pipe, because pam_faillock would count that as a second failed
    // login.
    // The wrapper forwards sudo's own messages only if the actual script never started. This keeps them out of the script's output.
    private static string SudoFrame(string marker) => $$"""
        umask 077
        PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin; export PATH
        [ "$(command -v printf)" = printf ] || exit {{UnsupportedShell}}
        read -r password || exit 74
        read_frame={{ReadFrame}}
        [ "$(id -u)" != 0 ] || exec sh -c "$read_frame" {{marker}}
        exec 3<&0 4>&1 5>&2
        : | {
            exec 6<>/proc/self/fd/0
            printf %s "$password" | base64 -d >&6
            SUDO_PROMPT="{{marker}}{{Prompt}}
        " sh -c 'echo "$$"; exec sudo -k -S env LC_ALL=C sh -c "$@"' sh \
                {{Enter}} "$read_frame" {{marker}} "$$" <&6 2>&1 | {
                read -r pid
                said= asked= began= stuck=
                while IFS= read -r line || [ -n "$line" ]; do
                    said="$said$line
        "
                    case $line in
                        *"{{marker}} began") began=yes ;;
                        *"{{marker}}{{Prompt}}") asked=x$asked ;;
                        *"try again"*) asked=xx ;;
                    esac
                    [ -n "$began" ] || [ "${#asked}" -lt 2 ] || kill -KILL "$pid" 2>/dev/null || { stuck=yes; break; }
                done
                [ -n "$began" ] || printf %s "$said" >&5
                [ -z "$stuck" ] || kill -TERM 0
            }
        }
        exit 1
        """.ReplaceLineEndings("\n");

    // Returns the size, in bytes, of the base64 line that encodes data of the given length, including the newline.
    private static int EncodedLength(int length) => (length + 2) / 3 * 4 + 1;

    private static int WriteLine(ReadOnlySpan<byte> content, byte[] lines, int offset)
    {
        System.Buffers.Text.Base64.EncodeToUtf8(content, lines.AsSpan(offset), out _, out int written);
        lines[offset + written] = (byte)'\n';
        return offset + written + 1;
    }
}
