namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// Reinstalls the lab's hosts with a real kubelet, kubeadm and containerd. Disposing it brings back the kubelet that the lab had.
/// </summary>
internal sealed class RealLab : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-lab-");

    private RealLab()
    {
    }

    /// <summary>A folder for the operator's files. It does not exist yet.</summary>
    public string Folder => Path.Combine(_folder.FullName, "operator");

    /// <summary>Skips the test if <c>lab fetch</c> has not prepared that Kubernetes version.</summary>
    /// <param name="kubelet"><c>real</c> for the lab's default, or a version such as 1.17.5.</param>
    public static RealLab Start(string kubelet = "real")
    {
        Assert.SkipUnless(LabEnvironment.CanInstall(kubelet), $"needs real Kubernetes: tests/Lab/lab fetch {kubelet}");
        LabEnvironment.Lab("reinstall", kubelet);
        return new RealLab();
    }

    public void Dispose()
    {
        _folder.Delete(recursive: true);
        LabEnvironment.Lab("reinstall", LabEnvironment.Kubelet);
    }
}
