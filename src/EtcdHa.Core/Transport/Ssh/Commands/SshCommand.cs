namespace EtcdHa.Core.Transport.Ssh.Commands;

/// <summary>
/// A command from the user's or the system's ssh_config, with its tokens expanded. This folder runs such commands as OpenSSH does. They are
/// the only programs that EtcdHa starts on the workstation.
/// </summary>
/// <param name="Source">The keyword and its position, for messages. They never show the arguments, which may be secret.</param>
internal sealed record SshCommand(string Source, string Program, IReadOnlyList<string> Arguments)
{
    private const string DefaultShell = "/bin/sh";

    /// <summary>On Windows, the rest of a command line that the program splits by itself. It replaces <see cref="Arguments"/>.</summary>
    public string? CommandTail { get; init; }

    /// <summary>Whether the program survives Ctrl+C, which the terminal sends to every process of the session.</summary>
    public bool IgnoresInterrupt { get; init; }

    /// <summary>For <c>Match exec</c>: the user's shell, or cmd.exe on Windows (readconf.c, execute_in_shell).</summary>
    public static SshCommand InShell(string source, string line, Func<string, string?> variable)
    {
        if (OperatingSystem.IsWindows())
        {
            string interpreter = variable("ComSpec") ?? Path.Combine(Environment.SystemDirectory, "cmd.exe");
            return new(source, interpreter, []) { CommandTail = "/c " + line };
        }

        return new(source, variable("SHELL") is { Length: > 0 } shell ? shell : DefaultShell, ["-c", line]);
    }

    /// <summary>
    /// For ProxyCommand, which replaces the user's shell, and has no shell on Windows (sshconnect.c, ssh_proxy_connect). Unlike ssh, a
    /// cmdlet needs its connections after Ctrl+C, to release its locks.
    /// </summary>
    public static SshCommand ForProxy(string source, string line, Func<string, string?> variable)
    {
        if (OperatingSystem.IsWindows())
        {
            (string program, string tail) = SplitForWindows(line, File.Exists);
            return new(source, program, []) { CommandTail = tail, IgnoresInterrupt = true };
        }

        return InShell(source, "exec " + line, variable) with { IgnoresInterrupt = true };
    }

    /// <summary>As in OpenSSH for Windows, a path that ends with .exe may have spaces without quotes (build_commandline_string).</summary>
    public static (string Program, string Tail) SplitForWindows(string line, Func<string, bool> fileExists)
    {
        const string Extension = ".exe";
        string[] parts = line.StartsWith('"') ? line[1..].Split('"', 2) : line.Split([' ', '\t'], 2);
        int extension = line.IndexOf(Extension, StringComparison.OrdinalIgnoreCase);
        int end = extension + Extension.Length;
        if (extension >= 0 && Path.IsPathRooted(line) && fileExists(line[..end]))
        {
            parts = [line[..end], line[end..]];
        }

        return (parts[0], parts.Length > 1 ? parts[1].TrimStart() : "");
    }

    public bool Equals(SshCommand? other)
        => other is not null && Program == other.Program && CommandTail == other.CommandTail && Arguments.SequenceEqual(other.Arguments);

    public override int GetHashCode() => HashCode.Combine(Program, CommandTail, string.Join('\0', Arguments));

    public override string ToString() => Source;
}
