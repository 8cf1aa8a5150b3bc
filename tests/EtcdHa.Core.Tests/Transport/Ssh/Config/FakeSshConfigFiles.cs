using EtcdHa.Core.Transport.Ssh.Config;

namespace EtcdHa.Core.Tests.Transport.Ssh.Config;

/// <summary>In-memory ssh_config files, by path.</summary>
internal sealed class FakeSshConfigFiles : Dictionary<string, string>, ISshConfigFiles
{
    public string? Read(string path, bool isUsers) => GetValueOrDefault(path);

    public IReadOnlyList<string> Glob(string pattern)
        => [.. Keys.Where(path => SshPattern.Matches(pattern, path)).Order(StringComparer.Ordinal)];

    private string? GetValueOrDefault(string path) => TryGetValue(path, out string? text) ? text : null;
}
