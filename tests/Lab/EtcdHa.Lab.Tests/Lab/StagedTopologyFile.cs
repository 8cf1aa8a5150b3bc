namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Puts the staged topology back when disposed, so that what one test records does not affect the next test.</summary>
internal sealed class StagedTopologyFile : IDisposable
{
    private readonly string _path;
    private readonly string _original;

    public StagedTopologyFile(string staging)
    {
        _path = Path.Combine(staging, "topology.yaml");
        _original = File.ReadAllText(_path);
    }

    /// <summary>Lists control plane hosts in the staged topology, as Copy-EtcdClientFiles does, without copying files to them.</summary>
    public static StagedTopologyFile WithControlPlane(string staging, params LabHost[] hosts)
    {
        var file = new StagedTopologyFile(staging);
        file.Write(file._original + $"controlPlane: [{string.Join(", ", hosts.Select(h => "ubuntu@" + h.Address))}]\n");
        return file;
    }

    public void Dispose() => Write(_original);

    // Update the hidden copy too, or the module would report a manual edit.
    private void Write(string text)
    {
        File.WriteAllText(_path, text);
        File.WriteAllText(Path.Combine(Path.GetDirectoryName(_path)!, ".topology.yaml.orig"), text);
    }
}
