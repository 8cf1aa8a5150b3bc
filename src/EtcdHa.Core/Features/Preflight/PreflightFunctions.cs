namespace EtcdHa.Core.Features.Preflight;

/// <summary>Shell functions of several checks. Each is defined by every script that uses it.</summary>
internal static class PreflightFunctions
{
    /// <summary>Seconds a connection has to come about.</summary>
    public const string ConnectSeconds = "3";

    /// <summary><c>nearest PATH</c> prints the nearest directory above a path: there it will be made.</summary>
    public const string Nearest = """
        nearest() {
            near=$1
            while [ ! -d "$near" ]; do near=${near%/*}; [ -n "$near" ] || near=/; done
            printf '%s\n' "$near"
        }

        """;

    /// <summary><c>last_line</c> makes what a program said a field.</summary>
    public const string LastLine = """
        last_line() { tail -n 1 | tr '|\r' '  '; }

        """;

    /// <summary><c>connect HOST PORT</c> prints the exit status and words of a connection; bash's end with "Invalid argument".</summary>
    public const string Connect = LastLine + $$"""
        connect() {
            python='import socket, sys; socket.create_connection((sys.argv[1], int(sys.argv[2])))'
            if command -v bash >/dev/null; then set -- bash -c 'exec 4<>"/dev/tcp/$0/$1"' "$1" "$2"
            elif command -v python3 >/dev/null; then set -- python3 -c "$python" "$1" "$2"
            elif command -v nc >/dev/null; then set -- nc -z "$1" "$2"
            else printf 'no-tool|'; return 0; fi
            said=$(timeout {{ConnectSeconds}} "$@" 2>&1) && code=0 || code=$?
            printf '%s|%s' "$code" "${said:+$(printf '%s\n' "$said" | sed '/Invalid argument$/d' | last_line)}"
        }

        """;
}
