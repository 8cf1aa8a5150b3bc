namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// A home folder whose OpenSSH files give access to the lab. A restore without a topology needs them, because it takes no SSH files from
/// the backup. It is the home folder of this process until it is disposed.
/// </summary>
internal sealed class OpenSshHome : IDisposable
{
    private readonly string? _originalHome = Environment.GetEnvironmentVariable("HOME");
    private readonly string _path;

    public OpenSshHome(string? path = null)
    {
        _path = path ?? Directory.CreateTempSubdirectory("etcdha-home-").FullName;
        Directory.CreateDirectory(_path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Directory.CreateDirectory(_path + "/.ssh");
        File.Copy(LabEnvironment.Key, _path + "/.ssh/id_ed25519");
        File.Copy(LabEnvironment.KnownHosts, _path + "/.ssh/known_hosts");
        Environment.SetEnvironmentVariable("HOME", _path);
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable("HOME", _originalHome);
        Directory.Delete(_path, recursive: true);
    }
}
