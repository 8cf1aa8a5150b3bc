using System.Security.Cryptography;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Runbooks;

/// <summary>An operator's home folder with an SSH key, known hosts and the installed module, and a session in <c>~/prod</c>.
/// It is the home folder of this process until it is disposed.</summary>
internal sealed class Workstation : IDisposable
{
    /// <summary>Replaces <see cref="Home"/> in recorded output. Both have the same length, so tables stay aligned.</summary>
    public const string ShownHome = "/home/ops";

    private readonly string? _originalHome = Environment.GetEnvironmentVariable("HOME");

    public Workstation()
    {
        Directory.CreateDirectory(Home, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Directory.CreateDirectory(Folder);
        Directory.CreateDirectory(Home + "/.ssh");
        File.Copy(LabEnvironment.Key, Home + "/.ssh/id_ed25519");
        File.Copy(LabEnvironment.KnownHosts, KnownHosts);
        Directory.CreateSymbolicLink(
            Directory.CreateDirectory(Home + "/.local/share/powershell/Modules").FullName + "/EtcdHa", BuiltModule.Root);
        Environment.SetEnvironmentVariable("HOME", Home);
        Session = new();
        Session.Run($"Set-Location '{Folder}'").RequireNoErrors();
    }

    public string Home { get; } =
        "/tmp/" + RandomNumberGenerator.GetString("abcdefghijklmnopqrstuvwxyz", ShownHome.Length - "/tmp/".Length);

    public string Folder => Home + "/prod";

    public string KnownHosts => Home + "/.ssh/known_hosts";

    public string TopologyFile => Folder + "/etcd.yaml";

    public string Staging => Folder + "/etcd-staging";

    public LabSession Session { get; }

    /// <summary>
    /// The recorded outputs that differ from the real ones. They fail the test at its end, so that one run shows all of them.
    /// </summary>
    public List<string> StaleOutputs { get; } = [];

    public void Dispose()
    {
        Session.Dispose();
        Environment.SetEnvironmentVariable("HOME", _originalHome);
        Directory.Delete(Home, recursive: true);
        Assert.True(StaleOutputs.Count == 0 || Approval.IsUpdating, $"{string.Join('\n', StaleOutputs)}\n{Approval.Advice}");
    }
}
