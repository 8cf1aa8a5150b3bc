namespace EtcdHa.Core.Tests;

/// <summary>The golden files: what real kubeadm, etcd and containerd wrote.</summary>
internal static class Golden
{
    private static readonly string Root = Path.Combine(AppContext.BaseDirectory, "golden");

    public static string Text(string relativePath) => File.ReadAllText(PathOf(relativePath));

    public static string PathOf(string relativePath) => Path.Combine(Root, relativePath);
}
