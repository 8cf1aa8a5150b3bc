using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>The workstation's defaults for SSH. They are plain values so that tests can replace them.</summary>
/// <param name="UserName">The local user, who is also the default login name.</param>
/// <param name="HomeDirectory">The absolute path that replaces a leading <c>~</c>.</param>
internal sealed record SshEnvironment(
    string UserName,
    string HomeDirectory,
    string SystemKnownHostsFile,
    Func<string, bool> FileExists)
{
    public const string WindowsAgent = @"\\.\pipe\openssh-ssh-agent";

    public Func<string, string?> Variable { get; init; } = _ => null;

    public string LocalHost { get; init; } = "";

    /// <summary>The addresses of the network interfaces that are up.</summary>
    public Func<IEnumerable<IPAddress>> LocalAddresses { get; init; } = () => [];

    /// <summary>Whether a program that EtcdHa starts can prompt the user.</summary>
    public bool HasTerminal { get; init; }

    /// <summary>The local user ID; 0 on Windows, as in OpenSSH for Windows.</summary>
    public string LocalUserId { get; init; } = "0";

    /// <summary>The system-wide ssh_config, in the same folder as <see cref="SystemKnownHostsFile"/>.</summary>
    public string SystemConfigFile => Path.Combine(Path.GetDirectoryName(SystemKnownHostsFile)!, "ssh_config");

    /// <summary>The agent to use if the settings name none and <c>SSH_AUTH_SOCK</c> is not set; null if there is no default.</summary>
    public string? DefaultAgent { get; init; }

    /// <summary>If null, no ssh_config file is read.</summary>
    internal ISshConfigFiles? ConfigFiles { get; init; }

    /// <summary>The defaults of the current user, with OpenSSH's path for the system-wide known_hosts.</summary>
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
            LocalAddresses = CurrentAddresses,
            HasTerminal = !Console.IsInputRedirected,
            LocalUserId = OperatingSystem.IsWindows() ? "0" : RealUser().ToString(CultureInfo.InvariantCulture),
            DefaultAgent = OperatingSystem.IsWindows() ? WindowsAgent : null,
            ConfigFiles = new SshConfigFiles(),
        };
    }

    // Loopback and VPN interfaces often have the status Unknown.
    private static IEnumerable<IPAddress> CurrentAddresses() => NetworkInterface.GetAllNetworkInterfaces()
        .Where(adapter => adapter.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown)
        .SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses)
        .Select(unicast => unicast.Address);

    // .NET ignores USERPROFILE on Windows. Reading it lets a test or a job override the home folder, as HOME does on Unix.
    private static string CurrentHome()
        => OperatingSystem.IsWindows() && Environment.GetEnvironmentVariable("USERPROFILE") is { } home && Path.IsPathFullyQualified(home)
            ? home
            : Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);

    [DllImport("libc", EntryPoint = "getuid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint RealUser();
}
