using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>What the workstation gives SSH by default, as values, so that tests choose them.</summary>
/// <param name="UserName">The user who runs the session: the default login name.</param>
/// <param name="HomeDirectory">What a leading <c>~</c> stands for; absolute.</param>
internal sealed record SshEnvironment(
    string UserName,
    string HomeDirectory,
    string SystemKnownHostsFile,
    Func<string, bool> FileExists)
{
    public const string WindowsAgent = @"\\.\pipe\openssh-ssh-agent";

    public Func<string, string?> Variable { get; init; } = _ => null;

    /// <summary>This machine's name, as it has it.</summary>
    public string LocalHost { get; init; } = "";

    /// <summary>The user's number; 0 on Windows, as for its ssh.</summary>
    public string LocalUserId { get; init; } = "0";

    /// <summary>It lies beside <see cref="SystemKnownHostsFile"/>.</summary>
    public string SystemConfigFile => Path.Combine(Path.GetDirectoryName(SystemKnownHostsFile)!, "ssh_config");

    /// <summary>The agent that is asked when neither a setting nor <c>SSH_AUTH_SOCK</c> names one; null: none.</summary>
    public string? DefaultAgent { get; init; }

    /// <summary>Null: there is no ssh_config.</summary>
    internal ISshConfigFiles? ConfigFiles { get; init; }

    /// <returns>OpenSSH's places: <c>/etc/ssh/ssh_known_hosts</c>, on Windows <c>%ProgramData%\ssh\ssh_known_hosts</c>.</returns>
    public static SshEnvironment Current()
    {
        string system = OperatingSystem.IsWindows()
            ? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.CommonApplicationData), "ssh", "ssh_known_hosts")
            : "/etc/ssh/ssh_known_hosts";
        return new SshEnvironment(
            Environment.UserName,
            CurrentHome(),
            system,
            File.Exists)
        {
            Variable = Environment.GetEnvironmentVariable,
            LocalHost = Dns.GetHostName(),
            LocalUserId = OperatingSystem.IsWindows() ? "0" : RealUser().ToString(CultureInfo.InvariantCulture),
            DefaultAgent = OperatingSystem.IsWindows() ? WindowsAgent : null,
            ConfigFiles = new SshConfigFiles(),
        };
    }

    // .NET follows HOME on Unix but ignores USERPROFILE on Windows, so a test or a job could not choose another home folder there.
    private static string CurrentHome()
        => OperatingSystem.IsWindows() && Environment.GetEnvironmentVariable("USERPROFILE") is { } home && Path.IsPathFullyQualified(home)
            ? home
            : Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);

    [DllImport("libc", EntryPoint = "getuid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint RealUser();
}
