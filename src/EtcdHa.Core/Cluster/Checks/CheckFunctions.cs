namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Shell functions that several preflight checks share.</summary>
internal static class CheckFunctions
{
    public const string ConnectSeconds = "3";

    /// <c>last_line</c> replaces '|' and carriage returns with spaces, so that the line fits into one field of the output.
    public const string LastLine = """
        last_line() { tail -n 1 | tr '|\r' '  '; }

        """;

    /// <c>connect HOST PORT</c> prints the exit code and the error message of a TCP connection attempt. It omits the "Invalid argument"
    /// line that bash prints after the real error.
    public const string Connect = LastLine + $$"""
        connect() {
            python='import socket, sys; socket.create_connection((sys.argv[1], int(sys.argv[2])))'
            if command -v bash >/dev/null; then set -- bash -c 'exec 4<>"/dev/tcp/$0/$1"' "$1" "$2"
            elif command -v python3 >/dev/null; then set -- python3 -c "$python" "$1" "$2"
            elif command -v nc >/dev/null; then set -- nc -z "$1" "$2"
            else printf 'no-tool|'; return 0; fi
            tool_output=$(timeout {{ConnectSeconds}} "$@" 2>&1) && code=0 || code=$?
            printf '%s|%s' "$code" "${tool_output:+$(printf '%s\n' "$tool_output" | sed '/Invalid argument$/d' | last_line)}"
        }

        """;
}
